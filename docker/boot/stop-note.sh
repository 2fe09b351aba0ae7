# shellcheck shell=sh
# shellcheck disable=SC2154,SC2034 # set by data.sh, and read by origin.sh and server.sh
# The preStop hook leaves a note on the volume. It tells the next start whether the data files are still those that this
# server left, and whether they have the master's last write (docs/design/data.md, "The note of a stop"). Its lines:
#
#   STOPPED_AT RDB_TIME AOF_TIME FINAL       times in seconds, and the result of final_position or `-`
#   rdb IDENTITY POSITION                    the present snapshot, and what the final save will have in its header
#   aof IDENTITY BYTES                       absent if the server may not leave this append-only file

# How many bytes at the end of each file make its identity. A snapshot ends with the checksum of its content.
IDENTITY_BYTES=4096
# How long after its hook a server that takes no more writes can still flush its append-only file.
FLUSH_S=5
EMPTY_BASE_BYTES=256

stop_note() { line "$dir/.redis-ha-stop.rdb"; }

# created_at FILE: prints the time in ms since 1970, or 0 if the file system does not store it.
created_at() { "$HA_BIN/guard" created "$1" || echo 0; }

# Prints when the snapshot or the append-only file was last written; 0 if there is none.
last_written() {
  if [ "$1" = rdb ]; then set -- "$rdb"; else set -- "$dir/$aof" "$aof_dir/$aof".*; fi
  times=$(file_times "$@")
  echo $((${times%:*} / 1000))
}

# The content would not do: a backup of the last SAVE has it too, and undoes the final save when it is moved back.
rdb_identity() { line "$(stat -Lc %i:%h:%s:%Y "$rdb" 2>/dev/null):$(created_at "$rdb")"; }

last_aof_bytes() { bytes_of "$(aof_files | tail -n 1)"; }

# end_of FILE BYTES: prints that number, and what the file has just before that offset.
end_of() {
  skipped=$(($2 > IDENTITY_BYTES ? $2 - IDENTITY_BYTES : 0))
  echo "$2"
  # Unlike `tail`, this seeks.
  dd if="$1" bs=1 skip=$skipped count=$(($2 - skipped)) 2>/dev/null
}

# content_of KIND: prints a checksum that all copies of the snapshot, or of the append-only file, have in common.
content_of() {
  if [ "$1" = aof ]; then aof_identity "$(last_aof_bytes)"; else end_of "$rdb" "$(bytes_of "$rdb")" | sha1sum; fi | cut -c 1-12
}

# aof_identity BYTES: a checksum that stays the same while the last file grows beyond BYTES.
aof_identity() {
  last_part=$(aof_files | tail -n 1)
  aof_files | while IFS= read -r name; do
    if [ "$name" = "$last_part" ]; then bytes=$1; else bytes=$(bytes_of "$name"); fi
    end_of "$name" "$bytes"
  done | sha1sum | cut -c 1-40
}

# Prints `REPLID:OFFSET` if the master takes no more writes, and this server has them all. Use after final-save.sh.
final_position() {
  info=$(own info | tr -d '\r')
  if [ "$(field role)" = master ]; then
    [ "$(own_setting min-replicas-max-lag)" = 0 ] || return 1
  else
    is_told_to_save && [ "$(field master_link_status)" = up ] || return 1
    last_offset=$(info_value replication master_repl_offset "$(field master_host)" "$(field master_port)")
    [ "$(field master_repl_offset)" -ge "$last_offset" ] 2>/dev/null || return 1
  fi
  # A rewrite may be the first one after a full sync, and until that ends there is no append-only file.
  ! is_rewriting && [ "$(field aof_last_write_status)" != err ] || return 1
  line "$(field master_replid):$(field master_repl_offset)"
}

# Prints the `REPLID:OFFSET` that a save would have in its header now (rdb.c: rdbPopulateSaveInfo). The offset is 0 if
# it may have none.
position_of_save() {
  if [ "$(field role):$(field repl_backlog_active)" = master:1 ] || [ "$(field slave_repl_offset)" -gt 1 ] 2>/dev/null; then
    line "$(field master_replid):$(field master_repl_offset)"
  else
    line "$(field master_replid):0"
  fi
}

is_rewriting() { line "$info" | grep -Eqx 'aof_rewrite_(in_progress|scheduled):1'; }

