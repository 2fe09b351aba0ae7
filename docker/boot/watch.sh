# shellcheck shell=sh
# shellcheck disable=SC2154 # server, stale, priority, aof_ends, master_ip, master_port and pending come from elsewhere
# The watcher runs beside a Redis server. While the server waits for a master, the watcher keeps the server from logging
# failed connections. If redis-ha-handlers does not attach the server to a master, the watcher does. It never makes the
# server a master. It also applies changed users and certificates, ends a hold that the handlers have left, and raises
# min-replicas-to-write.

# Starts the placeholder: a dummy master for a server that has no real master yet. Without the placeholder, the server
# would log three lines a second about failed connections. The placeholder can never serve data: it has a random
# password and no PSYNC command.
start_placeholder() {
  [ -z "$placeholder" ] || return 0
  secret=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  printf '%s\n' "bind $HA_PLACEHOLDER_HOST" "port $HA_PLACEHOLDER_PORT" "requirepass ${secret:-$$$(now)}" 'rename-command PSYNC ""' 'rename-command SYNC ""' \
    'save ""' 'appendonly no' 'daemonize no' 'databases 1' 'maxmemory 1mb' 'loglevel warning' "dir $HA_HOME/redis" 'dbfilename placeholder.rdb' |
    "$server" - >/dev/null 2>&1 &
  placeholder=$!
  tries=0
  while [ $tries -lt 100 ] && kill -0 "$placeholder" 2>/dev/null; do
    if placeholder_answers; then break; fi
    tries=$((tries + 1))
    blink
  done
  # Suspend the placeholder. The kernel still accepts connections, so the replica waits quietly until repl-timeout.
  kill -STOP "$placeholder" 2>/dev/null
}

stop_placeholder() {
  [ -n "$placeholder" ] || return 0
  kill -KILL "$placeholder" 2>/dev/null
  wait "$placeholder" 2>/dev/null
  placeholder=
}

# say TEXT: logs a new text at once, and a repeated one once a minute
say() {
  [ "$1" != "$said" ] || [ $(($(now) - said_at)) -ge 60 ] || return 0
  said=$1
  said_at=$(now)
  log "$1"
}

# settle TEXT [HOST PORT]: called when the server follows the master at HOST PORT, or is the master. Restores the settings
# that were changed while the server waited for a master (config.sh: first_lines).
settle() {
  if [ "$settled" = no ]; then
    settled=yes
    rm -f "$HA_HOME/redis/unsettled"
    forget_damage
    said=
    log "$1"
    stop_placeholder
  fi
  if [ "$restored" = no ]; then
    # The master may have taken many writes during the copy. Until this server has them, it must not be elected.
    if [ $# -eq 3 ] && ! has_caught_up "$2" "$3"; then
      [ -z "$target_offset" ] || rest_s=1
      return 0
    fi
    [ "$(cli 2 "$HA_LOCAL" "$HA_PORT" config set replica-priority "$priority")" = OK ] || return 0
    [ "$stale" = no ] || [ "$(cli 2 "$HA_LOCAL" "$HA_PORT" config set replica-serve-stale-data "$stale")" = OK ] || return 0
    restored=yes
  fi
}

# Makes the server reload its certificate, key and CA if they have changed. CONFIG SET does this even though the path is
# the same. Existing connections stay open.
reload_certificate() {
  renewed || return 0
  reply=$(to_own 5 "$HA_PORT" config set tls-cert-file "$HA_TLS/tls.crt")
  if [ "$reply" = OK ]; then
    loaded_checksum=$current_checksum
    log "loaded the renewed certificate from $HA_TLS"
  elif [ -n "$reply" ]; then
    say "the renewed certificate is refused, the former one stays in use; the server's log says why: $reply"
  fi
}

# time_observation TEXT: sets `held` to the number of seconds since TEXT last changed. A caller can reset the timer by
# clearing the variable `observation`.
time_observation() {
  if [ "$observation" != "$1" ]; then
    observation=$1
    observation_since=$(now)
  fi
  held=$(($(now) - observation_since))
}

# Asks the sentinels for the master. Sets `answers` to their replies, and `named` to the master's `IP PORT` (empty if
# they name none). Also sets `epoch`, `agreeing` and `voters` from the output of best_answer.
ask() {
  answers=$(ask_sentinels)
  # shellcheck disable=SC2046 # five words
  set -- $(printf '%s\n' "$answers" | best_answer)
  named=${1:+$1 $2} epoch=${3:-0} agreeing=${4:-0} voters=${5:-0}
}

majority() { [ $((agreeing * 2)) -gt "$voters" ]; }

# Makes this server a replica of the master that a majority of the sentinels names and reaches (docs/design/partitions.md). The sentinels
# must have named that master for 3 s, and it must report the role master. This is a fallback: the handlers or Sentinel
# nearly always attach the server sooner.
attach() {
  time_observation "named $named"
  [ "$held" -ge 3 ] && majority || return 0
  # shellcheck disable=SC2086 # address and port
  [ "$(role_of $named)" = master ] && printf '%s\n' "$answers" | is_reached $named || return 0
  log "attaching to ${named% *}:${named#* }, which $agreeing of $voters sentinels name as the master of $HA_NAME"
  # shellcheck disable=SC2086
  cli 2 "$HA_LOCAL" "$HA_PORT" replicaof $named >/dev/null
  observation=
}

# failover_is_safe SENTINEL: true if a failover cannot promote an empty replica while another server has data. False if
# no replica is up.
failover_is_safe() {
  with=0 without=0 absent=0
  while read -r ip port _ flags; do
    [ -n "$ip" ] || continue
    case $flags in
    *s_down* | *disconnected*) absent=$((absent + 1)) ;;
    *) if has_keys "$ip" "$port"; then with=$((with + 1)); else without=$((without + 1)); fi ;;
    esac
  done <<END
