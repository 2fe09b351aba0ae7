# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh, damaged.sh and server.sh
# Repairs damaged data files when no master has a better copy. Zeros at the end of the append-only file are no data, and
# are cut off at once. Any other repair loses writes, so a person must ask for it (docs/recovery.md).

# The kubelet forgets a container's crashes after it has run for ten minutes. So after this wait the next start follows
# within seconds, not after the five minutes of CrashLoopBackOff.
AWAIT_REPAIR_S=660

# After a power cut, a file system can have the new length of a file without its content. The result is a truncated
# file, so the user's aof-load-truncated decides. The server itself drops a half command before the zeros.
cut_zero_tail() {
  setting aof-load-truncated yes
  [ "$(yes_or_no "$value")" = yes ] || return 0
  last=$(aof_files | while IFS= read -r name; do [ ! -s "$name" ] || line "$name"; done | tail -n 1)
  case $last in '' | *.base.rdb) return 0 ;; esac
  if ! { with_progress "looking for zeros at the end of $last" 0 "$HA_BIN/guard" cut-zeros "$last" >"$folder/zeros" && read -r zeros <"$folder/zeros"; }; then
    log "error: cannot look for zeros at the end of $last as user $(id -u), so the file stays as it is"
  elif [ "$zeros" != 0 ]; then
    log "cut $zeros zero bytes off the end of $last: it counts as truncated, and aof-load-truncated is yes"
  fi
}

# Prints the append-only files that follow `bad_file`.
files_after_damage() {
  is_after=no
  while IFS= read -r part; do
    [ $is_after = no ] || line "$part"
    [ "$part" != "$bad_file" ] || is_after=yes
  done <<END
$aof_parts
END
}

# search NAME TOOL FILE ARGUMENT: sets `found` to the number or the word `none` that a tool of the guard prints. False if
# the tool fails. The result is kept as long as the verdict on the append-only file.
search() {
  result=$folder/check-aof.$1
  if [ ! -s "$result" ]; then
    with_progress "searching $3" "$(bytes_of "$3")" "$HA_BIN/guard" "$2" "$3" "$4" >"$result.new" && mv -f "$result.new" "$result" || return 1
  fi
  read -r found <"$result"
  case $found in
  none) ;;
  '' | *[!0-9]*)
    rm -f "$result"
    return 1
    ;;
  esac
}

# Sets `bad_file` to the first part of the append-only file that is missing or has a bad command, and `good_bytes` to the
# length of its readable beginning. `bad_file` is empty if a cut cannot help. False if a tool fails.
find_bad_command() {
  bad_file='' good_bytes=0 number=0
  [ "$newest" != rdb ] && ! server_said "$BAD_SNAPSHOT" || return 0
  while IFS= read -r part; do
    number=$((number + 1))
    if [ ! -e "$part" ]; then
      found=0
    elif [ "$newest" = aof ] && [ "${part%.base.rdb}" = "$part" ]; then
      search "damage-$number" find-damage "$part" "$findings" || return 1
    else
      found=none
    fi
    [ "$found" != none ] || continue
    # Something must remain.
    [ "$found" -eq 0 ] && [ $number -eq 1 ] || bad_file=$part good_bytes=$found
    return 0
  done <<END
$aof_parts
END
}

# Sets `cut_bytes` and `cut_commands` for a cut at `good_bytes`. False if a tool fails.
measure_cut() {
  cut_bytes=0 cut_commands=0 offset=$good_bytes number=0
  while IFS= read -r part; do
    number=$((number + 1))
    if [ -s "$part" ]; then
      part_bytes=$(bytes_of "$part") && search "commands-$number" count-commands "$part" "$offset" || return 1
      cut_bytes=$((cut_bytes + part_bytes - offset)) cut_commands=$((cut_commands + found))
    fi
    offset=0
  done <<END
$bad_file
$(files_after_damage)
END
}

