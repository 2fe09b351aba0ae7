# shellcheck shell=sh
# shellcheck disable=SC2154,SC2034 # shared with data.sh and server.sh
# Finds out whether a server has saved the data files in this place, or somebody has copied them here. A backup can have the
# same content as the files of a replica that was behind. But a server creates a file just before it writes the time into
# the header, and no tool can set the time of a file's creation (docs/design/data.md, "Data that was put back").

# The time in a header is rounded down to a second, and that of a full sync is from the master's clock.
SAME_MOMENT_MS=2000
# A server writes the header within this time after it has created the file.
HEADER_WRITTEN_MS=1000
# The longest time that a server needs to write a manifest, or a tool to copy a small file.
SMALL_FILE_MS=5000
# The longest time that a server needs to save a small dataset.
SMALL_SAVE_MS=60000
SLOW_BYTES_PER_MS=1000

# A server that waits for a master saves its data again, which then looks like the group's own. So the first start leaves
# its finding in this file. With another suffix, the entrypoint of Redis 8 would not correct the folder's owner.
origin_note() { line "$dir/temp-redis-ha-origin.rdb"; }

has_claims() { [ -n "${REDIS_HA_CLAIM_PATHS:-}" ]; }

# inode_changed PATH: prints its ctime in ms since 1970, or 0.
inode_changed() { echo $(($(stat -Lc %Z "$1" 2>/dev/null || echo 0) * 1000)); }

# created_at FILE: prints the time in ms since 1970, or 0 if the file system does not store it.
created_at() { "$HA_BIN/guard" created "$1" || echo 0; }

# file_origin FILE: sets `origin` to a word of FileOrigin (model/servers/boot-report.ts), and `placed_at` to when the file
# came here. The file must be one that a server writes only once.
file_origin() {
  examine "$1"
  created=$(created_at "$1")
  placed_at=$((created > changed ? created : changed))
  header_at=$((began_s * 1000 + volume_clock_lead))
  if [ $((created - changed)) -gt $SAME_MOMENT_MS ]; then
    origin=copied
  elif [ "$began_s" = 0 ]; then
    origin=unknown
  elif [ "$created" = 0 ]; then
    longest_save=$((SMALL_SAVE_MS + $(bytes_of "$1") / SLOW_BYTES_PER_MS))
    if [ $((changed - header_at)) -gt $longest_save ]; then origin=copied; else origin=unknown; fi
  elif [ $((created - header_at)) -gt $SAME_MOMENT_MS ]; then
    origin=copied
  elif [ $((header_at - created)) -gt $HEADER_WRITTEN_MS ]; then
    origin=received
  else
    origin=saved
  fi
}

# Like file_origin, for the files of examine_aof. They are the server's own again once it has appended to them.
aof_parts_origin() {
  file_origin "$(line "$aof_parts" | head -n 1)"
  # The last change of a single file may be an append.
  if ! has_manifest; then placed_at=$created; fi
  if [ "$origin" = received ]; then origin=saved; fi
  if has_manifest; then manifest_origin; fi
  [ "$origin" = copied ] || return 0
  last_part=$(line "$aof_parts" | tail -n 1)
  created=$(created_at "$last_part")
  copy_began=$((created > placed_at ? created : placed_at))
  longest_copy=$((SMALL_FILE_MS + $(bytes_of "$last_part") / SLOW_BYTES_PER_MS))
  if [ $((aof_time - copy_began)) -gt $longest_copy ]; then origin=unknown; fi
}

# Notices a copy over existing files, which keep their creation times. A server never changes a manifest, but replaces it.
manifest_origin() {
  manifest=$aof_dir/$aof.manifest
  created=$(created_at "$manifest") touched=$(inode_changed "$manifest") changed=$(file_times "$manifest")
  changed=${changed%:*}
  # A change of all owners, as for fsGroup, touches the data folder too.
  last_known_change=$((folder_changed > changed ? folder_changed : changed))
  if [ "$created" != 0 ] && [ $((changed - created)) -gt $SMALL_FILE_MS ]; then
    origin=copied placed_at=$changed
  elif [ $((touched - last_known_change)) -gt $SAME_MOMENT_MS ] && [ "$touched" -gt "$aof_time" ]; then
    origin=copied placed_at=$touched
  fi
}

