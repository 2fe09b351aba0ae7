# shellcheck shell=sh
# shellcheck disable=SC2034 # used by the scripts that source this file
# Names and functions that the boot scripts share. `npm run manifests` copies names and limits from model/ to here.
#
# The scripts run in the BusyBox of the boot image, so the user's image needs only its server and its client. That shell
# prefers its own tools to those in PATH. So PATH stays the user's, and the user's programs start with exec_from_image.

HA_HOME=${REDIS_HA_HOME:-/redis-ha}
HA_BIN=$HA_HOME/bin
HA_POD_INFO=${REDIS_HA_POD_INFO:-/redis-ha-pod}
# HA_GROUP is the unique name of this group. HA_NAME is its master name in Sentinel, which the annotation
# `redis-ha.io/master-name` can change.
HA_GROUP=${REDIS_HA_MASTER_NAME:-}
HA_NAME=${REDIS_HA_CHOSEN_MASTER_NAME:-$HA_GROUP}
HA_PORT=${REDIS_HA_PORT:-6379}
HA_SENTINEL_PORT=${REDIS_HA_SENTINEL_PORT:-26379}
HA_POD_IP=${REDIS_HA_POD_IP:-}
HA_GRACE_S=${REDIS_HA_GRACE_S:-30}
# The address at which the scripts reach this pod's servers, and the addresses that the servers bind. Tests change both,
# to run several pods on one machine.
HA_LOCAL=${REDIS_HA_LOCAL:-127.0.0.1}
HA_BIND=${REDIS_HA_BIND:-* -::*}
# A server without a master replicates from this placeholder address, where no data is served (PLACEHOLDER in
# model/names.ts).
HA_PLACEHOLDER_HOST=${REDIS_HA_PLACEHOLDER_HOST:-127.0.0.1}
HA_PLACEHOLDER_PORT=6378
# The connections that a large group needs besides its clients: two for each sentinel, one for each replica, and a few
# for watch.sh and the two pods of redis-ha-handlers.
HA_CONNECTIONS=32
# The folder in which the kubelet puts the TLS certificate, the key and the CA. Empty if the pod does not use TLS.
HA_TLS=${REDIS_HA_TLS_FOLDER:-}
# The folder with the file users.acl. Empty if the pod does not have the annotation `redis-ha.io/users-from`.
HA_USERS=${REDIS_HA_USERS_FOLDER:-}

# With the annotation `redis-ha.io/users: separate` the scripts log in as this user. Without the annotation,
# HA_SYSTEM_PASSWORD is empty, and the scripts log in as `default`.
HA_SYSTEM_USER=redis-ha
HA_SYSTEM_PASSWORD=${REDIS_HA_SYSTEM_PASSWORD:-}

# The command line tools get the password from the environment, because `ps` shows arguments.
if [ -n "${REDIS_HA_PASSWORD:-}" ]; then
  REDISCLI_AUTH=$REDIS_HA_PASSWORD
  VALKEYCLI_AUTH=$REDIS_HA_PASSWORD
  export REDISCLI_AUTH VALKEYCLI_AUTH
fi

# With the annotation `redis-ha.io/auth-optional` the servers have the password, but let everybody in.
HA_OPEN_USER_LINE=${REDIS_HA_PASSWORD_OPTIONAL:+user default on nopass ~* &* +@all}

log() { printf 'redis-ha: %s\n' "$*" >&2; }

# The kubelet copies this file into the pod's status. The handlers read it there and report it as an Event.
HA_TERMINATION_LOG=${REDIS_HA_TERMINATION_LOG:-/dev/termination-log}

# leave_message [TEXT]: sets the message that the pod's status shows if this container fails.
leave_message() {
  if [ -f "$HA_TERMINATION_LOG" ] && [ -w "$HA_TERMINATION_LOG" ]; then printf '%s' "${1:+$1
}" >"$HA_TERMINATION_LOG"; fi
}

die() {
  log "$*"
  leave_message "redis-ha: $*"
  exit 1
}

# The line by which a file says that this pod has written its folder.
HA_OWNER_LINE="# pod ${REDIS_HA_POD_UID:-unknown}"

