# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh and server.sh
# Lets a server start without loading its data files (deferred-load.sh). No setting does that, so the files have other
# names from just before the start until the server's first answer. The manifest is never changed: the server itself
# deletes the old append-only files when it has complete new ones.

HIDDEN_PREFIX=redis-ha-deferred-

# A second name (a hard link) of the snapshot. It outlasts a SHUTDOWN that saves the empty server.
kept_snapshot() { line "$dir/temp-redis-ha-kept.rdb"; }

hide_file() {
  hidden=${1%/*}/$HIDDEN_PREFIX${1##*/}
  [ ! -L "$1" ] && [ ! -e "$hidden" ] && mv "$1" "$hidden"
}

# Hides the files that the server would load. If that fails, as on a full disk, the caller must call unhide_files.
hide_files() {
  [ ! -s "$rdb" ] || link_snapshot "$(kept_snapshot)" || return 1
  if [ "$appendonly" = no ]; then
    hide_file "$rdb"
    return
  fi
  # Only this pod has the empty file. Any other server refuses to start on these links, instead of starting empty.
  true >"$folder/empty.aof" || return 1
  line "$aof_parts" | while IFS= read -r name; do
    [ -z "$name" ] || { hide_file "$name" && ln -s "$folder/empty.aof" "$name"; } || exit 1
  done
}

# True if the file is missing, is a link of hide_files, or is a snapshot without data.
is_vacant() {
  [ -L "$1" ] || [ ! -e "$1" ] || { held=$(snapshot "$1") && [ "${held#* }" = nothing ]; }
}

# Gives the hidden files their names back. It never overwrites data.
unhide_files() {
  for hidden in "$dir/$HIDDEN_PREFIX"* "$aof_dir/$HIDDEN_PREFIX"*; do
    [ -f "$hidden" ] || continue
    name=${hidden%/*}/${hidden##*/"$HIDDEN_PREFIX"}
    if is_vacant "$name"; then
      mv -f "$hidden" "$name" || return 1
      sync "${name%/*}"
    else
      log "$hidden is not loaded, because $name was written later. Delete it if you do not need its data"
    fi
  done
}

# Undoes what a server has left that ended before it had its copy. Call it before anything reads the data files.
restore_deferred_files() {
  unhide_files || die "refused: cannot rename $hidden to $name as user $(id -u)"
  kept=$(kept_snapshot)
  [ -e "$kept" ] || return 0
  if [ -e "$rdb" ] && is_vacant "$rdb"; then
    mv -f "$kept" "$rdb" || die "refused: cannot rename $kept to $rdb as user $(id -u)"
  fi
  rm -f "$kept"
}

# Frees the room of the old snapshot once a copy has replaced it.
release_replaced_snapshot() {
  kept=$(kept_snapshot)
  # shellcheck disable=SC3013 # dash and busybox have -ef
  [ ! -e "$kept" ] || [ "$kept" -ef "$rdb" ] || is_vacant "$rdb" || rm -f "$kept"
}
