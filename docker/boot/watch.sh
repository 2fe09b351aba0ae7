# shellcheck shell=sh
# shellcheck disable=SC2154 # server, stale, priority, aof_ends, master_ip, master_port and pending come from elsewhere
# The watcher runs beside a Redis server. While the server waits for a master, the watcher keeps the server from logging
# failed connections. If redis-ha-handlers does not attach the server to a master, the watcher does. It never makes the
# server a master. It also keeps the guard running, applies changed users and certificates, ends a hold that the handlers
# have left, and raises min-replicas-to-write.
#
# watch_server is the main loop. Each round asks the server for its ROLE, and runs the function of that state
# (act_on_role). Then it sleeps (wait_for_next_round).
#
#   state                      ROLE shows        what the watcher does             what usually follows
#   as_unresponsive_server     nothing           waits                             any state
#   as_replica_without_master  the placeholder   attaches, or asks for a failover  as_syncing_replica, or as_master
#   as_disconnected_replica    `connect`, etc.   attaches to another master        as_syncing_replica, or as_master
#   as_syncing_replica         `sync`            waits                             as_connected_replica
#   as_connected_replica       `connected`       settles, and protects the writes  as_disconnected_replica, or as_master
#   as_master                  `master`          settles, and protects the writes  a state of a replica
#
# The watcher itself changes the state only with `attach`. The server, the handlers, Sentinel and the guard do the rest.

# Sets what one round leaves for the next. A name with `_at` or `_since` is a time in seconds since 1970.
begin_watch() {
  # Whether the server was a master or a connected replica when it last answered.
  settled=no
  # Whether the server has the user's replica-priority and replica-serve-stale-data again (settle).
  restored=no
  # The master's offset that this replica must reach before it may be elected (has_caught_up), or empty.
  target_offset=
  # The process ID of the placeholder, while it runs.
  placeholder=
  # The process ID of the guard, if the pod has one.
  guard_pid=
  # The text that `say` logged last, and when.
  said='' said_at=0

  # The `IP PORT` of the master that the sentinels named last (lib.sh: ask).
  named=
  # What the watcher must see for some time before it acts, and since when it sees that (time_observation).
  observation='' observation_since=0
  # When ask_failover last found a failover due.
  failover_asked_at=0

  # Since when the watcher sees that writes are held, or empty.
  held_since=
  # The highest min-replicas-to-write that the watcher has seen or set.
  highest=0
  # How many more rounds may follow after only 2 s, while `highest` is 0.
  quick_rounds=15

  # How many rounds have followed at once, because apply_users got no answer.
  user_retries=0
  # The last values of `named` and `observation`, and the number of rounds without news (wait_for_news).
  news='' quiet_rounds=0
  # What the guard saw last in await_change, and for how many seconds it may wait next.
  digest='' patience=1
  # What the guard saw last in `rest` (rest.sh).
  rest_digest=
}

# Resets what the steps of a round tell wait_for_next_round.
begin_round() {
  # A step that needs another round sets this to the seconds until then. It counts for a settled server.
  rest_s=
  # The seconds between two looks at a settled server otherwise.
  round_s=$HA_ROUND_S
  # If above 0, the seconds until ask_failover can act. It counts for a server that is not settled.
  due_in_s=0
  # Whether protect_writes has nothing left to do.
  is_protected=no
}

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