$(cli 2 "$1" "$HA_SENTINEL_PORT" sentinel replicas "$HA_NAME" | records)
END
  if [ $with -gt 0 ]; then
    # The group has data. Sentinel may promote any replica that is up, so none of them may be empty.
    [ $without -eq 0 ]
  else
    # No reachable replica has keys. Require that no replica is down and that this server is empty too. A replica that
    # is down could have data.
    [ $without -gt 0 ] && [ $absent -eq 0 ] && ! has_keys "$HA_LOCAL" "$HA_PORT"
  fi
}

# Asks one sentinel for a failover if the sentinels still name this restarted replica as the master after
# down-after-milliseconds. Without this request, Sentinel would fail over only after 30 s, or never. This is a fallback:
# running handlers repair the group much sooner.
ask_failover() {
  time_observation "own"
  due=$(((${REDIS_HA_DOWN_AFTER_MS:-5000} + 999) / 1000 - held))
  [ "$due" -le 0 ] || return 0
  retry=$((${REDIS_HA_DOWN_AFTER_MS:-5000} / 500 + 1))
  due=$((failover_asked + retry - $(now)))
  [ "$due" -le 0 ] || return 0
  ask
  [ "$named" = "$HA_POD_IP $HA_PORT" ] && majority || return 0
  failover_asked=$(now) due=$retry
  # Of the sentinels with the highest epoch, prefer one in another pod.
  sentinel=$(printf '%s\n' "$answers" | awk -v epoch="$epoch" -v own="$HA_LOCAL" '$1 == epoch { if ($5 != own) { print $5; found = 1; exit } else last = $5 } END { if (!found) print last }')
  if ! failover_is_safe "$sentinel"; then
    say "waiting: the sentinels name this restarted pod as the master of $HA_NAME, and it is not certain which replica has the data: not asking for a failover"
    return 0
  fi
  # Check again that Sentinel has not started or finished its own failover meanwhile. A second failover would replace
  # the new master.
  if failover_is_on; then return 0; fi
  case $(ask_sentinel "$sentinel") in
  "$epoch $HA_POD_IP $HA_PORT "*) ;;
  *) return 0 ;;
  esac
  # The handlers may have promoted this server meanwhile. The sentinels' answer would not change, so check ROLE.
  case $(role_of "$HA_LOCAL" "$HA_PORT") in
  slave*) ;;
  *) return 0 ;;
  esac
  reply=$(cli 2 "$sentinel" "$HA_SENTINEL_PORT" sentinel failover "$HA_NAME")
  log "asked the sentinel $sentinel for a failover of $HA_NAME, as this restarted pod was still named its master after $held s: ${reply:-no answer}"
}

# Waits between two rounds of a server that has no master. A round starts about 40 programs. So after five rounds
# without news, the guard asks the servers instead, over connections that stay open, and returns when a reply or a file
# changes. `due` is the number of seconds until a step of the watcher is due, if it is above 0.
wait_for_news() {
  [ "$named $observation" = "$news" ] || news="$named $observation" rounds=0
  rounds=$((rounds + 1))
  if [ $rounds -le 5 ] || [ "$aof_ends" = yes ] || [ "$pending" = yes ] || [ -n "${problem:-}" ] || [ ! -x "$HA_BIN/guard" ]; then
    digest='' patience=1
    sleep 1
    return 0
  fi
  set -- "$HA_LOCAL $HA_PORT role" ${named:+"$named role"}
  for address in $HA_LOCAL $(sentinel_addresses); do set -- "$@" "$address $HA_SENTINEL_PORT info sentinel"; done
  [ -z "$HA_USERS" ] || set -- "$@" "$HA_USERS/users.acl"
  [ -z "$HA_TLS" ] || set -- "$@" "$HA_TLS/tls.crt" "$HA_TLS/tls.key" "$HA_TLS/ca.crt"
  # The guard does not see a new address in DNS. So a round follows in any case, after a time that grows to a minute.
  seconds=$patience before=$digest
  patience=$((patience < 8 ? patience * 8 : 60))
  # A step that has failed several times is also repeated only once a minute.
  [ "$due" -le 0 ] || [ "$due" -ge $seconds ] || [ $rounds -gt 12 ] || seconds=$due
  digest=$(limited $((seconds + 10)) "$HA_BIN/guard" await $seconds "$before" "$HA_BIN/guard-task" "$@")
  [ -n "$digest" ] && [ "$digest" = "${before:-$digest}" ] || rounds=0
}