# Sets `rdb_origin` and `aof_origin` to `WORD:PLACED_AT`. Call it after examine_aof.
find_origins() {
  rdb_origin=unknown:0 aof_origin=unknown:0
  has_claims || return 0
  # A file server has its own clock. check_data_folder has just changed the folder.
  volume_clock_lead=$(($(inode_changed "$dir") - $(now) * 1000))
  [ $volume_clock_lead -gt 0 ] || volume_clock_lead=0
  [ ! -s "$rdb" ] || rdb_origin=$(file_origin "$rdb" && line "$origin:$placed_at") || exit 1
  [ "$in_aof" != data ] || aof_origin=$(aof_parts_origin && line "$origin:$placed_at") || exit 1
  read_stop_note
  if [ "${rdb_origin%:*}" != copied ] && [ -s "$rdb" ] && went_back rdb "$rdb_at_stop"; then rdb_origin=copied:$folder_changed; fi
  if [ "${aof_origin%:*}" != copied ] && [ "$in_aof" = data ] && went_back aof "$aof_at_stop"; then aof_origin=copied:$folder_changed; fi
}

# A backup is older than the file of the other kind that lies beside it. A plain Redis loads it all the same.
prefer_copied_files() {
  case ${rdb_origin%:*}:${aof_origin%:*} in
  copied:copied) ;;
  *:copied) if wants_aof && [ "${aof_origin#*:}" -gt "$rdb_time" ]; then newest=aof; fi ;;
  copied:*) if ! wants_aof && [ "$newest" = aof ] && [ "${rdb_origin#*:}" -gt "$aof_time" ]; then newest=rdb; fi ;;
  esac
}

# True if the server will load a copied append-only file whose times may be those of the copy, or of an earlier copy. Its
# commands have no time, but its base was last written just after the time in its header, unless a copy has changed that.
has_times_of_copy() (
  [ "$newest ${aof_origin%:*}" = "aof copied" ] || return 1
  base=$(line "$aof_parts" | head -n 1)
  file_origin "$base"
  if [ $((created - header_at)) -gt $SAME_MOMENT_MS ] && [ "$changed" -ge "$created" ]; then return 0; fi
  [ $((changed - header_at)) -gt $((SAME_MOMENT_MS + $(bytes_of "$base") / SLOW_BYTES_PER_MS)) ]
)

# Sets `data_origin` to `WORD:PLACED_AT:WRITTEN_AT` of the data that the server will load. It is empty if there is none.
# Sets `copy_times` to a field of the boot report if has_times_of_copy is true, and `final_field` if the data has the last
# write of a master (stop-note.sh).
note_origin() {
  data_origin='' copy_times='' final_field=''
  has_claims || return 0
  case $newest in
  rdb) data_origin=$rdb_origin:$rdb_time ;;
  aof) data_origin=$aof_origin:$aof_time ;;
  *) forget_origin && return 0 ;;
  esac
  case $data_origin in
  saved:* | unknown:*)
    data_origin=$(grep -sExm 1 '[a-z]+:[0-9]+:[0-9]+' "$(origin_note)" || line "$data_origin")
    copy_times=$(grep -sxm 1 copy-times=yes "$(origin_note)")
    ;;
  *) if has_times_of_copy; then copy_times=copy-times=yes; fi ;;
  esac
  case ${data_origin%%:*}:$stop_position in copied:* | *: | *:-) ;; *) final_field=final=$stop_position ;; esac
  # Only the watcher removes the note, and it needs redis-cli. A full disk must not stop the start.
  [ -z "$HA_CLI" ] || (umask "$mask" && printf '%s\n' "$data_origin" "$copy_times" >"$(origin_note)") 2>/dev/null || true
}

forget_origin() { ! has_claims || rm -f "$(origin_note)" "$(stop_note)" 2>/dev/null || true; }