# Starts the guard, unless it runs. One that has ended leaves its last report in the server, where others rely on it.
keep_guard() {
  [ -n "${REDIS_HA_GUARD_PORT:-}" ] && [ -n "$HA_CLI" ] || return 0
  if [ -n "$guard_pid" ]; then
    if kill -0 "$guard_pid" 2>/dev/null; then return 0; fi
    say "the guard has ended, and starts again"
    rest_digest=
  fi
  # The guard's task `keep-files` needs these variables.
  dir=$dir rdb=$rdb aof_dir=$aof_dir aof=$aof major=$major \
    "$HA_BIN/guard" "$watched_pid" "$HA_POD_IP" "$REDIS_HA_GUARD_PORT" "$HA_BIN/guard-task" &
  guard_pid=$!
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
    rm -f "$HA_HOME/redis/unsettled" "$HA_HOME/redis/awaits-master"
    forget_damage
    separate_snapshot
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

# time_observation TEXT: sets `observed_s` to the number of seconds since TEXT last changed. A caller can reset the timer
# by clearing the variable `observation`.
time_observation() {
  if [ "$observation" != "$1" ]; then
    observation=$1
    observation_since=$(now)
  fi
  observed_s=$(($(now) - observation_since))
}

# Makes this server a replica of the master that a majority of the sentinels names and reaches (docs/design/failover.md). The sentinels
# must have named that master for 3 s, and it must report the role master. This is a fallback: the handlers or Sentinel
# nearly always attach the server sooner.
attach() {
  time_observation "named $named"
  [ "$observed_s" -ge 3 ] && majority || return 0
  # shellcheck disable=SC2086 # address and port
  is_group_master $named && printf '%s\n' "$answers" | is_reached $named || return 0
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
  due_in_s=$(((${REDIS_HA_DOWN_AFTER_MS:-5000} + 999) / 1000 - observed_s))
  [ "$due_in_s" -le 0 ] || return 0
  retry=$((${REDIS_HA_DOWN_AFTER_MS:-5000} / 500 + 1))
  due_in_s=$((failover_asked_at + retry - $(now)))
  [ "$due_in_s" -le 0 ] || return 0
  ask
  this_server_is_named && majority || return 0
  failover_asked_at=$(now) due_in_s=$retry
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
  log "asked the sentinel $sentinel for a failover of $HA_NAME, as this restarted pod was still named its master after $observed_s s: ${reply:-no answer}"
}

# True if end_aof or apply_users must try again.
has_unfinished_step() { [ "$aof_ends" = yes ] || [ "$pending" = yes ] || [ -n "${problem:-}" ]; }

# Waits between two rounds of a server that has no master. A round starts about 40 programs. So after five rounds
# without news, the guard asks the servers instead.
wait_for_news() {
  if [ "$named $observation" != "$news" ]; then
    news="$named $observation"
    quiet_rounds=0
  fi
  quiet_rounds=$((quiet_rounds + 1))
  if [ $quiet_rounds -le 5 ] || has_unfinished_step || [ ! -x "$HA_BIN/guard" ]; then
    digest='' patience=1
    sleep 1
  else
    await_change
  fi
}

# Lets the guard ask the servers over connections that stay open. Returns when a reply or a file changes.
await_change() {
  set -- "$HA_LOCAL $HA_PORT role" ${named:+"$named role"}
  for address in $HA_LOCAL $(sentinel_addresses); do set -- "$@" "$address $HA_SENTINEL_PORT info sentinel"; done
  [ -z "$HA_USERS" ] || set -- "$@" "$HA_USERS/users.acl"
  [ -z "$HA_TLS" ] || set -- "$@" "$HA_TLS/tls.crt" "$HA_TLS/tls.key" "$HA_TLS/ca.crt"
  # The guard does not see a new address in DNS. So a round follows in any case, after a time that grows to a minute.
  seconds=$patience
  patience=$((patience < 8 ? patience * 8 : 60))
  if is_step_due_within "$seconds"; then seconds=$due_in_s; fi
  former_digest=$digest
  digest=$(limited $((seconds + 10)) "$HA_BIN/guard" await "$seconds" "$former_digest" "$HA_BIN/guard-task" "$@")
  # Without a digest the guard has failed, and may have missed a change.
  if [ -z "$digest" ] || has_digest_changed; then quiet_rounds=0; fi
}

# is_step_due_within SECONDS: true if the next round must follow sooner than that. A step that has failed for many rounds
# no longer counts, so it is repeated only once a minute.
is_step_due_within() { [ "$due_in_s" -gt 0 ] && [ "$due_in_s" -lt "$1" ] && [ "$quiet_rounds" -le 12 ]; }

has_digest_changed() { [ -n "$former_digest" ] && [ "$digest" != "$former_digest" ]; }

# True if this round has left nothing to do, so that another one with the same replies and files would do nothing.
is_calm() {
  [ "$settled $restored $is_protected" = "yes yes yes" ] && [ -z "$rest_s" ] || return 1
  if has_unfinished_step; then return 1; fi
  [ "${current_checksum:-}" = "${loaded_checksum:-}" ]
}

wait_for_next_round() {
  if is_calm; then
    quiet_rounds=0
    rest
    return 0
  fi
  rest_digest=
  if [ "$pending" = yes ] && [ "$user_retries" -lt 100 ]; then
    # The server does not answer yet, so apply_users could not set the users of applications. Try again soon, because
    # applications may log in as soon as the server answers.
    user_retries=$((user_retries + 1))
    nap
  elif [ "$settled" = yes ]; then
    quiet_rounds=0
    sleep "${rest_s:-$round_s}"
  else
    wait_for_news
  fi
}

is_server_running() { kill -0 "$watched_pid" 2>/dev/null; }

# watch_server PID: the main loop. It ends with the server, which has that process ID.
watch_server() {
  watched_pid=$1
  begin_watch
  keep_guard
  rm -f "$HA_HOME/redis/stopping"
  [ "$master_ip $master_port" != "$HA_PLACEHOLDER_HOST $HA_PLACEHOLDER_PORT" ] || start_placeholder
  # server.sh waits for this file, for up to 1 s, before it starts the server.
  : >"$HA_HOME/redis/watched"
  if [ -z "$HA_CLI" ]; then
    log "the image has neither redis-cli nor valkey-cli: only redis-ha-handlers watches this server"
    # End only with the server, which would leave this process as a zombie.
    while is_server_running; do sleep 10; done
  fi
  while is_server_running; do
    begin_round
    keep_guard
    apply_users
    end_aof
    act_on_role
    start_tending
    reload_certificate
    wait_for_next_round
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

# Runs the function of the server's state.
act_on_role() {
  # shellcheck disable=SC2046 # nothing, `master`, or `slave HOST PORT STATE`
  set -- $(role_of "$HA_LOCAL" "$HA_PORT")
  if [ $# -eq 0 ]; then
    as_unresponsive_server
    return 0
  fi
  track_copy "${4:-}"
  track_rewrite "${4:-}"
  [ "${3:-}" = "$HA_PLACEHOLDER_PORT" ] || forget_origin
  # A guard does this sooner.
  case $1:${4:-} in master: | *:connected) ;; *) link_masters_files ;; esac
  case "$1 ${2:-} ${3:-} ${4:-}" in
  master*) as_master ;;
  "slave $HA_PLACEHOLDER_HOST $HA_PLACEHOLDER_PORT "*) as_replica_without_master ;;
  *" connected") as_connected_replica "$2" "$3" ;;
  *" sync") as_syncing_replica "$2" "$3" ;;
  *) as_disconnected_replica "$2" "$3" ;;
  esac
}