# Plans the repair of damaged files. Sets `repair` to one of these words, `request` to the value of the
# annotation that allows this repair and no other, and `damage` to the message that handlers/decide/recovery/damage.ts reads.
#   cut: the append-only file ends before its damage
#   rdb, aof: the older file of this kind replaces the damaged one
#   empty: nothing can be loaded
# False if a tool fails: a plan from half the facts could give up data that another repair keeps.
plan_repair() {
  set --
  while IFS= read -r name; do set -- "$@" "$name"; done <<END
$aof_parts
END
  all_bytes=$(bytes_of "$rdb" "$dir/$aof" "$aof_dir/$aof".*) && aof_bytes=$(bytes_of "$@") && find_bad_command || return 1
  if [ -n "$bad_file" ]; then
    measure_cut || return 1
    repair='cut' kept_bytes=$((aof_bytes - cut_bytes)) kept_time=$aof_time
    what="about $cut_commands commands at the end of the append-only file"
  else
    verdict=damaged
    if [ "$newest $in_aof" = "rdb data" ]; then
      check_files aof
      repair=aof kept_bytes=$aof_bytes kept_time=$aof_time what="the snapshot; an older append-only file remains"
    elif [ "$newest" != rdb ] && [ -s "$rdb" ]; then
      check_files rdb-alone
      kept_bytes=$(bytes_of "$rdb") || return 1
      repair=rdb kept_time=$rdb_time what="the append-only file; a snapshot remains"
    fi
    [ "$verdict" != unknown ] || return 1
    [ "$verdict" = intact ] || repair=empty kept_bytes=0 what="all data"
    cut_bytes=$((all_bytes - kept_bytes))
  fi
  request=keep-$kept_bytes-cut-$cut_bytes
  damage="refused: the data files are damaged. A repair keeps $kept_bytes bytes and cuts off $cut_bytes bytes ($what)"
  [ "$repair" = empty ] || damage="$damage. Last write: $(date -u -d "@$((kept_time / 1000))" +%Y-%m-%dT%H:%M:%SZ)"
}

is_repair_requested() { [ "$(cat "$HA_POD_INFO/repair" 2>/dev/null)" = "$request" ]; }

# Carries out the plan. Every byte that leaves the data files stays in the folder `aside`.
repair_files() {
  aside=$dir/damaged-$(now)
  : >"$folder/repaired"
  case $repair in
  cut) cut_aof || die "refused: cannot keep a copy of $bad_file in $aside as user $(id -u): is the disk full?" ;;
  rdb) move_aside "$dir/$aof" "$aof_dir" ;;
  aof) move_aside "$rdb" ;;
  empty) move_aside "$rdb" "$dir/$aof" "$aof_dir" ;;
  esac
  log "repaired the data files on request: cut off $((cut_bytes)) bytes ($what). The damaged files are in $aside. Delete that folder when you no longer need it"
}

cut_aof() {
  mkdir -p "$aside" || return 1
  # The later files go first. If this is interrupted, the damage still keeps the server from loading data with a gap.
  files_after_damage | while IFS= read -r name; do
    { [ ! -e "$name" ] || mv "$name" "$aside"; } && (umask "$mask" && : >"$name") || exit 1
  done || return 1
  if [ -e "$bad_file" ]; then
    with_progress "copying $bad_file to $aside" "$(bytes_of "$bad_file")" "$HA_BIN/guard" cut "$bad_file" "$good_bytes" "$aside/${bad_file##*/}"
  else
    (umask "$mask" && : >"$bad_file")
  fi
}

# Waits until a person asks for the repair, or the group has a master.
await_repair() {
  log "$damage. Waiting for a master to sync from, or for this pod's annotation redis-ha.io/repair=$request. 'redis-ha status' names the pod with the best data"
  # A TCP probe may end the wait. The pod's status must then still show the damage.
  trap ': >"$folder/damage-reported"; die "$damage"' TERM
  : >"$folder/awaits-repair"
  deadline=$(($(now) + AWAIT_REPAIR_S))
  until is_repair_requested || another_is_master || [ "$(now)" -ge $deadline ]; do sleep 2; done
  rm -f "$folder/awaits-repair"
  trap - TERM
}

# Reports the damage through the pod's status, which shows a message only after the container has failed. After a wait
# the server gets another try, because the fault may have been the disk's.
report_damage() {
  : >"$folder/damage-reported"
  [ "$was_reported" = yes ] || die "$damage"
  log "error: ${damage#refused: }"
  leave_message "redis-ha: $damage"
}

# Called once the server has data that the group uses.
forget_damage() {
  [ ! -e "$folder/damage-reported" ] || leave_message ''
  rm -f "$folder/damage-reported" "$folder/repaired"
}