# True if this round has left nothing to do, so that another one with the same replies and files would do nothing. A step
# that needs another round sets `rest_s` to the seconds until then.
is_calm() {
  [ "$settled $restored $is_protected" = "yes yes yes" ] && [ -z "$rest_s" ] || return 1
  [ "$aof_ends" != yes ] && [ "$pending" != yes ] && [ -z "${problem:-}" ] || return 1
  [ "${current_checksum:-}" = "${loaded_checksum:-}" ]
}

watch_server() {
  main=$1
  placeholder='' said='' said_at=0 settled=no restored=no observation='' observation_since=0 failover_asked=0 rounds=0 early=0 news='' named=''
  held_since='' target_offset='' highest=0 quick_rounds=15 rest_digest=''
  rm -f "$HA_HOME/redis/stopping"
  [ "$master_ip $master_port" != "$HA_PLACEHOLDER_HOST $HA_PLACEHOLDER_PORT" ] || start_placeholder
  # server.sh waits for this file, for up to 1 s, before it starts the server.
  : >"$HA_HOME/redis/watched"
  if [ -z "$HA_CLI" ]; then
    log "the image has neither redis-cli nor valkey-cli: only redis-ha-handlers watches this server"
    # End only with the server, which would leave this process as a zombie.
    while kill -0 "$main" 2>/dev/null; do sleep 10; done
  fi
  while kill -0 "$main" 2>/dev/null; do
    due=0 rest_s='' is_protected=no
    apply_users
    act_on_role
    reload_certificate
    if is_calm; then
      rounds=0
      rest
      continue
    fi
    rest_digest=
    if [ "$pending" = yes ] && [ $early -lt 100 ]; then
      # The server does not answer yet, so apply_users could not set the users of applications. Try again soon, because
      # applications may log in as soon as the server answers.
      early=$((early + 1))
      nap
    elif [ $settled = yes ]; then
      rounds=0
      sleep "${rest_s:-$HA_ROUND_S}"
    else
      wait_for_news
    fi
  done
  stop_placeholder
}

# Switches the append-only file off when the server has loaded it. The user's setting is `appendonly no`, but the newest
# data was in that file (data.sh: choose_data).
end_aof() {
  [ "$aof_ends" = yes ] && [ "$(info_value persistence loading "$HA_LOCAL" "$HA_PORT")" = 0 ] || return 0
  reply=$(cli 5 "$HA_LOCAL" "$HA_PORT" config set appendonly no)
  if [ "$reply" = OK ]; then aof_ends=no; else say "cannot switch the append-only file off: $reply"; fi
}

act_on_role() {
  end_aof
  # shellcheck disable=SC2046 # up to four words
  set -- $(role_of "$HA_LOCAL" "$HA_PORT")
  [ $# -eq 0 ] || track_copy "${4:-}"
  [ $# -eq 0 ] || track_rewrite "${4:-}"
  case "${1:-} ${2:-} ${3:-} ${4:-}" in
  '   ') ;; # not up yet, or too busy to answer
  master*) settle "this server is the master of $HA_NAME" ;;
  "slave $HA_PLACEHOLDER_HOST $HA_PLACEHOLDER_PORT "*)
    # Reset the state: a server that already had a master follows the placeholder again after DEBUG RESTART.
    settled=no restored=no
    start_placeholder
    ask
    case $named in
    '')
      observation=
      say "waiting: no sentinel names a master for $HA_NAME ($(printf '%s' "$answers" | grep -c .) answered); reads and writes are refused until there is a master"
      ;;
    "$HA_POD_IP $HA_PORT")
      if has_resigned "$HA_LOCAL"; then
        observation=
        say "waiting: this master was cut off, and has stepped down; it takes writes again when most sentinels reach it"
        return 0
      fi
      say "waiting: the sentinels name this restarted pod as the master of $HA_NAME; reads and writes are refused until a failover, or until redis-ha-handlers chooses a master"
      ask_failover
      ;;
    *)
      say "waiting: the sentinels name ${named% *}:${named#* } as the master of $HA_NAME; this server follows it if its role is master and most sentinels reach it"
      attach
      ;;
    esac
    ;;
  *" connected") settle "this server follows $2:$3, the master of $HA_NAME" "$2" "$3" ;;
  *" sync")
    settled=no observation=
    say "copying the data of $2:$3, the master of $HA_NAME"
    ;;
  *)
    settled=no
    ask
    case $named in
    '' | "$2 $3" | "$HA_POD_IP $HA_PORT")
      observation=
      say "waiting for the link to $2:$3, the master of $HA_NAME"
      ;;
    *)
      say "no link to $2:$3, and the sentinels name ${named% *}:${named#* } as the master of $HA_NAME"
      attach
      ;;
    esac
    ;;
  esac
  [ "$settled" = yes ] || target_offset=
  [ "$settled" = no ] || [ $# -eq 0 ] || protect_writes "$1"
}