# The server is not up yet, or too busy to answer. A settled server stays settled, and keeps its target.
as_unresponsive_server() { [ "$settled" = yes ] || target_offset=; }

# The server follows the placeholder. It has started without a master, or it is a master that has stepped down.
as_replica_without_master() {
  # Reset the state: a server that already had a master follows the placeholder again after DEBUG RESTART.
  settled=no restored=no target_offset=
  start_placeholder
  ask
  if this_server_is_named && has_resigned "$HA_LOCAL"; then
    observation=
    say "waiting: this master was cut off, and has stepped down; it takes writes again when most sentinels reach it"
    return 0
  fi
  if this_server_is_named; then
    say "waiting: the sentinels name this restarted pod as the master of $HA_NAME; reads and writes are refused until a failover, or until redis-ha-handlers chooses a master"
    ask_failover
  elif another_server_is_named; then
    say "waiting: the sentinels name ${named% *}:${named#* } as the master of $HA_NAME; this server follows it if its role is master and most sentinels reach it"
    attach
  else
    observation=
    say "waiting: no sentinel names a master for $HA_NAME ($(printf '%s' "$answers" | grep -c .) answered); reads and writes are refused until there is a master"
  fi
}

# as_disconnected_replica HOST PORT: the server has no link to its master at HOST PORT. It connects again by itself, so
# the watcher acts only if the sentinels name a third server.
as_disconnected_replica() {
  settled=no target_offset=
  restore_priority
  ask
  if another_server_is_named && [ "$named" != "$1 $2" ]; then
    say "no link to $1:$2, and the sentinels name ${named% *}:${named#* } as the master of $HA_NAME"
    attach
  else
    observation=
    say "waiting for the link to $1:$2, the master of $HA_NAME"
  fi
}

