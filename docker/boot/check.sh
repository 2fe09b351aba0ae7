# shellcheck shell=sh
# shellcheck disable=SC2154 # set by data.sh and server.sh
# Finds out whether the server can load data files, by letting a temporary server without a port load them.
# redis-check-aof cannot tell: it refuses some files that the server loads, and accepts others that it refuses.

# What a server logs when it gives up, by the part that is damaged.
BAD_MANIFEST='FATAL AOF MANIFEST FILE ERROR|AOF file .*No such file|append log file .* doesn.t exist'
BAD_SNAPSHOT='Error reading the RDB|Internal error in RDB reading|Short read or OOM loading|Wrong signature|Wrong RDB checksum|Fatal error loading the DB'
# The quote ends the name of an unknown command, which can span lines. Valkey 9.2 runs out of memory at a garbled length.
BAD_COMMAND="(Bad file format|Unexpected end of file|Error|Out of memory|') reading the append only file|truncated file is not the last"
# A line of the report that a server writes when it crashes.
CRASHED_IN_LOAD='^loading:1'
NEWER_FORMAT='handle RDB format version'
# The files may be intact: the disk has failed, or the configuration lacks a module.
OTHER_CAUSE='Unrecoverable error reading the append|Input/output error|I/O error|module data I can.t load'
HAS_LOADED='[Rr]eady to accept connections'

# check_files aof|rdb|rdb-alone: sets `verdict` to intact, damaged, newer or unknown, and `findings` to the file with the
# server's log. With `rdb` the server also reads the manifest of the append-only file, as at a real start. The same
# files are checked only once.
check_files() {
  if recall_verdict "$1"; then return 0; fi
  rm -f "$folder/check-$1".*
  load_on_trial "$1"
  read_verdict
  if [ "$verdict" = damaged ] && ! disk_can_read "$1"; then verdict=unknown; fi
  case $verdict in
  intact) log "the server can load $checked" ;;
  unknown) log "the check of $checked has ended without a result, so the files stay as they are" ;;
  *) log "error: the server cannot load $checked: $(complaint)" ;;
  esac
  [ "$verdict" = unknown ] || identify_files >"$folder/check-$1.files"
}

# disk_can_read KIND: a server reports a failed read of a snapshot like the end of a truncated file.
disk_can_read() {
  if [ "$1" = aof ]; then set -- "$dir/$aof" "$aof_dir/$aof".*; else set -- "$rdb"; fi
  for file in "$@"; do
    [ ! -f "$file" ] || with_progress "reading $file" "$(bytes_of "$file")" dd if="$file" of=/dev/null bs=1M status=none || return 1
  done
}

# recall_verdict KIND: true if these files have been checked. Sets `verdict` and `findings`.
recall_verdict() {
  findings=$folder/check-$1.log
  [ -s "$folder/check-$1.files" ] && identity=$(identify_files) && [ "$identity" = "$(cat "$folder/check-$1.files")" ] && read_verdict
}

# Prints all that a verdict depends on.
identify_files() {
  line "$version $(line "$user_settings" | LC_ALL=C sort | sha1sum)"
  for file in "$rdb" "$dir/$aof" "$aof_dir/$aof".*; do
    [ ! -e "$file" ] || stat -Lc '%n %s %y' "$file" || return 1
  done
}

server_said() { LC_ALL=C grep -aEq "$1" "$findings"; }
has_loaded() { server_said "$HAS_LOADED"; }

# Only the server's own words prove damage. It may also have been killed, or have refused its configuration.
read_verdict() {
  if has_loaded; then
    verdict=intact
  elif server_said "$OTHER_CAUSE"; then
    verdict=unknown
  elif server_said "$NEWER_FORMAT"; then
    verdict=newer
  elif server_said "$BAD_MANIFEST|$BAD_SNAPSHOT|$BAD_COMMAND|$CRASHED_IN_LOAD"; then
    verdict=damaged
  else
    verdict=unknown
  fi
}

# Prints the server's reason. The rest of its log can show values and passwords.
complaint() {
  reason=$(LC_ALL=C grep -aE "$NEWER_FORMAT|$BAD_MANIFEST|$BAD_SNAPSHOT|$BAD_COMMAND" "$findings" | head -n 1 |
    LC_ALL=C sed -E 's/^[0-9]+:[A-Z] .{24} [*#] //; s/(: make a backup|\. You can:|, with args).*//; s/[^ -~]/?/g' | cut -c 1-200)
  line "${reason:-it crashes while it loads}"
}

# load_on_trial KIND: runs the temporary server until it has loaded the files, or has ended.
load_on_trial() {
  if [ "$1" = aof ]; then
    checked="the append-only file $aof" checked_bytes=$(bytes_of "$dir/$aof" "$aof_dir/$aof".*)
  else
    checked="the snapshot $rdb" checked_bytes=$(bytes_of "$rdb")
  fi
  log "checking $checked, which takes as long as loading it"
  : >"$findings"
  { cat "$draft" && trial_lines "$1"; } >"$folder/trial.conf" || return 0
  (umask "$mask" && exec "$server" "$folder/trial.conf") </dev/null >"$findings" 2>&1 &
  await_work $! "checking $checked" "$checked_bytes" has_loaded
  rm -f "$folder/trial.conf" "$folder/trial.sock"
}

# trial_lines KIND: prints the settings that keep the temporary server from serving, and from writing data.
trial_lines() {
  printf '%s\n' '' 'port 0' "unixsocket $(quote "$folder/trial.sock")" 'unixsocketperm 600' 'daemonize no' 'supervised no' \
    'pidfile ""' 'logfile ""' 'loglevel notice' 'syslog-enabled no' 'crash-log-enabled yes' 'crash-memcheck-enabled no' \
    'save ""' 'auto-aof-rewrite-percentage 0'
  # A replica neither expires nor evicts keys. Nothing can listen on port 0.
  echo "replicaof $HA_PLACEHOLDER_HOST 0"
  # A server that is built without TLS does not know these settings.
  setting tls-port
  [ -z "$value" ] || echo 'tls-port 0'
  setting tls-replication
  [ -z "$value" ] || echo 'tls-replication no'
  # Valkey 9.2 would hide the name of an unknown command, by which a repair finds the damage. This log stays private.
  [ "$is_valkey" = no ] || [ "$major" -lt 8 ] || echo 'hide-user-data-from-log no'
  if [ "$1" = aof ]; then echo 'appendonly yes'; else echo 'appendonly no'; fi
  [ "$1" != rdb-alone ] || [ "$major" -lt 7 ] || echo 'appenddirname redis-ha-none'
}
