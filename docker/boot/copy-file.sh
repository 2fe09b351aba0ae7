# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh, server.sh and watch.sh
# Keeps the file of a full copy from staying on the disk of a server that never saves. A replica stores the master's
# data as its snapshot. Nothing would ever replace that file, so a restart would bring back keys that were deleted since.

# The second name (a hard link) of the copy that the server receives or loads.
copy_link() { line "$dir/temp-redis-ha-copy.rdb"; }

# Removes the snapshot if it is a copy that the server was loading when it ended. The server itself removes a copy only
# after it has loaded it.
remove_interrupted_copy() {
  link=$(copy_link)
  [ -e "$link" ] || return 0
  # shellcheck disable=SC3013 # dash and busybox have -ef
  if [ "$link" -ef "$rdb" ] && saves_nothing; then
    rm -f "$rdb" && log "removed $rdb, which an interrupted full sync had left: this server never saves"
  fi
  rm -f "$link"
}

# Sets `drops_copies` to yes if the server is to remove the file of each copy. Call it after choose_data.
choose_copy_handling() {
  drops_copies=no
  saves_nothing || return 0
  setting rdb-del-sync-files
  if [ -n "$value" ]; then
    drops_copies=$(yes_or_no "$value")
  elif [ "$newest" = none ]; then
    drops_copies=yes
  else
    # Somebody has saved by hand, or has put the file there. A copy overwrites it, so the copy must stay in its place.
    log "this server never saves, but $dir has a data file. It is loaded at each start, and each full sync replaces it. To keep no data on disk, delete the file and restart the pod"
  fi
}

# Prints the configuration lines that leave no file of a copy behind.
copy_lines() {
  [ "$drops_copies" = yes ] || return 0
  echo "rdb-del-sync-files yes"
  # The default since Redis 7. Otherwise the master writes a snapshot for each copy, which a crash would leave.
  setting repl-diskless-sync
  [ -n "$value" ] || [ "$major" -ge 7 ] || echo "repl-diskless-sync yes"
}

# Prints how many times a client has asked the server to save, or nothing without an answer.
saves_by_hand() {
  own info commandstats | awk -F '[=,]' '/^# / { answers = 1 } /^cmdstat_(bg)?save:/ { sum += $2 } END { if (answers) print sum + 0 }'
}

# keep_saved_snapshot: once a client has saved, a full sync no longer leaves the folder empty. That is the rule of
# choose_copy_handling for a file that is there at the start. Call it for a master, or for a connected replica.
keep_saved_snapshot() {
  [ "$drops_copies" = yes ] || return 0
  setting rdb-del-sync-files
  [ -z "$value" ] || return 0
  saves=$(saves_by_hand) master_link=$(own client list type master | cut -d ' ' -f 1)
  [ -n "$saves" ] || return 0
  is_there=no
  if [ "$(info_value persistence rdb_bgsave_in_progress "$HA_LOCAL" "$HA_PORT")" = 1 ] || [ -e "$rdb" ]; then is_there=yes; fi
  # If the file is gone already, the user has taken it away, unless the server has got a new link to a master since the last round.
  if [ "$saves" -le "${known_saves:-0}" ] || { [ $is_there = no ] && [ "${master_link:-${known_link:-}}" = "${known_link:-}" ]; }; then
    known_saves=$saves known_link=$master_link
    return 0
  fi
  [ "$(own config set rdb-del-sync-files no)" = OK ] || return 0
  drops_copies=no
  rm -f "$(copy_link)"
  [ $is_there = yes ] || own bgsave >/dev/null
  log "a client has saved $rdb. It is loaded at each start, and each full sync renews it. To keep no data on disk, delete the file and restart the pod"
}

# track_copy STATE: gives the file of a running copy its second name, which proves at the next start that nobody has
# saved this file. STATE is the state of the replica's link, and is empty for a master.
track_copy() {
  [ "$drops_copies" = yes ] || return 0
  if [ "$1" != sync ]; then
    [ "${tracks_copy:-no}" = no ] || rm -f "$(copy_link)"
    tracks_copy=no
    return 0
  fi
  tracks_copy=yes
  # The server receives the copy as temp-TIME.PID.rdb, and renames it before it loads it.
  for received in "$dir"/temp-*."$watched_pid".rdb; do
    if ln -f "$received" "$(copy_link)" 2>/dev/null; then return 0; fi
  done
  [ "$(info_value persistence loading "$HA_LOCAL" "$HA_PORT")" != 1 ] || ln -f "$rdb" "$(copy_link)" 2>/dev/null
}