# Ends the handlers' reasons for a lower priority (handlers/decide/sentinels/priorities.ts) when they are away, or Sentinel
# could promote nobody. The guard reports its own reason before it lowers the priority, so that report is read second.
restore_priority() {
  [ "$restored" = yes ] && [ "$priority" != 0 ] && [ "$(own_setting replica-priority)" = 0 ] || return 0
  case $(own_setting proc-title-template) in *' standing=good') ;; '' | *' standing='*) return 0 ;; esac
  # The handlers' end changes no reply that the guard watches, so the rounds must go on.
  quiet_rounds=0
  handlers_are_away && [ "$(own config set replica-priority "$priority")" = OK ] || return 0
  log "restored replica-priority, because the handlers are away"
}

# as_syncing_replica HOST PORT: the server is in a full sync with its master at HOST PORT.
as_syncing_replica() {
  settled=no target_offset='' observation=''
  say "in a full sync with $1:$2, the master of $HA_NAME"
}

# as_connected_replica HOST PORT: the server receives the writes of its master at HOST PORT.
as_connected_replica() {
  settle "this server follows $1:$2, the master of $HA_NAME" "$1" "$2"
  track_files_as_replica || rest_s=1
  keep_saved_snapshot
  protect_writes slave
}

as_master() {
  round_s=$HA_SHORT_ROUND_S
  settle "this server is the master of $HA_NAME"
  [ -e "$HA_HOME/redis/stopping" ] || track_files_as_master
  keep_saved_snapshot
  protect_writes master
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

# The handlers raise min-replicas-max-lag while the guard is armed (handlers/decide/replication/busy-replicas.ts). That must end
# with the guard's protection, also if they are away.
restore_max_lag() {
  case $(own_setting proc-title-template) in *' guard=armed '*) return 0 ;; esac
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
  if [ -z "$held_since" ]; then
    held_since=$(now)
    observation=
  fi
  # The master keeps its role if the hold ends. If it does not end in this time, Sentinel may elect another master.
  if [ "$1" = master ] && [ $(($(now) - held_since)) -le 20 ]; then answer_sentinels; fi
  handlers_are_away || return 0
  if [ "$1" = master ]; then
    ask
    if another_server_is_named; then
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
# model/settings/settings.ts), so that this master stops if it is cut off. Only the handlers know when it may fall.
raise_min_replicas() {
  min_replicas_may_rise || return 0
  [ "$2" -le "$highest" ] || highest=$2
  # The first replicas usually come within seconds.
  if [ "$highest" -eq 0 ] && [ "$quick_rounds" -gt 0 ]; then
    rest_s=2
    quick_rounds=$((quick_rounds - 1))
  fi
  [ "$1" = master ] || return 0
  half=$(($(good_replicas 1 | wc -l) / 2))
  [ $half -gt "$2" ] || return 0
  # Running handlers may have lowered it, because these replicas are about to end.
  [ $half -gt "$highest" ] || handlers_are_away || return 0
  [ "$(own config set min-replicas-to-write $half)" = OK ] || return 0
  [ $half -le "$highest" ] || highest=$half
  log "raised min-replicas-to-write to $half, because the replicas are online"
}