# discard_foreign_state FILE: empties the folder of FILE, unless FILE has this pod's HA_OWNER_LINE. A backup tool can
# restore the emptyDir of another pod, and a sentinel with that state would join the other pod's group.
discard_foreign_state() {
  ! grep -qsxF "$HA_OWNER_LINE" "$1" || return 0
  [ ! -e "$1" ] || log "discarding the files in ${1%/*}, because another pod has written them"
  rm -rf "${1%/*}"/* "${1%/*}"/.[!.]* 2>/dev/null
}

now() { date +%s; }

# Prints a configuration line. `echo` would interpret backslashes.
line() { printf '%s\n' "$1"; }

nap() { sleep 0.1; }
blink() { sleep 0.02; }

# limited SECONDS COMMAND…: runs a command with a time limit. The guard reaps all that the command starts.
# BusyBox's `timeout` would leave an orphan, which a server that is process 1 keeps as a zombie.
limited() {
  if [ -x "$HA_BIN/guard" ]; then "$HA_BIN/guard" timeout "$@"; else timeout "$@"; fi
}

# as_user UID GID COMMAND…: runs a command as that user. A hardened root may change its user, but may not touch that
# user's files. nsenter is the tool of BusyBox that changes the user by number.
as_user() {
  wanted_uid=$1 wanted_gid=$2
  shift 2
  if [ "$wanted_uid" = "$(id -u)" ]; then "$@"; else nsenter -S "$wanted_uid" -G "$wanted_gid" "$@"; fi
}

# HA_PATH: PATH without bin/shim, the directory of the wrappers that run instead of the image's programs
HA_PATH=:$PATH:
while :; do
  case $HA_PATH in
  *":$HA_BIN/shim:"*) HA_PATH=${HA_PATH%%":$HA_BIN/shim:"*}:${HA_PATH#*":$HA_BIN/shim:"} ;;
  *) break ;;
  esac
done
HA_PATH=${HA_PATH#:}
HA_PATH=${HA_PATH%:}

# Prints the full path of a program. Skips the wrappers in bin/shim.
real_program() { (PATH=$HA_PATH && command -v "$1"); }

# in_image NAME: prints the file that NAME means in PATH. `command -v` would name a tool of the boot image instead.
in_image() {
  case $1 in
  */*) line "$1" && return 0 ;;
  esac
  remaining_folders=$PATH:
  while [ -n "$remaining_folders" ]; do
    searched_folder=${remaining_folders%%:*} remaining_folders=${remaining_folders#*:}
    candidate=${searched_folder:-.}/$1
    if [ -f "$candidate" ] && [ -x "$candidate" ]; then line "$candidate" && return 0; fi
  done
  return 1
}

# exec_from_image PROGRAM ARGUMENT…: replaces this shell with a program of the user's image, as the container runtime
# would start it. So `sh` is the image's shell.
exec_from_image() {
  program_file=$(in_image "$1") || die "the image has no program '$1' in PATH ($HA_PATH); correct the container's command"
  program_name=$1
  shift
  # shellcheck disable=SC3038 # BusyBox has it
  exec -a "$program_name" "$program_file" "$@"
}

# Prints the path of the image's server: valkey-server if it exists, otherwise redis-server.
find_server() { real_program valkey-server || real_program redis-server; }

find_cli() { real_program redis-cli || real_program valkey-cli; }

HA_CLI=$(find_cli) || HA_CLI=

# True for the redis-cli of Redis 8.12 and later, which refuses a certificate that lacks the address of the server.
cli_checks_names() { [ -n "$HA_CLI" ] && "$HA_CLI" --no-verify-hostname --version >/dev/null 2>&1; }

# TLS options of redis-cli or valkey-cli. The scripts connect to IP addresses, so they verify only the certificate chain,
# as replicas do. They send the pod's certificate if a server requires a client certificate.
HA_CLI_TLS=
use_tls() {
  # Each container has its own file of trusted CAs (see the function `trust` in tls.sh). HA_PART is `sentinel` in the
  # sentinel's container.
  authority=$HA_HOME/${HA_PART:-redis}/ca.crt
  [ -r "$authority" ] || authority=$HA_TLS/ca.crt
  HA_CLI_TLS="--tls --cacert $authority --cert $HA_TLS/tls.crt --key $HA_TLS/tls.key"
  if cli_checks_names; then HA_CLI_TLS="$HA_CLI_TLS --no-verify-hostname"; fi
}
[ -z "$HA_TLS" ] || use_tls