# Prints the line `aof`, unless a rewrite may still replace the files, or the sizes show that somebody has done so.
aof_line() {
  ! is_rewriting || return 0
  least=$(field aof_current_size)
  all_bytes=$(aof_files | while IFS= read -r name; do bytes_of "$name"; done | awk '{ sum += $1 } END { printf "%.0f", sum }')
  [ -n "$least" ] && [ "$all_bytes" -ge "$least" ] || return 0
  # Redis 7.0 does not count the empty base of its first start.
  [ $((all_bytes - EMPTY_BASE_BYTES)) -le "$(info_value persistence aof_current_size "$HA_LOCAL" "$HA_PORT")" ] || return 0
  # The hook of a hardened pod may be unable to read the server's files.
  head -c 1 "$(aof_files | tail -n 1)" >/dev/null 2>&1 || return 0
  bytes=$(last_aof_bytes)
  line "aof $(aof_identity "$bytes") $bytes"
}

# leave_stop_note FINAL: the hook's last step.
leave_stop_note() {
  # A file server has its own clock. The time is read first, so that each later write is at least as new.
  as_server touch "$(stop_note)" || return 1
  info=$(own info | tr -d '\r')
  version=$(field redis_version)
  major=${version%%.*}
  note=$(
    line "$(stat -c %Y "$(stop_note)") $(last_written rdb) $(last_written aof) ${1:--}"
    [ -n "$version" ] || exit 0
    line "rdb $(rdb_identity) $(position_of_save)"
    aof_line
  )
  line "$note" | as_server tee "$(stop_note)" >/dev/null
}

# was_written_in_stop KIND SECONDS: true if that file was last written between the hook's end and SECONDS later.
was_written_in_stop() {
  written=$(last_written "$1")
  [ "$written" -ge "$stopped_at" ] && [ "$written" -le $((stopped_at + $2)) ]
}

# is_final_save POSITION: true if the snapshot continues from there. Without a position, only its time can tell.
is_final_save() {
  saved=$(snapshot "$rdb" position)
  case $saved in
  '' | 'none 0') [ "${1#*:}" = 0 ] && was_written_in_stop rdb "$HA_GRACE_S" ;;
  *) [ "${saved% *}" = "${1%:*}" ] && [ "${saved#* }" -ge "${1#*:}" ] ;;
  esac
}

# is_left_rdb IDENTITY POSITION
is_left_rdb() { [ "$(rdb_identity)" = "$1" ] || is_final_save "$2"; }

# is_left_aof IDENTITY BYTES: a server goes on writing between its hook and SIGTERM.
is_left_aof() {
  [ "$(aof_identity "$2")" = "$1" ] || return 1
  if [ "$stop_position" = - ]; then longest_s=$HA_GRACE_S; else longest_s=$FLUSH_S; fi
  [ "$(last_aof_bytes)" = "$2" ] || was_written_in_stop aof "$longest_s"
}

# verdict_on KIND TIME_AT_STOP: prints `saved` if the stop has left that file, and `copied` if it is another one. A note without
# its identity, as release 0.8.0 wrote it, can only rule a file out by its time.
verdict_on() {
  # shellcheck disable=SC2046 # three more words
  set -- "$@" $(grep -sExm 1 "$1 [0-9a-f:]+ ([0-9a-f]+:)?[0-9]{1,18}" "$(stop_note)")
  if [ $# -eq 5 ]; then
    if "is_left_$1" "$4" "$5"; then echo saved; else echo copied; fi
  elif [ "$2" != 0 ] && [ ! -e "$(origin_note)" ] && [ "$(last_written "$1")" != "$2" ] && ! was_written_in_stop "$1" "$HA_GRACE_S"; then
    echo copied
  fi
}

# Sets `stopped_at`, `aof_at_stop`, `stop_position`, `rdb_verdict` and `aof_verdict`. Without a note they are empty. Call it
# before the start changes a data file.
compare_with_stop_note() {
  # shellcheck disable=SC2046 # four words
  set -- $(grep -sExm 1 '([0-9]{1,12} ){3}(-|[0-9a-f]{40}:[0-9]+)' "$(stop_note)")
  stopped_at=${1:-} aof_at_stop=${3:-} stop_position=${4:-} rdb_verdict='' aof_verdict=''
  [ -n "$stopped_at" ] || return 0
  [ ! -s "$rdb" ] || rdb_verdict=$(verdict_on rdb "$2")
  aof_verdict=$(verdict_on aof "$3")
}
