# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh and server.sh
# Keeps the writes that follow a full copy. Until its next rewrite ends, the server puts them into a temporary file, which
# it never loads. That file continues the copy's snapshot only if the rewrite began right after the load. Otherwise
# writes are missing between the two, and the files do not show that. So the watcher gives both files a second name (a
# hard link) while it knows that they fit, and only then does the next start join them.

# Sets the paths of the server's file and of the links.
rewrite_files() {
  later_writes=$aof_dir/temp-$aof.incr
  snapshot_link=$aof_dir/temp-redis-ha-snapshot writes_link=$aof_dir/temp-redis-ha-writes
  proven_writes=$aof_dir/temp-redis-ha-proven-writes
}

# Puts the later writes out of the reach of remove_temporary_files, as proven if the links say that they fit. A link no
# longer matches after a save, or after a second rewrite.
rescue_writes_after_copy() {
  rewrite_files
  # shellcheck disable=SC3013 # dash and busybox have -ef
  if [ "$snapshot_link" -ef "$rdb" ] && [ "$writes_link" -ef "$later_writes" ]; then
    mv -f "$writes_link" "$proven_writes" || cannot_make_aof
  elif [ ! -e "$proven_writes" ] && head -c 1 "$later_writes" 2>/dev/null | grep -q '[*#]'; then
    # No other file may have these writes. The name is always the same, so that such files cannot fill the disk.
    unloaded=$aof_dir/unloaded-writes.aof
    ln -f "$later_writes" "$unloaded" 2>/dev/null || mv -f "$later_writes" "$unloaded"
    log "the server ended before its append-only file was complete. Its last writes may not continue the snapshot, so they are not loaded. They are in $unloaded: delete that file when the group has a master"
  fi
}

# Joins the snapshot and the proven writes. It needs a little room, so call it after remove_temporary_files.
keep_writes_after_copy() {
  rewrite_files
  # shellcheck disable=SC3013 # dash and busybox have -ef
  if [ "$snapshot_link" -ef "$rdb" ] && [ -e "$proven_writes" ]; then
    log "the server ended before its first rewrite after a full sync: the append-only file is now the snapshot $rdb and the later writes"
    find_newest_data
    snapshot_to_aof "$proven_writes"
  fi
  rm -f "$proven_writes" 2>/dev/null
  forget_copy 2>/dev/null
}

# track_rewrite STATE: a step of the watcher. STATE is the state of the replica's link, and is empty for a master.
# `copy_forks` is the server's number of forks while it loaded a copy, and is empty if there is nothing to prove.
track_rewrite() {
  [ "$major" -ge 7 ] && { [ -n "${copy_forks:-}" ] || { [ "$1" = sync ] && [ -d "$aof_dir" ]; }; } || return 0
  # shellcheck disable=SC2034 # the next round of watch.sh follows in a second
  quiet_rounds=0 rest_s=1
  rewrite_files
  [ -z "${copy_forks:-}" ] || [ -e "$writes_link" ] || ln -f "$later_writes" "$writes_link.new" 2>/dev/null
  # One reply, so that its fields describe the same moment. It comes after the link, so that it vouches for that file.
  progress=$(cli 1 "$HA_LOCAL" "$HA_PORT" info persistence stats replication | tr -d '\r')
  forks=$(line "$progress" | sed -n 's/^total_forks://p')
  if [ -z "$forks" ]; then
    rm -f "$writes_link.new"
  elif reports loading:1 && reports master_sync_in_progress:1; then
    note_loading_copy
  elif [ -n "${copy_forks:-}" ] && [ "$forks" = $((copy_forks + 1)) ] && reports aof_rewrite_in_progress:1; then
    [ ! -e "$writes_link.new" ] || mv -f "$writes_link.new" "$writes_link"
  else
    forget_copy
  fi
}

reports() { line "$progress" | grep -qx "$1"; }

forget_copy() {
  copy_forks=
  rm -f "$writes_link" "$writes_link.new" "$snapshot_link"
}

note_loading_copy() {
  # shellcheck disable=SC3013 # dash and busybox have -ef
  if [ "$forks" = "${copy_forks:-}" ] && [ "$snapshot_link" -ef "$rdb" ]; then
    rm -f "$writes_link.new"
    return 0
  fi
  forget_copy
  # Another child process would delay the rewrite.
  reports rdb_bgsave_in_progress:0 && reports module_fork_in_progress:0 || return 0
  # A diskless load leaves an old snapshot. With its second channel, Valkey applies writes before the rewrite begins.
  cli 1 "$HA_LOCAL" "$HA_PORT" config get appendonly repl-diskless-load dual-channel-replication-enabled | awk '
    { value[name] = $0; name = $0 }
    END { exit !(value["appendonly"] == "yes" && value["repl-diskless-load"] == "disabled" && value["dual-channel-replication-enabled"] != "yes") }' || return 0
  # A save could replace the snapshot as soon as the load has ended.
  if link_snapshot "$snapshot_link" && [ "$(info_value persistence loading "$HA_LOCAL" "$HA_PORT")" = 1 ]; then
    copy_forks=$forks
  else
    forget_copy
  fi
}