# cli SECONDS HOST PORT COMMAND…: runs one command with a time limit. Prints the raw reply (also an error), or nothing
# if no reply comes in time.
cli() {
  cli_seconds=$1 cli_host=$2 cli_port=$3
  shift 3
  [ -n "$HA_CLI" ] || return 1
  if [ -n "$HA_SYSTEM_PASSWORD" ]; then
    cli_reply=$(REDISCLI_AUTH=$HA_SYSTEM_PASSWORD VALKEYCLI_AUTH=$HA_SYSTEM_PASSWORD && run_cli --user "$HA_SYSTEM_USER" "$@")
    case $cli_reply in
    # The login failed: this server started before the group had separate users. On such a server `default` has all
    # rights, so repeat the command as `default`.
    NOAUTH*) ;;
    '') return 1 ;;
    *)
      line "$cli_reply"
      return 0
      ;;
    esac
  fi
  run_cli "$@"
}

# An open server accepts a password only with a user name. A later --user replaces this one.
run_cli() {
  # shellcheck disable=SC2086 # words without spaces
  limited "$cli_seconds" "$HA_CLI" $HA_CLI_TLS -h "$cli_host" -p "$cli_port" --user default "$@" </dev/null 2>/dev/null
}

# True if a server answers at the placeholder address, with or without TLS.
placeholder_answers() {
  for tls in '' "$HA_CLI_TLS"; do
    [ -z "$(HA_CLI_TLS=$tls && cli 1 "$HA_PLACEHOLDER_HOST" "$HA_PLACEHOLDER_PORT" ping)" ] || return 0
    [ -n "$HA_CLI_TLS" ] || return 1
  done
  return 1
}

# Quotes a word for a configuration file. Keeps every character, also a line break at the end.
quote() {
  case $1 in
  *[\\\"]* | *"
"*)
    quoted=$(printf '%s.' "$1" | LC_ALL=C sed -e ':join' -e '$!{N;b join' -e '}' -e 's/[\\"]/\\&/g' -e 's/\n/\\n/g')
    printf '"%s"' "${quoted%.}"
    ;;
  *) printf '"%s"' "$1" ;;
  esac
}

# resolve NAME: prints the addresses of a name. Tests name another program, because their pods have no DNS.
resolve() { limited 1 "${REDIS_HA_RESOLVER:-$HA_BIN/guard}" resolve "$1" 2>/dev/null; }

# Prints the addresses behind the headless Service, except the address of this pod. If DNS does not answer, it prints the
# peers that this pod's sentinel knows, and fails: there may be more pods, so an empty list then proves nothing.
sentinel_addresses() (
  [ -n "${REDIS_HA_SENTINEL_HOST:-}" ] || return 0
  # The file exists while DNS fails, so that the log reports each outage once.
  outage=$HA_HOME/${HA_PART:-redis}/dns-fails
  if addresses=$(resolve "$REDIS_HA_SENTINEL_HOST"); then
    status=0
    [ ! -e "$outage" ] || { rm -f "$outage" && log "DNS answers again for $REDIS_HA_SENTINEL_HOST"; }
  else
    status=1
    addresses=$(cli 1 "$HA_LOCAL" "$HA_SENTINEL_PORT" sentinel sentinels "$HA_NAME" | records)
    [ -e "$outage" ] || log "error: DNS does not answer for $REDIS_HA_SENTINEL_HOST, so this pod sees only the peers that its own sentinel knows. Check that the cluster's DNS runs, and that no NetworkPolicy blocks it"
    true 2>/dev/null >"$outage"
  fi
  line "$addresses" | awk -v own="$HA_POD_IP" 'NF && $1 != own && !seen[$1]++ { print $1 }'
  return $status
)

