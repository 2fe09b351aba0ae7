# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh and server.sh
# Skips the load of data that a full copy would replace (docs/design/data.md, "A deferred load"). The server starts
# empty, and its files stay. If the group loses its master before the copy is complete, the server ends, and the next
# start loads them. The handlers choose no master until then (handlers/decide/rules/deferred-load.ts).

# Smaller files load in less time than that restart would take.
DEFER_FROM_BYTES=10000000
# How long a restarted master waits for its successor, so that it need not load.
SUCCESSOR_WAIT_S=4
# How much longer than down-after a deferred load waits for a master while a replica could still be elected.
ELECTION_WAIT_S=30
# How long the files stay hidden if the server does not answer.
FIRST_ANSWER_WAIT_S=30
# The handlers know this text (RESTARTS_TO_LOAD in handlers/decide/rules/deferred-load.ts).
RESTARTS_TO_LOAD='restarting to load the data files'

shows() { line "$info" | grep -Eqx "$1"; }
read_info() { info=$(cli 1 "$1" "$2" info | tr -d '\r') && shows 'role:.*'; }

is_slow_to_load() {
  setting key-load-delay 0
  [ "$value" = 0 ] || return 0
  if [ "$newest" = rdb ]; then set -- "$rdb"; else set -- "$dir/$aof" "$aof_dir/$aof".*; fi
  [ "$(bytes_of "$@")" -ge $DEFER_FROM_BYTES ]
}

may_defer_load() {
  # A server that fails at its start leaves the files hidden. That must not happen in each turn of a crash loop.
  [ -n "$HA_CLI" ] && [ "$last_start_failed" = no ] && [ "$aof_ends" = no ] || return 1
  [ "$newest" = aof ] || [ "$newest" = rdb ] || return 1
  # Files that were put back are kept, which needs their names.
  [ "$origin" != copied ] || return 1
  # The server moves the append-only file of Redis 6.2 into a folder as it starts.
  [ "$major" -lt 7 ] || [ ! -e "$dir/$aof" ] || return 1
  is_slow_to_load
}

# True if another pod's server is a master, or may be elected. A restarted server has priority 0.
has_successor() {
  {
    for address in $(sentinel_addresses); do cli 1 "$address" "$HA_PORT" info replication & done
    wait
  } | grep -Eq '^(role:master|slave_priority:[1-9])'
}

# True if the master would refuse a partial resync (replication.c: masterTryPartialResynchronization). False in doubt.
needs_full_copy() {
  # A server that loads an append-only file does not learn its replication ID.
  [ "$appendonly" = no ] || return 0
  # shellcheck disable=SC2046 # the ID and the offset
  set -- $(snapshot "$rdb" position)
  [ $# -eq 2 ] && read_info "$master_ip" "$master_port" || return 1
  next_byte=$(($2 + 1))
  case $1 in
  "$(field master_replid)") ;;
  "$(field master_replid2)") [ $next_byte -le "$(field second_repl_offset)" ] || return 0 ;;
  *) return 0 ;;
  esac
  shows repl_backlog_active:0 || [ $next_byte -lt "$(field repl_backlog_first_byte_offset)" ]
}

# True if the server is to start without its data. It has then chosen the master. Call it after choose_data.
should_defer_load() {
  may_defer_load || return 1
  wait_until=$(($(now) + SUCCESSOR_WAIT_S))
  until choose_master; do
    [ "$(now)" -lt $wait_until ] && has_successor || return 1
    nap
  done
  can_copy_master && needs_full_copy
}

# restart_to_load WHY: ends the server without a save, and ends this process.
restart_to_load() {
  log "$RESTARTS_TO_LOAD: $1"
  leave_message "redis-ha: $RESTARTS_TO_LOAD"
  cli 5 "$HA_LOCAL" "$HA_PORT" shutdown nosave >/dev/null
  kill -TERM "$deferring_server" 2>/dev/null
  exit 0
}

