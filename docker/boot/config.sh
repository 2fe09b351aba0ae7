# shellcheck shell=sh
# shellcheck disable=SC2154 # user_settings, minor, priority and report come from server.sh
# Builds the configuration of a Redis server. The script reads the user's file, standard input and options as the
# server does. Then it appends the lines of redis-ha.

# options_to_lines ARGUMENT…: converts command line options to configuration lines, as main() in Redis 7 does.
# `--name` starts a new line, unless the previous option still needs a value. Every other argument is a value.
# The caller must first remove a lone `-` (standard input).
options_to_lines() {
  complete=yes begun=no
  while [ $# -gt 0 ]; do
    case $complete$1 in
    yes--*)
      [ $begun = no ] || echo
      begun=yes
      printf '%s ' "${1#--}"
      if [ "$(words "$1")" -eq 1 ]; then
        complete=no
        case $1 in
        --[sS][aA][vV][eE])
          # `--save` without a value means no snapshots
          case ${2---} in --*) printf '""' && complete=yes ;; esac
          ;;
        esac
      fi
      ;;
    *)
      begun=yes
      complete=yes
      printf '%s ' "$(quote "$1")"
      ;;
    esac
    shift
  done
  [ $begun = no ] || echo
}

words() {
  (
    set -f
    # shellcheck disable=SC2086 # splitting is the point
    set -- $1
    echo $#
  )
}

# flatten FILE [DEPTH]: prints FILE without comments and empty lines. Replaces each `include` with the included lines.
flatten() {
  sed -n '/^[[:space:]]*[^#[:space:]]/p' "$1" 2>/dev/null | while IFS= read -r line || [ -n "$line" ]; do
    case $line in
    *[iI][nN][cC][lL][uU][dD][eE]*)
      pattern=$(printf '%s\n' "$line" | sed -nE "s/^[[:space:]]*[\"']?[iI][nN][cC][lL][uU][dD][eE][\"']?[[:space:]]+[\"']?([^\"']*[^\"'[:space:]])[\"']?[[:space:]]*\$/\1/p")
      if [ -n "$pattern" ]; then
        [ "${2:-0}" -lt 8 ] || continue
        (
          IFS=''
          for file in $pattern; do flatten "$file" $((${2:-0} + 1)); done
        )
        continue
      fi
      ;;
    esac
    printf '%s\n' "$line"
  done
}

# settings FILE: prints one line `key value` for the last use of each directive. The key is in lower case, with
# `replica-` for `slave-`. The value is only the first argument, without quotes. The directives `user` and
# `rename-command` can occur for several names, so their keys include the name, as in `user:NAME`.
settings() {
  flatten "$1" | LC_ALL=C awk '
    function unquote(s,   out, i, c) {
      c = substr(s, 1, 1)
      if (c != "\"" && c != "\047") { sub(/[ \t\r].*$/, "", s); return s }
      for (i = 2; i <= length(s); i++) {
        if (substr(s, i, 1) == c) break
        if (substr(s, i, 1) == "\\") { i++; if (c == "\047" && substr(s, i, 1) != c) out = out "\\" }
        out = out substr(s, i, 1)
      }
      return out
    }
    {
      sub(/^[ \t\r]+/, "")
      key = $0
      rest = $0
      if (key ~ /^["\047]/) { key = unquote(key); sub(/^(["][^"]*["]|[\047][^\047]*[\047])[ \t]*/, "", rest) }
      else { sub(/[ \t\r].*$/, "", key); sub(/^[^ \t\r]+[ \t]*/, "", rest) }
      key = tolower(key)
      if (key == "slaveof") key = "replicaof"
      sub(/^slave-/, "replica-", key)
      if (key == "rename-command" || key == "user") key = key ":" tolower(unquote(rest))
      value[key] = unquote(rest)
    }
    END { for (key in value) print key, value[key] }'
}