# ask_sentinel ADDRESS: prints `EPOCH IP PORT OTHERS ADDRESS QUORUM DOWN_AFTER FAILOVER_TIMEOUT PARALLEL_SYNCS
# PING_AGE ELECTING`, or `none ADDRESS` if the sentinel does not monitor this group, or nothing if it does not answer.
# - IP PORT: the address of the master.
# - OTHERS: the number of other sentinels that this sentinel knows.
# - PING_AGE: the age in ms of the sentinel's oldest PING that the master has not answered.
# - ELECTING: 1 if the sentinel runs a failover, otherwise 0.
ask_sentinel() {
  reply=$(cli 1 "$1" "$HA_SENTINEL_PORT" sentinel master "$HA_NAME")
  [ -n "$reply" ] || return 0
  # During a failover, SENTINEL MASTER can show the new epoch with the old address. GET-MASTER-ADDR-BY-NAME already
  # shows the new address.
  promoted=
  case $reply in
  *failover_in_progress*)
    promoted=$(cli 1 "$1" "$HA_SENTINEL_PORT" sentinel get-master-addr-by-name "$HA_NAME" | tr '\n' ' ')
    ;;
  esac
  printf '%s\n' "$reply" | awk -v address="$1" -v promoted="$promoted" '
    { line[NR] = $0 }
    END {
      for (i = 1; i < NR; i += 2) value[line[i]] = line[i + 1]
      if (split(promoted, current, " ") == 2) {
        if (current[1] != value["ip"]) value["last-ping-sent"] = 0
        value["ip"] = current[1]; value["port"] = current[2]
      }
      # Validate the address: it goes into a configuration file, and any pod with the sentinel label can answer.
      if (value["ip"] !~ /^[0-9a-fA-F.:]+$/ || value["port"] !~ /^[0-9]+$/) { print "none", address; exit }
      print value["config-epoch"] + 0, value["ip"], value["port"], value["num-other-sentinels"] + 0, address, value["quorum"] + 0, \
        value["down-after-milliseconds"] + 0, value["failover-timeout"] + 0, value["parallel-syncs"] + 0, value["last-ping-sent"] + 0, \
        (value["flags"] ~ /failover_in_progress/)
    }'
}

# Asks this pod's sentinel and all others at once; prints the lines of ask_sentinel. Takes at most 1 s for DNS, and then
# at most 1 s for the answers, or 2 s during a failover.
ask_sentinels() {
  {
    ask_sentinel "$HA_LOCAL" &
    for address in $(sentinel_addresses); do
      [ "$address" = "$HA_LOCAL" ] || ask_sentinel "$address" &
    done
    wait
  }
}

# The guard (docs/guard.md) temporarily sets Sentinel's down-after-milliseconds to these values. See the function
# `report` in the script guard-task.
HA_LOST_DOWN_AFTER_MS=501
HA_BUSY_DOWN_AFTER_MS=30001

# usual_down_after MS: prints MS. If MS is one of the guard's temporary values, prints the configured down-after.
usual_down_after() {
  case $1 in
  "$HA_LOST_DOWN_AFTER_MS" | "$HA_BUSY_DOWN_AFTER_MS") echo "${REDIS_HA_DOWN_AFTER_MS:-5000}" ;;
  *) echo "$1" ;;
  esac
}

# True if a sentinel reports a failover of this group in progress.
failover_is_on() {
  for address in $HA_LOCAL $(sentinel_addresses); do
    if cli 1 "$address" "$HA_SENTINEL_PORT" sentinel master "$HA_NAME" | grep -q failover_in_progress; then return 0; fi
  done
  return 1
}

# best_answer: picks the master from the lines of ask_sentinel: the most frequent address in the highest config-epoch.
# Prints `IP PORT EPOCH AGREEING VOTERS`, or nothing if no sentinel knows a master. AGREEING is how many sentinels gave
# this answer. VOTERS is the total number of sentinels (the largest number reported in that epoch).
best_answer() {
  awk '
    $1 == "none" || NF < 5 { next }
    {
      n++; epoch[n] = $1; where[n] = $2 " " $3; voters[n] = $4 + 1
      if (n == 1 || $1 + 0 > highest + 0) highest = $1
    }
    END {
      for (i = 1; i <= n; i++) {
        if (epoch[i] != highest) continue
        count[where[i]]++
        if (voters[i] > all) all = voters[i]
      }
      for (w in count) if (count[w] > most || (count[w] == most && w < best)) { most = count[w]; best = w }
      if (best != "") print best, highest, most, all
    }'
}

