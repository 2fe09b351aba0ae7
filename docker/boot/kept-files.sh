# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh and server.sh
# Keeps the data files of a master that was replaced without a switchover, because a full sync would destroy the only copy of
# its last writes (docs/design/data.md, "Kept files"). Use after data.sh, hold.sh and final-save.sh.
#
# A demoted master can have its full sync within a second. So each master keeps hard links to its present files in one folder,
# and that folder is renamed if the server turns out to have been replaced.

# Seven days. KEPT_FILES in model/servers/kept-files.ts has this time and the name of the folder.
KEEP_S=604800
# How often the room on the volume is checked while files are kept.
KEPT_ROUND_S=5

# The entrypoint of Redis 8 corrects the owner of a folder only if all its names end in .rdb. The dot hides them from `*.rdb`.
masters_files() { line "$dir/.redis-ha-master.rdb"; }
kept_files() { line "$dir/.redis-ha-kept.rdb"; }
# This file exists from the start of a server that had ended as the master, until it has a role again.
ENDED_AS_MASTER=$HA_HOME/redis/ended-as-master

# sum_of_sizes FIND_ARGUMENT…: prints the bytes of the files that `find` selects.
sum_of_sizes() { find "$@" -type f -exec stat -c %s {} + 2>/dev/null | awk '{ sum += $1 } END { printf "%.0f", sum }'; }

# has_room_beside FOLDER: true if a full sync and a save fit on the volume, also when FOLDER alone has its files.
has_room_beside() {
  data_bytes=$(printf '%s\n' "$(bytes_of "$rdb")" "$(bytes_of "$dir/$aof" "$aof_dir/$aof".*)" \
    "$(info_value memory used_memory_dataset "$HA_LOCAL" "$HA_PORT")" | grep -Ex '[0-9]{1,15}' | sort -n | tail -n 1)
  # The file of a running save is a part of what must fit.
  running_bytes=$(sum_of_sizes "$dir/" -maxdepth 1 \( -name 'temp-[0-9]*.rdb' -o -name 'temp-rewriteaof-*' \))
  # shellcheck disable=SC2046 # three numbers
  set -- "$(sum_of_sizes "$1" -links +1)" $(stat -fc '%a %b %S' "$dir")
  [ $# -eq 4 ] || return 1
  free_bytes=$(($2 * $4 + running_bytes - $1))
  [ $free_bytes -ge $((2 * ${data_bytes:-0})) ] && [ $free_bytes -ge $(($3 * $4 / 10)) ]
}

# The empty folder still says that this server is the master.
unlink_masters_files() { find "$(masters_files)" -mindepth 1 -maxdepth 1 -exec rm -rf {} + 2>/dev/null; }

# Links the present data files, under the names with which a server would load them.
link_masters_files() {
  links=$(masters_files)
  mkdir -p "$links" 2>/dev/null || return 0
  unlink_masters_files
  { link_data_files && has_room_beside "$links"; } 2>/dev/null || unlink_masters_files
}

link_data_files() {
  [ ! -s "$rdb" ] || { [ ! -L "$rdb" ] && ln "$rdb" "$links/"; } || return 1
  if has_manifest; then
    links_of_aof=$links/${aof_dir##*/}
    # A link would change the manifest's ctime, by which origin.sh recognizes a copy.
    mkdir "$links_of_aof" && cp "$aof_dir/$aof.manifest" "$links_of_aof/" || return 1
  else
    links_of_aof=$links
  fi
  aof_files | while IFS= read -r name; do ln "$name" "$links_of_aof/" || exit 1; done
}

# Call it at a start, before anything changes the data files.
note_end_as_master() {
  rm -f "$ENDED_AS_MASTER"
  [ -d "$(masters_files)" ] || return 0
  : >"$ENDED_AS_MASTER"
  (umask "$mask" && link_masters_files)
}

# track_files_as_master: the links follow each save and each rewrite.
track_files_as_master() {
  rm -f "$ENDED_AS_MASTER"
  case $(lasting_files) in
  none) rm -rf "$(masters_files)" ;;
  ?*) link_masters_files ;;
  esac
}

# track_files_as_replica: for a server that is connected to its master.
track_files_as_replica() {
  [ -d "$(masters_files)" ] || return 0
  # After a switchover the former master continues with a partial resync, which makes its replication ID the second one.
  [ -e "$ENDED_AS_MASTER" ] || case $(info_value replication master_replid2 "$HA_LOCAL" "$HA_PORT") in
  '') return 0 ;;
  *[!0]*) rm -rf "$(masters_files)" && return 0 ;;
  esac
  keep_masters_files
}

keep_masters_files() {
  rm -f "$ENDED_AS_MASTER"
  if rmdir "$(masters_files)" 2>/dev/null; then
    [ "$(bytes_of "$rdb" "$dir/$aof" "$aof_dir/$aof".*)" = 0 ] || note_lack_of_room
    return 0
  fi
  rm -rf "$(kept_files)"
  mv "$(masters_files)" "$(kept_files)" && touch "$(kept_files)" || return 0
  rm -f "$HA_HOME/redis/no-room"
  log "this server was replaced as the master, so its data files are kept in $(kept_files) for seven days at most"
}

note_lack_of_room() {
  now >"$HA_HOME/redis/no-room"
  log "the data files that this server had as the master are not kept, because the volume needs the room for a full sync and a save"
}

# show_kept_files WORD: puts `kept=TIME`, `dropped=TIME` or nothing into the process title, where the handlers read it. The
# guard's report stays at the end.
show_kept_files() {
  title=$(own_setting proc-title-template)
  [ -n "$title" ] || return 1
  wanted_title=$(line "$title" | sed -E -e 's/ (kept|dropped)=[0-9]+//' -e "s/ guard=|\$/${1:+ $1}&/")
  [ "$wanted_title" = "$title" ] || [ "$(own config set proc-title-template "$wanted_title")" = OK ]
}

# tend_kept_files PID: runs beside that server until the kept files are gone, and the handlers can see that.
tend_kept_files() {
  while kill -0 "$1" 2>/dev/null; do
    if ! kept_at=$(stat -c %Y "$(kept_files)" 2>/dev/null); then
      dropped_at=$(cat "$HA_HOME/redis/no-room" 2>/dev/null)
      show_kept_files "${dropped_at:+dropped=$dropped_at}" && rm -f "$HA_HOME/redis/no-room" && return 0
    elif [ $(($(now) - kept_at)) -ge $KEEP_S ]; then
      rm -rf "$(kept_files)" && log "removed $(kept_files) after seven days" && continue
    elif ! has_room_beside "$(kept_files)"; then
      rm -rf "$(kept_files)" && note_lack_of_room && continue
    else
      show_kept_files "kept=$kept_at"
    fi
    sleep $KEPT_ROUND_S
  done
}

# The watcher calls this in each round.
start_tending() {
  [ -d "$(kept_files)" ] || [ -e "$HA_HOME/redis/no-room" ] || return 0
  if [ -n "${tender:-}" ] && kill -0 "$tender" 2>/dev/null; then return 0; fi
  tend_kept_files "$watched_pid" &
  tender=$!
}
