# shellcheck shell=sh
# shellcheck disable=SC2154,SC2034 # shared with data.sh, stop-note.sh and server.sh
# Finds out whether the data files are the server's own, or somebody has put them here. The note of the last stop says that.
# A crash leaves none, and then only the file's creation time is a sign (docs/design/data.md, "Data that was put back").

# The time in a header is rounded down to a second, and that of a full sync is from the master's clock.
SAME_MOMENT_MS=2000

# A server that waits for a master saves its data again, which is then its own. So the first start leaves its finding in
# this file. With another suffix, the entrypoint of Redis 8 would not correct the folder's owner.
origin_note() { line "$dir/temp-redis-ha-origin.rdb"; }

has_claims() { [ -n "${REDIS_HA_CLAIM_PATHS:-}" ]; }

# inode_changed PATH: prints its ctime in ms since 1970, or 0.
inode_changed() { echo $(($(stat -Lc %Z "$1" 2>/dev/null || echo 0) * 1000)); }

# was_moved PATH: true if its ctime is well after its last write. `mv` leaves no other trace, but a new owner leaves the same.
was_moved() { [ $(($(inode_changed "$1") - $(stat -Lc %Y "$1") * 1000)) -gt $SAME_MOMENT_MS ]; }

# guess_origin FILE NAME: prints `WORD:PLACED_AT`, with a word of FileOrigin (model/servers/boot-report.ts). A server creates a
# file just before it writes the time into the header, and no tool can set the time of a creation.
guess_origin() {
  examine "$1"
  created=$(created_at "$1") header_at=$((began_s * 1000 + volume_clock_lead))
  if [ $((created - changed)) -gt $SAME_MOMENT_MS ]; then
    word=copied
  elif [ "$began_s" = 0 ] || [ "$created" = 0 ]; then
    word=unknown
  elif [ $((created - header_at)) -gt $SAME_MOMENT_MS ]; then
    word=copied
  elif [ "$1" = "$rdb" ] && [ $((header_at - created)) -gt $((SAME_MOMENT_MS / 2)) ]; then
    word=received
  elif was_moved "$2"; then
    word=unknown
  else
    word=saved
  fi
  # The last change of an append-only file in one piece may be an append.
  [ "$1" != "$dir/$aof" ] || changed=0
  line "$word:$((created > changed ? created : changed))"
}

# origin_of VERDICT FILE NAME: FILE is written only once. NAME is what a person would move back.
origin_of() { if [ -n "$1" ]; then line "$1:$(inode_changed "$dir")"; else guess_origin "$2" "$3"; fi; }

# Sets `rdb_origin` and `aof_origin` to `WORD:PLACED_AT`. Call it after examine_aof.
find_origins() {
  rdb_origin=unknown:0 aof_origin=unknown:0
  has_claims || return 0
  # A file server has its own clock. check_data_folder has just changed the folder.
  volume_clock_lead=$(($(inode_changed "$dir") - $(now) * 1000))
  [ $volume_clock_lead -gt 0 ] || volume_clock_lead=0
  if has_manifest; then aof_name=$aof_dir; else aof_name=$dir/$aof; fi
  [ ! -s "$rdb" ] || rdb_origin=$(origin_of "$rdb_verdict" "$rdb" "$rdb") || exit 1
  [ "$in_aof" != data ] || aof_origin=$(origin_of "$aof_verdict" "$(line "$aof_parts" | head -n 1)" "$aof_name") || exit 1
  # A move to another volume may have given the same files new times.
  if [ "$aof_verdict" = saved ] && ! was_written_in_stop aof "$HA_GRACE_S" && [ "$aof_time" -ge $(((aof_at_stop + 1) * 1000)) ]; then
    aof_time=${aof_at_stop}000
  fi
}

# A backup is older than the file of the other kind that lies beside it. A plain Redis loads it all the same.
prefer_copied_files() {
  case ${rdb_origin%:*}:${aof_origin%:*} in
  copied:copied) ;;
  *:copied) if wants_aof && [ "${aof_origin#*:}" -gt "$rdb_time" ]; then newest=aof; fi ;;
  copied:*) if ! wants_aof && [ "$newest" = aof ] && [ "${rdb_origin#*:}" -gt "$aof_time" ]; then newest=rdb; fi ;;
  esac
}

# is_first_finding_valid ORIGIN: true unless files were put here after the first start without a master.
is_first_finding_valid() {
  case ${1%%:*} in saved | unknown) return 0 ;; esac
  placed_at=${1#*:}
  [ "${placed_at%:*}" -lt "$(inode_changed "$(origin_note)")" ]
}

# Sets `origin_fields` to the fields `origin`, `stopped`, `final` and `content` of the boot report, and `origin` to the word of
# FileOrigin. Both are empty if the server will load no data.
note_origin() {
  origin_fields='' origin=''
  has_claims || return 0
  # The server is about to change the files that the note describes.
  rm -f "$(stop_note)" 2>/dev/null
  case $newest in
  rdb) origin=$rdb_origin:$rdb_time ;;
  aof) origin=$aof_origin:$aof_time ;;
  *) forget_origin && return 0 ;;
  esac
  origin_fields=$origin
  case ${origin%%:*}:$stop_position in
  copied:* | *:) ;;
  *:-) origin_fields="$origin stopped=${stopped_at}000" ;;
  *) origin_fields="$origin stopped=${stopped_at}000 final=$stop_position" ;;
  esac
  origin_fields="$origin_fields content=$(content_of "$newest")"
  if is_first_finding_valid "$origin"; then
    origin_fields=$(grep -sExm 1 '[a-z]+:[0-9]+:[0-9]+( [a-z]+=[0-9a-f:]+)*' "$(origin_note)" || line "$origin_fields")
  fi
  # Only the watcher removes the note, and it needs redis-cli. A full disk must not stop the start.
  [ -z "$HA_CLI" ] || (umask "$mask" && line "$origin_fields" >"$(origin_note)") 2>/dev/null || true
  origin=${origin_fields%%:*} origin_fields=origin=$origin_fields
}

forget_origin() { ! has_claims || rm -f "$(origin_note)" 2>/dev/null || true; }