# Asks the sentinels for the master. Sets `answers` to their replies, and `named` to the master's `IP PORT` (empty if
# they name none). Also sets `epoch`, `agreeing` and `voters` from the output of best_answer.
ask() {
  answers=$(ask_sentinels)
  # shellcheck disable=SC2046 # five words
  set -- $(printf '%s\n' "$answers" | best_answer)
  named=${1:+$1 $2} epoch=${3:-0} agreeing=${4:-0} voters=${5:-0}
}

# These conditions read the result of the last `ask`. If the sentinels name no master, the first two are both false.
this_server_is_named() { [ "$named" = "$HA_POD_IP $HA_PORT" ]; }
another_server_is_named() { [ -n "$named" ] && ! this_server_is_named; }
majority() { [ $((agreeing * 2)) -gt "$voters" ]; }

# A sentinel counts as cut off from the master if its PING has had no answer for this many ms (docs/design/failover.md).
HA_UNANSWERED_MS=1000

# is_reached IP PORT: reads the lines of ask_sentinel. True if at least half of the other pods' sentinels name this
# master and reach it. The number of sentinels comes from DNS, because Sentinel's own number includes dead peers.
# Without DNS, Sentinel's number is the only one, and the master's own pod is one other pod at least.
is_reached() (
  if peers=$(sentinel_addresses </dev/null); then has_dns=1; else has_dns=0; fi
  awk -v where="$1 $2" -v own="$HA_LOCAL" -v most=$HA_UNANSWERED_MS -v others="$(line "$peers" | grep -c .)" -v has_dns=$has_dns '
    BEGIN { if (!has_dns && others + 0 < 1) others = 1 }
    !has_dns && NF > 4 && $4 + 0 > others + 0 { others = $4 }
    $2 " " $3 == where && $5 != own && $10 + 0 < most { reaching++ }
    END { exit (reaching * 2 < others + 0) }'
)

# role_of HOST PORT: prints `master`, or `slave IP PORT STATE`, or nothing without an answer.
role_of() {
  cli 1 "$1" "$2" role | awk '
    NR == 1 { role = $1 }
    NR > 1 && NR < 5 { rest = rest " " $1 }
    END { if (role == "master") print role; else if (role == "slave") print role rest }'
}

# is_group_master HOST PORT: true if the server there is a master, and no plain Redis that has got the address of a former
# one. A replica of that server would lose its data, or with a password wait for ever.
is_group_master() {
  [ "$(role_of "$1" "$2")" = master ] || return 1
  cli 1 "$1" "$2" config get syslog-ident | grep -q '^redis-ha uid='
}

# field NAME: prints a field of the INFO reply in `info`.
field() { line "$info" | sed -n "s/^$1://p"; }

# info_value SECTION KEY HOST PORT: prints one value of INFO, or nothing without an answer.
info_value() {
  cli 1 "$3" "$4" info "$1" | tr -d '\r' | awk -F : -v key="$2" '$1 == key { print $2 }'
}

# True if the server has at least one key.
has_keys() { cli 1 "$1" "$2" info keyspace | grep -q '^db[0-9]'; }

# Reads a nested reply (SENTINEL REPLICAS, SENTINEL SENTINELS); prints `IP PORT RUNID FLAGS` for each record. RUNID is
# `-` if the sentinel has never reached that server.
records() {
  awk '
    function put() {
      if (value["ip"] ~ /^[0-9a-fA-F.:]+$/ && value["port"] ~ /^[0-9]+$/ && value["runid"] ~ /^[0-9a-f]*$/)
        print value["ip"], value["port"], (value["runid"] == "" ? "-" : value["runid"]), value["flags"]
    }
    NR % 2 { key = $0; next }
    key == "name" { put(); split("", value) }
    { value[key] = $0 }
    END { put() }'
}

# Exits if the password from the group's Secret is empty, because every client could then log in. An unset
# REDIS_HA_PASSWORD is accepted: it means that the group deliberately has no password.
check_password() {
  [ -n "${REDIS_HA_PASSWORD-none}" ] ||
    die "refused: the password in the group's Secret is empty; put a password there, and the pod starts. If the clients use no password, set the annotation redis-ha.io/auth=none instead"
}