# setting KEY [DEFAULT]: looks up KEY in $user_settings (the output of `settings`), and stores the result in $value.
# This function starts no subprocess, because it is called many times.
setting() {
  case "
$user_settings" in
  *"
$1 "*)
    value="
$user_settings"
    value=${value#*"
$1 "}
    value=${value%%"
"*}
    ;;
  *) value=${2:-} ;;
  esac
}

# boot_report: prints the state of the data files before the server changes them, and some settings. The handlers read
# this report from the server's parameter `syslog-ident` (model/servers/boot-report.ts).
boot_report() {
  data_files
  setting replica-priority 100
  own_priority=$value
  setting replica-serve-stale-data yes
  printf 'redis-ha uid=%s boot=%s000 %s stale=%s aof-on=%s default-user=%s keys=%s conf=%s priority=%s' "${REDIS_HA_POD_UID:-unknown}" "$(now)" \
    "$(data_fields)" "$(yes_or_no "$value")" "${appendonly:-no}" \
    "${default_user_source:-requirepass}" "${known_to_have_keys:-no}" \
    "$(shared_settings | LC_ALL=C sort | sha1sum | cut -c 1-12)" "$own_priority"
  setting min-slaves-to-write
  setting min-replicas-to-write "$value"
  [ -z "$value" ] || printf ' min-replicas=%s' "$value"
  setting maxmemory
  [ -z "$value" ] || printf ' maxmemory=%s' "$value"
  [ -z "${own_backlog:-}" ] || printf ' backlog=%s' "$own_backlog"
  [ ! -e "$folder/repaired" ] || printf ' repaired=yes'
  [ -z "${overridden:-}" ] || printf ' overridden=%s' "$overridden"
  outside_volume_field
  configuration_fields
}

# outside_volume_field: prints the data folder if the pod mounts PVCs, and none has that folder or the append-only files in it.
# Symbolic links are resolved on both sides. In case of doubt it prints nothing.
outside_volume_field() (
  [ -n "${REDIS_HA_CLAIM_PATHS:-}" ] || return 0
  real_folder=$(cd -- "$dir" 2>/dev/null && pwd -P) || return 0
  IFS=:
  for claim_path in $REDIS_HA_CLAIM_PATHS; do
    real_claim=$(cd -- "$claim_path" 2>/dev/null && pwd -P) || return 0
    case $real_folder/ in "$real_claim"/*) return 0 ;; esac
    case $real_claim in "$real_folder"/appendonly*) return 0 ;; esac
  done
  printf ' outside-volume=%s' "$(printf '%s' "$real_folder" | tr -c 'A-Za-z0-9_./-' '?')"
)

# shared_settings: prints the user's settings, except those that differ from pod to pod, such as the address
shared_settings() {
  printf '%s\n' "$user_settings" | grep -Ev '^(bind|cluster-|replica-|dir |logfile |pidfile |unixsocket )'
}

yes_or_no() {
  case $1 in
  [yY][eE][sS]) printf yes ;;
  *) printf no ;;
  esac
}

# refuse_settings: refuses settings that no group can work with. Each message says what to change.
refuse_settings() {
  setting cluster-enabled no
  [ "$(yes_or_no "$value")" = no ] ||
    die "refused: the configuration has 'cluster-enabled yes'; redis-ha makes groups of one master and its replicas, not Redis Cluster"
  setting preload-file
  [ -z "$value" ] ||
    die "refused: the configuration has 'preload-file', with which each start would replace this pod's data by that file; remove it, and restore by copying the files into the data folder (docs/recovery.md)"
  setting requirepass
  [ -z "$value" ] || [ -n "${REDIS_HA_PASSWORD:-}" ] ||
    die "refused: the configuration has a requirepass, but redis-ha knows no password of this group; put the password into a Secret and set the annotation redis-ha.io/auth to secret:NAME/KEY"
  renamed=$(printf '%s\n' "$user_settings" | sed -n 's/^rename-command:\([^ ]*\).*/\1/p' | while read -r command; do
    if { needed_commands && echo acl; } | grep -Eq "^$command( |\$)"; then printf '%s ' "$command"; fi
  done)
  [ -z "$renamed" ] ||
    die "refused: the configuration renames commands that Sentinel, the replicas and redis-ha need: ${renamed% }; remove these rename-command lines, and use ACL rules to keep applications from them"
  setting maxclients 10000
  [ "$value" -ge $HA_CONNECTIONS ] 2>/dev/null ||
    die "refused: the configuration has 'maxclients $value'; sentinels, replicas and redis-ha alone need up to $HA_CONNECTIONS connections"
}

# explain_overrides: logs each setting of the user that redis-ha overrides. It runs once at each start, and never logs
# a password.
explain_overrides() {
  setting port "$HA_PORT"
  [ -n "$HA_TLS" ] || [ "$value" = "$HA_PORT" ] || [ "$value" = 0 ] ||
    log "error: the configuration says 'port $value' but this group uses port $HA_PORT: listening on $HA_PORT; set the annotation redis-ha.io/port to $value"
  setting tls-port "$HA_PORT"
  if [ -n "$HA_TLS" ]; then
    [ "$value" = "$HA_PORT" ] || [ "$value" = 0 ] ||
      log "error: the configuration says 'tls-port $value' but this group uses port $HA_PORT: listening on $HA_PORT; set the annotation redis-ha.io/port to $value"
  else
    setting tls-port 0
    [ "$value" = 0 ] ||
      log "the configuration says 'tls-port $value', but this group does not use TLS: replicas, sentinels and redis-ha use port $HA_PORT without it. For TLS only, put the certificate into a Secret and set the annotation redis-ha.io/tls"
  fi
  setting replicaof
  [ -z "$value" ] || log "the configuration's replicaof is not used: the master is found through the sentinels"
  our_lines | grep -Ev '^appendonly ' >"$folder/.ours.conf"
  settings "$folder/.ours.conf" | while read -r key ours; do
    setting "$key" "$ours"
    [ "$value" != "$ours" ] || continue
    case $key in
    requirepass | masterauth | masteruser) log "the configuration's $key is replaced by the group's own (annotation redis-ha.io/auth)" ;;
    *) log "the configuration's '$key $value' is replaced by '$key $ours', which the group needs" ;;
    esac
  done
  rm -f "$folder/.ours.conf"
}

