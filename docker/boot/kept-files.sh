# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh and server.sh
# Keeps the data files of a master that was replaced without a switchover, because a full sync would destroy the only copy of
# its last writes (docs/design/data.md, "Kept files"). Use after data.sh, hold.sh and final-save.sh.
#
# When a master has ended or lost its role, its files get a second name (a hard link) in one folder. That folder is renamed if
# the server turns out to have been replaced. No link lasts, because `kubectl cp` writes a second name as an empty file.

# Seven days. KEPT_FILES in model/servers/kept-files.ts has this time and the name of the folder.
KEEP_S=604800
# How often the room on the volume is checked while files are kept.
KEPT_ROUND_S=5

# The entrypoint of Redis 8 corrects the owner of a folder only if all its names end in .rdb. The dot hides them from `*.rdb`.
masters_files() { line "$dir/.redis-ha-master.rdb"; }
kept_files() { line "$dir/.redis-ha-kept.rdb"; }
# This file exists from the server's promotion until it follows another master. The folder's mark says that to the next pod.
WAS_MASTER=$HA_HOME/redis/was-master
# This file exists from the start of a server that had ended as the master, until it has a role again.
ENDED_AS_MASTER=$HA_HOME/redis/ended-as-master
# This file exists while masters_files is incomplete.
LINKING=$HA_HOME/redis/linking
# Why the files are not kept, as a word for show_kept_files.
NOT_KEPT=$HA_HOME/redis/not-kept

# sum_of_sizes FIND_ARGUMENT…: prints the bytes of the files that `find` selects.
sum_of_sizes() { find "$@" -type f -exec stat -c %s {} + 2>/dev/null | awk '{ sum += $1 } END { printf "%.0f", sum }'; }

# has_room_beside BYTES: true if a full sync and a save fit on the volume, also after a copy of BYTES.
has_room_beside() {
  data_bytes=$(printf '%s\n' "$(bytes_of "$rdb")" "$(bytes_of "$dir/$aof" "$aof_dir/$aof".*)" \
    "$(info_value memory used_memory_dataset "$HA_LOCAL" "$HA_PORT")" | grep -Ex '[0-9]{1,15}' | sort -n | tail -n 1)
  # The file of a running save is a part of what must fit.
  running_bytes=$(sum_of_sizes "$dir/" -maxdepth 1 \( -name 'temp-[0-9]*.rdb' -o -name 'temp-rewriteaof-*' \))
  # shellcheck disable=SC2046 # three numbers
  set -- "$1" $(stat -fc '%a %b %S' "$dir")
  [ $# -eq 4 ] || return 1
  free_bytes=$(($2 * $4 + running_bytes - $1))
  [ $free_bytes -ge $((2 * ${data_bytes:-0})) ] && [ $free_bytes -ge $(($3 * $4 / 10)) ]
}

# Links the present data files, under the names with which a server would load them. An empty folder means that this failed.
link_masters_files() (
  # An entrypoint walks the data folder as root, which may lack the capability to enter a private folder.
  umask 022
  links=$(masters_files)
  [ -e "$WAS_MASTER" ] && mkdir "$links" 2>/dev/null || return 0
  : >"$LINKING"
  if ! problem=$(link_data_files "$links" 2>&1); then
    rm -rf "${links:?}"/*
    log "cannot keep the data files that this server had as the master: $problem"
  fi
  rm -f "$LINKING"
)

# link_data_files FOLDER
link_data_files() {
  [ ! -s "$rdb" ] || link_or_copy "$rdb" "$1" || return 1
  links_of_aof=$1
  if has_manifest; then
    links_of_aof=$1/${aof_dir##*/}
    mkdir "$links_of_aof" && cp -p "$aof_dir/$aof.manifest" "$links_of_aof/" || return 1
  fi
  aof_files | while IFS= read -r name; do link_or_copy "$name" "$links_of_aof" || exit 1; done
}

# link_or_copy FILE FOLDER: some file systems, such as SMB, have no hard links.
link_or_copy() {
  if [ ! -L "$1" ] && ln "$1" "$2/" 2>/dev/null; then return 0; fi
  has_room_beside "$(bytes_of "$1")" || { echo "the volume has no room for a copy" && return 1; }
  cp -pL "$1" "$2/"
}

# Call it at a start, before anything changes the data files.
note_end_as_master() {
  rm -f "$ENDED_AS_MASTER" "$LINKING"
  if [ -d "$(masters_files)" ] || "$HA_BIN/guard" mark "$dir"; then : >"$WAS_MASTER"; fi
  [ -e "$WAS_MASTER" ] || return 0
  : >"$ENDED_AS_MASTER"
  rm -rf "$(masters_files)"
  with_progress "keeping the data files of the former master" 0 link_masters_files
}

# Treats files like those of a former master if somebody has put them here, or if that is unclear and the group has no master.
# Call it after note_origin and choose_master.
keep_files_in_doubt() {
  case $master_port:$origin_fields in
  *:origin=copied*) : >"$ENDED_AS_MASTER" ;;
  *: | *' stopped='*) return 0 ;;
  # Between two pods, any other server can have written to the volume.
  "$HA_PLACEHOLDER_PORT":origin=saved*) [ ! -e "$conf" ] || return 0 ;;
  "$HA_PLACEHOLDER_PORT":*) ;;
  *) return 0 ;;
  esac
  # A mere doubt must not displace the last writes of a former master.
  [ "$origin" = copied ] || [ ! -d "$(kept_files)" ] || return 0
  : >"$WAS_MASTER"
  with_progress "keeping the data files, which may be a backup" 0 link_masters_files
}

