# shellcheck shell=sh
# Lets the scripts of a calm pod sleep without starting processes (docker/guard/rest.h). Use after lib.sh.

# How often the watcher of a server that has a master looks for a change.
HA_ROUND_S=10
# With a volume, it must soon notice a change of its role (kept-files.sh). Beside a master, it must notice a hold well
# within down-after (hold.sh: answer_sentinels).
HA_SHORT_ROUND_S=2
# A script does its work this often in any case. That covers a value which was another one only while the script read it.
HA_LONGEST_REST_S=3600
# With TLS the watcher also has work that only the clock causes: it stops trusting a former CA (tls.sh).
HA_LONGEST_TLS_REST_S=60

# questions_to PORT COMMAND…: prints the lines with which a running redis-cli asks a server of this pod. It connects and
# logs in each time. So it notices a revoked password as a script would, and the server's `timeout` is no change.
questions_to() {
  line "connect $HA_LOCAL $1"
  shift
  printf '%s\n' "$@"
}

# The watcher's sleep. It ends when something that a round reads differs from `rest_digest`.
rest() {
  longest_s=$HA_LONGEST_REST_S period_s=${round_s:-$HA_ROUND_S}
  set -- 'info replication' 'config get min-replicas-to-write' 'config get min-replicas-max-lag' 'config get proc-title-template'
  if has_claims; then period_s=$HA_SHORT_ROUND_S; fi
  [ "${drops_copies:-no}" = no ] || set -- "$@" 'info persistence' 'client list type master'
  set -- "$(questions_to "$HA_PORT" "$@")"
  # This file ends with the guard.
  [ -z "${guard_pid:-}" ] || set -- "$@" "/proc/$guard_pid/cmdline"
  [ -z "$HA_USERS" ] || set -- "$@" "$HA_USERS/users.acl"
  if [ -n "$HA_TLS" ]; then
    longest_s=$HA_LONGEST_TLS_REST_S
    set -- "$@" "$HA_TLS/tls.crt" "$HA_TLS/tls.key" "$HA_TLS/ca.crt"
  fi
  rest_digest=$(limited $((longest_s * 2)) "$HA_BIN/guard" rest "$period_s" $longest_s "$rest_digest" "$HA_BIN/guard-task" "$@") ||
    sleep $HA_ROUND_S
}