# fail_start WHY: like restart_to_load, and the next start loads the files even if there is a master.
fail_start() {
  unhide_files
  : >"$folder/unsettled"
  restart_to_load "$1"
}

# Waits until the server is past the point at which it loads its files.
await_empty_start() {
  wait_until=$(($(now) + FIRST_ANSWER_WAIT_S))
  until read_info "$HA_LOCAL" "$HA_PORT" && shows 'loading:0|master_sync_in_progress:1'; do
    kill -0 "$deferring_server" 2>/dev/null || exit 0
    [ "$(now)" -lt $wait_until ] || fail_start "the server does not answer"
    blink
  done
}

# Keeps the empty server from overwriting its snapshot at SIGTERM. It refuses SAVE and BGREWRITEAOF anyway, as it has
# no link to a master.
forbid_final_save() {
  [ "$may_save" = yes ] || return 0
  if [ "$major" -ge 7 ]; then save_setting=shutdown-on-sigterm no_save=nosave; else save_setting=save no_save=''; fi
  reply=$(cli 5 "$HA_LOCAL" "$HA_PORT" config get $save_setting)
  [ "$(line "$reply" | head -n 1)" = $save_setting ] || return 1
  # An earlier try may have changed the setting without an answer.
  usual_save=${usual_save-$(line "$reply" | sed 1d)}
  [ "$(cli 5 "$HA_LOCAL" "$HA_PORT" config set $save_setting "$no_save")" = OK ] && may_save=no
}

allow_final_save() {
  [ "$may_save" = yes ] || { [ "$(own config set "$save_setting" "$usual_save")" = OK ] && may_save=yes; }
}

# Prints what `info` says of the copy: loading, complete, awaited, or skipped (the server was promoted without it).
copy_stage() {
  if shows '(async_)?loading:1'; then
    echo loading
  elif shows role:master; then
    if shows "master_replid2:($empty_replid|0+)"; then echo skipped; else echo complete; fi
  elif shows 'repl_backlog_active:1|db[0-9]+:.*'; then
    echo complete
  else
    echo awaited
  fi
}

# True if the copy has made no progress, and the group has had no master, for longer than a failover takes.
is_master_lost() {
  received_before=$received received=$(field master_sync_read_bytes)
  if [ "${received:-0}" -gt "${received_before:-0}" ] || is_group_master "$(field master_host)" "$(field master_port)"; then
    master_seen_at=$(now)
    return 1
  fi
  overdue_s=$(($(now) - master_seen_at - ${REDIS_HA_DOWN_AFTER_MS:-5000} / 1000))
  [ $overdue_s -gt $ELECTION_WAIT_S ] || { [ $overdue_s -gt 0 ] && ! has_successor; }
}

# watch_deferred_load PID: runs beside the server until that has its copy.
watch_deferred_load() {
  deferring_server=$1 may_save=yes received='' empty_replid=none
  await_empty_start
  shows repl_backlog_active:1 || empty_replid=$(field master_replid)
  forbid_final_save || shows loading:1 || fail_start "the server refuses CONFIG SET $save_setting"
  unhide_files || fail_start "cannot rename $hidden"
  master_seen_at=$(now)
  while kill -0 "$deferring_server" 2>/dev/null; do
    release_replaced_snapshot
    if read_info "$HA_LOCAL" "$HA_PORT"; then
      case $(copy_stage) in
      complete) if allow_final_save; then rm -f "$(kept_snapshot)" && return 0; fi ;;
      # A server that loads never saves. So the user's setting can be back before the first write.
      loading) allow_final_save ;;
      skipped) restart_to_load "this server was made a master before it had any data" ;;
      awaited)
        forbid_final_save
        if is_master_lost; then restart_to_load "the master was lost before the full sync was complete"; fi
        ;;
      esac
    fi
    sleep 0.5
  done
}