track_files_as_master() {
  rm -rf "$ENDED_AS_MASTER" "$(masters_files)"
  case $(lasting_files) in
  none) forget_role ;;
  ?*) true >"$WAS_MASTER" && { "$HA_BIN/guard" mark "$dir" || "$HA_BIN/guard" mark "$dir" yes; } ;;
  esac
}

forget_role() {
  [ -e "$WAS_MASTER" ] || return 0
  as_server "$HA_BIN/guard" mark "$dir" no
  rm -f "$WAS_MASTER" "$ENDED_AS_MASTER"
}

# track_files_as_replica: for a server that is connected to its master. Fails if it must be called again.
track_files_as_replica() {
  [ -e "$WAS_MASTER" ] || return 0
  [ ! -e "$LINKING" ] || return 1
  # After a switchover the former master continues with a partial resync, which makes its replication ID the second one.
  [ -e "$ENDED_AS_MASTER" ] || case $(info_value replication master_replid2 "$HA_LOCAL" "$HA_PORT") in
  '') return 1 ;;
  *[!0]*) forget_role && as_server rm -rf "$(masters_files)" && return 0 ;;
  esac
  forget_role
  [ -d "$(masters_files)" ] || return 0
  if as_server rmdir "$(masters_files)" 2>/dev/null; then
    all_bytes=$(bytes_of "$rdb" "$dir/$aof" "$aof_dir/$aof".*)
    [ "$all_bytes" != 0 ] || return 0
    if has_room_beside "$all_bytes"; then line "failed=$(now)" >"$NOT_KEPT"; else note_lack_of_room; fi
    return 0
  fi
  as_server rm -rf "$(kept_files)"
  as_server mv "$(masters_files)" "$(kept_files)" && as_server touch "$(kept_files)" || return 0
  rm -f "$NOT_KEPT"
  log "the former data files may have keys that the master lacks, so they are kept in $(kept_files) for seven days at most"
}

note_lack_of_room() {
  line "dropped=$(now)" >"$NOT_KEPT"
  log "the data files that this server had as the master are not kept, because the volume needs the room for a full sync and a save"
}

# show_kept_files WORD: puts `kept=TIME`, `dropped=TIME`, `failed=TIME` or nothing into the process title, where the handlers
# read it. The guard's report stays at the end. True only if the title had it already, because the guard can overwrite a change.
show_kept_files() {
  title=$(own_setting proc-title-template)
  [ -n "$title" ] || return 1
  wanted_title=$(line "$title" | sed -E -e 's/ (kept|dropped|failed)=[0-9]+//' -e "s/ guard=|\$/${1:+ $1}&/")
  [ "$wanted_title" != "$title" ] || return 0
  own config set proc-title-template "$wanted_title" >/dev/null
  return 1
}

# True if the server answers, and is not about to replace its data files.
are_files_steady() {
  own info | awk '
    /^loading:0/ { answers = 1 }
    /^(master_sync_in_progress|aof_rewrite_in_progress|aof_rewrite_scheduled):1/ { changes = 1 }
    END { exit changes || !answers }'
}

# tend_folder FOLDER: replaces its links by copies. Empties the folder and fails if the volume needs the room.
tend_folder() {
  [ -n "$(ls "$1" 2>/dev/null)" ] && [ ! -e "$LINKING" ] || return 0
  has_room_beside "$(sum_of_sizes "$1" -links +1)" || { rm -rf "${1:?}"/* && return 1; }
  are_files_steady || return 0
  # The folder may be renamed meanwhile.
  (
    cd "$1" || exit 0
    find . -type f -links +1 | while IFS= read -r name; do cp -p "$name" temp-copy && mv -f temp-copy "$name"; done
    rm -f temp-copy
  )
}

# tend_kept_files PID: runs beside that server until both folders are gone, and the handlers can see that.
tend_kept_files() {
  while kill -0 "$1" 2>/dev/null; do
    if ! kept_at=$(stat -c %Y "$(kept_files)" 2>/dev/null); then
      # The watcher may have renamed the first folder just now.
      [ -d "$(masters_files)" ] || [ -d "$(kept_files)" ] ||
        { show_kept_files "$(cat "$NOT_KEPT" 2>/dev/null)" && rm -f "$NOT_KEPT" && return 0; }
    elif [ $(($(now) - kept_at)) -ge $KEEP_S ]; then
      rm -rf "$(kept_files)" && log "removed $(kept_files) after seven days" && continue
    elif ! tend_folder "$(kept_files)"; then
      rm -rf "$(kept_files)" && note_lack_of_room && continue
    else
      show_kept_files "kept=$kept_at"
    fi
    sleep $KEPT_ROUND_S
    tend_folder "$(masters_files)"
  done
}

# The watcher calls this in each round.
start_tending() {
  [ -d "$(kept_files)" ] || [ -d "$(masters_files)" ] || [ -e "$NOT_KEPT" ] || return 0
  if [ -n "${tender:-}" ] && kill -0 "$tender" 2>/dev/null; then return 0; fi
  tend_kept_files "$watched_pid" &
  tender=$!
}