# protect_writes ROLE: does what must not wait for the handlers. Sets `is_protected` if nothing is left to do.
protect_writes() {
  [ ! -e "$HA_HOME/redis/stopping" ] || return 0
  # shellcheck disable=SC2046 # two numbers
  set -- "$1" $(own config get 'min-replicas-*' | awk '
    { value[name] = $0; name = $0 }
    END { print value["min-replicas-max-lag"], value["min-replicas-to-write"] }')
  [ $# -eq 3 ] || return 0
  if [ "$2" = 0 ]; then
    finish_hold "$1"
  else
    held_since=
    if has_enough_min_replicas "$1" "$3"; then is_protected=yes; fi
    raise_min_replicas "$1" "$3"
    [ "$2" -le "${REDIS_HA_MIN_REPLICAS_MAX_LAG:-$2}" ] || restore_max_lag
  fi
}

# The handlers raise min-replicas-max-lag while the replicas are blocked (handlers/policies/busy-replicas.ts). That must
# not outlive them.
restore_max_lag() {
  is_protected=no
  handlers_are_away || return 0
  # The preStop hook may have begun a hold meanwhile, which this setting shows.
  [ ! -e "$HA_HOME/redis/stopping" ] || return 0
  [ "$(own config set min-replicas-max-lag "$REDIS_HA_MIN_REPLICAS_MAX_LAG")" = OK ] || return 0
  log "restored min-replicas-max-lag, because the handlers are away"
}

# has_enough_min_replicas ROLE VALUE: true if VALUE need not rise until another replica connects. Replicas that lag or
# copy count too, and an archiver does not.
has_enough_min_replicas() {
  [ "$1" = master ] && min_replicas_may_rise || return 0
  own info replication | awk -v value="$2" '
    /^role:master/ { answers = 1 }
    /^slave[0-9]+:.*,port=[0-9]/ { replicas++ }
    END { exit !(answers && int(replicas / 2) <= value + 0) }'
}

# finish_hold ROLE: ends a hold that has outlived the handlers. A replaced master follows its successor first.
finish_hold() {
  rest_s=1
  [ -n "$held_since" ] || held_since=$(now) observation=
  handlers_are_away || return 0
  if [ "$1" = master ]; then
    ask
    if [ -n "$named" ] && [ "$named" != "$HA_POD_IP $HA_PORT" ]; then
      say "writes stay held until this server follows ${named% *}:${named#* }, which the sentinels name as the master"
      attach
      return 0
    fi
    # Handlers that have only lost this server can still promote another one (TRANSFER.promoteWithinMs).
    [ $(($(now) - held_since)) -gt 5 ] || return 0
  else
    disconnect_clients
  fi
  if why=$(end_hold); then log "ended the hold of writes, because the handlers are away"; else say "$why"; fi
}

# raise_min_replicas ROLE VALUE: raises min-replicas-to-write to half of the online replicas (minReplicasFor in
# model/settings.ts), so that this master stops if it is cut off. Only the handlers know when it may fall.
raise_min_replicas() {
  min_replicas_may_rise || return 0
  [ "$2" -le "$highest" ] || highest=$2
  # The first replicas usually come within seconds.
  [ "$highest" -gt 0 ] || [ "$quick_rounds" -eq 0 ] || rest_s=2 quick_rounds=$((quick_rounds - 1))
  [ "$1" = master ] || return 0
  half=$(($(good_replicas 1 | wc -l) / 2))
  [ $half -gt "$2" ] || return 0
  # Running handlers may have lowered it, because these replicas are about to end.
  [ $half -gt "$highest" ] || handlers_are_away || return 0
  [ "$(own config set min-replicas-to-write $half)" = OK ] || return 0
  [ $half -le "$highest" ] || highest=$half
  log "raised min-replicas-to-write to $half, because the replicas are online"
}
