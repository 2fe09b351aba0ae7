# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh and server.sh
# Handles damaged or too new files. A server exits if it cannot load its files. Its container then ends, so a user cannot
# repair the files with `kubectl exec`. If the group has a master, this script moves the files aside, and the server
# copies the master's data. Otherwise it offers a repair (repair.sh). No file is deleted.

# With `appendonly yes` a plain server never reads its snapshot. So a damaged one must not replace the append-only file,
# even if it is newer. The snapshot is checked beforehand only if the replacement is final. Call it after
# find_newest_data.
skip_damaged_snapshot() {
  [ "$newest $in_aof" = "rdb data" ] && wants_aof || return 0
  if can_undo_snapshot_to_aof; then
    recall_verdict rdb || return 0
  else
    check_files rdb
    [ "$verdict" != unknown ] || die "refused: cannot check the snapshot $rdb, which would replace the append-only file. No file was changed"
  fi
  [ "$verdict" = damaged ] && ! server_said "$BAD_MANIFEST" || return 0
  : >"$folder/snapshot-skipped"
  log "error: the snapshot $rdb is damaged: using the append-only file, which is older"
  # shellcheck disable=SC2034 # for boot_report
  newest=aof known_to_have_keys=no
}

# Checks the files that the server has failed to load. Sets `fault` to their verdict (check.sh).
check_newest_data() {
  fault=intact
  find_newest_data
  [ "$newest" != none ] || return 0
  if [ "$newest" = aof ] || { [ "$newest" = damaged ] && wants_aof; }; then check_files aof; else check_files rdb; fi
  fault=$verdict
  [ "$fault" = damaged ] || return 0
  # The temporary server may have moved the file of Redis 6.2 into the folder of later versions.
  examine_aof
  if server_said "$BAD_MANIFEST"; then
    newest=damaged
  elif [ "$newest $in_aof" = "rdb data" ] && wants_aof; then
    # The server has yet to try the append-only file (skip_damaged_snapshot), unless this is its second failure.
    fault=intact
    [ -e "$folder/snapshot-skipped" ] || return 0
    newest=aof
    check_files aof
    fault=$verdict
  fi
}

# True if a majority of the sentinels names another pod as the master, and that pod reports the role master.
# Sets master_ip and master_port.
another_is_master() {
  # shellcheck disable=SC2046 # five words
  set -- $(ask_sentinels | best_answer)
  [ $# -eq 5 ] && [ $(($4 * 2)) -gt "$5" ] && [ "$1" != "$HA_POD_IP" ] && [ "$(role_of "$1" "$2")" = master ] &&
    master_ip=$1 master_port=$2
}

# True if the master's release is not newer than this server's, so that a copy can be loaded. Valkey reports its own
# version after that of Redis.
can_copy_master() {
  cli 2 "$master_ip" "$master_port" info server | awk -F '[:.]' -v own=$((major * 100 + minor)) '
    /^(redis|valkey)_version:/ { release = $2 * 100 + $3 }
    END { exit !(release > 0 && release <= own) }'
}

# move_aside FILE…: moves those of the files that exist into the folder `aside`.
move_aside() {
  for name in "$@"; do
    [ ! -e "$name" ] || { mkdir -p "$aside" && mv "$name" "$aside"; } || die "refused: cannot move the $fault $name to $aside"
  done
}

# Moves all data files aside, so that the server copies the master's data.
give_way_to_master() {
  aside=$dir/$fault-$(now)
  move_aside "$rdb" "$dir/$aof" "$aof_dir"
  [ "$fault" = damaged ] || fault="from a newer server version"
  log "error: the data files are $fault, and were moved to $aside. This server gets the master's data by a full sync. Delete that folder afterwards"
}

# Deals with data files that the server cannot load. A check takes as long as a load, so it happens only if the previous
# load did not end. Each start creates the marker file `unsettled`, and note_end_of_load removes it.
handle_damaged_files() {
  was_reported=no
  [ ! -e "$folder/damage-reported" ] || was_reported=yes
  rm -f "$folder/damage-reported"
  undo_snapshot_to_aof
  cut_zero_tail
  [ -e "$folder/unsettled" ] || return 0
  # If the check is killed, as for lack of memory, the server gets the next try.
  rm -f "$folder/unsettled"
  check_newest_data
  : >"$folder/unsettled"
  case $fault in
  newer) if another_is_master && can_copy_master; then give_way_to_master; fi ;;
  damaged) if another_is_master; then give_way_to_master; else offer_repair; fi ;;
  esac
}

offer_repair() {
  if ! plan_repair; then
    log "error: cannot find out what a repair would cut off, so none is offered. The next start tries again"
    return 0
  fi
  [ "$was_reported" = no ] || await_repair
  if another_is_master; then
    give_way_to_master
  elif is_repair_requested; then
    repair_files
  else
    report_damage
  fi
}

# note_end_of_load PID: runs beside the server until that has loaded its files. A later crash then causes no check.
note_end_of_load() {
  tries=0
  until [ "$(info_value persistence loading "$HA_LOCAL" "$HA_PORT")" = 0 ]; do
    [ -n "$HA_CLI" ] && [ -e "$folder/unsettled" ] && kill -0 "$1" 2>/dev/null || return 0
    tries=$((tries + 1))
    if [ $tries -lt 5 ]; then sleep 0.2; else sleep 1; fi
  done
  rm -f "$folder/unsettled" "$folder/snapshot-skipped" "$(former_manifest)" 2>/dev/null
}
