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