# backlog_line: prints a larger repl-backlog-size, which makes full copies rarer, unless the user has set one. The backlog
# counts against maxmemory, so it gets a sixteenth at most. Below 10 MB, the default of Valkey, the default stays.
# Sets `own_backlog` to the size, or to 0 for the default. The handlers change only a backlog that is reported so.
backlog_line() {
  [ -n "${REDIS_HA_BACKLOG:-}" ] || return 0
  setting repl-backlog-size
  [ -z "$value" ] || return 0
  setting maxmemory 0
  own_backlog=$(LC_ALL=C awk -v size="$REDIS_HA_BACKLOG" -v given="$value" 'BEGIN {
    unit = tolower(given)
    sub(/^[0-9]+/, "", unit)
    share = given / 16
    for (power = unit == "" ? 0 : index("kmg", substr(unit, 1, 1)); power > 0; power--) share *= unit ~ /b$/ ? 1024 : 1000
    if (share > 0 && share < size) size = share
    printf "%d", (size >= 10485760 ? size : 0)
  }')
  [ "${own_backlog:-0}" = 0 ] || echo "repl-backlog-size $own_backlog"
}

# our_lines: prints the configuration lines of redis-ha. They come last, so they override the user's configuration.
our_lines() {
  echo
  echo "# redis-ha: from here on what this group needs; it is written anew at every start"
  port_lines "$HA_PORT"
  echo "bind $HA_BIND"
  echo "protected-mode no"
  echo "daemonize no"
  echo "supervised no"
  if [ -n "${REDIS_HA_PASSWORD:-}" ]; then
    password=$(quote "$REDIS_HA_PASSWORD")
    line "requirepass $password"
    if [ -n "$HA_SYSTEM_PASSWORD" ]; then
      user_lines "$HA_APPLICATION_RULES"
      replication_lines
    elif [ -n "$HA_OPEN_USER_LINE" ]; then
      line "masterauth $password"
      echo 'masteruser default'
      # acl.sh checks that the user's own rules leave the server open.
      [ "${default_user_source:-requirepass}" != requirepass ] || line "$HA_OPEN_USER_LINE"
    else
      line "masterauth $password"
      echo 'masteruser ""'
    fi
  fi
  if [ -n "$HA_POD_IP" ]; then
    echo "replica-announce-ip $HA_POD_IP"
    echo "replica-announce-port $HA_PORT"
  fi
  echo "replica-read-only yes"
  # Override `replica-announced no`. The boot scripts and the handlers must see every replica in SENTINEL REPLICAS.
  setting replica-announced yes
  [ "$(yes_or_no "$value")" = yes ] || echo "replica-announced yes"
  [ -z "${REDIS_HA_MIN_REPLICAS_TO_WRITE:-}" ] || echo "min-replicas-to-write $REDIS_HA_MIN_REPLICAS_TO_WRITE"
  [ -z "${REDIS_HA_MIN_REPLICAS_MAX_LAG:-}" ] || echo "min-replicas-max-lag $REDIS_HA_MIN_REPLICAS_MAX_LAG"
  # By default a master waits 5 s for more replicas before a full sync. After a failover all replicas reconnect at the
  # same time, so 1 s is enough.
  setting repl-diskless-sync-delay
  # If an annotation demands copies, the handlers must see a copy before its transfer ends (docs/design/data.md).
  case ${REDIS_HA_MIN_REPLICAS_TO_WRITE:-0} in 0) sync_delay=1 ;; *) sync_delay=4 ;; esac
  [ -n "$value" ] || echo "repl-diskless-sync-delay $sync_delay"
  # Otherwise a replica answers nothing, not even a probe, while it frees its old data for a full copy.
  setting replica-lazy-flush
  [ -n "$value" ] || echo "replica-lazy-flush yes"
  # A replica of Redis 8 would keep up to 256 MiB of the writes during its full sync, whatever its memory limit. The rest
  # now waits on the master, whose memory the handlers watch.
  setting replica-full-sync-buffer-limit
  [ -n "$value" ] || [ "$major" -lt 8 ] || [ "$is_valkey" = yes ] || echo "replica-full-sync-buffer-limit 4mb"
  # Since 9.1, Valkey makes the copy the base of its append-only file. With two channels, that file then lacks the writes
  # during the full sync, so a restart would load data with a gap.
  setting dual-channel-replication-enabled no
  if [ "$(yes_or_no "$value") ${appendonly:-no}" = "yes yes" ] && [ $((major * 100 + minor)) -ge 901 ]; then
    echo "dual-channel-replication-enabled no"
  fi
  copy_lines
  [ "${aof_ends:-no}" = no ] || echo "appendonly yes"
  line "syslog-ident $(quote "$report")"
}

# first_lines IP PORT: prints the lines that start the server as a replica.
first_lines() {
  echo "replica-serve-stale-data no"
  # Start with priority 0, because Sentinel could otherwise promote this server before it has the group's data. The
  # priority is restored once the server has synced with a master (watch.sh: settle).
  [ -z "$priority" ] || echo "replica-priority 0"
  line "replicaof $1 $2"
}
