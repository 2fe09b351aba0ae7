# shellcheck shell=sh
# Continues arguments.sh, which runs instead of the server: makes the configuration, starts the watcher (watch.sh), and
# then executes the real server. The server never starts as a master, whatever the configuration, the arguments, the data or
# the sentinels say. A restarted server may have lost data, and its replicas would copy that loss.
# shellcheck source=lib.sh
. "${REDIS_HA_HOME:-/redis-ha}/bin/lib.sh"
# shellcheck source=config.sh
. "$HA_BIN/config.sh"
# shellcheck source=checksums.sh
. "$HA_BIN/checksums.sh"
# shellcheck source=data.sh
. "$HA_BIN/data.sh"
# shellcheck source=origin.sh
. "$HA_BIN/origin.sh"
# shellcheck source=progress.sh
. "$HA_BIN/progress.sh"
# shellcheck source=aof-base.sh
. "$HA_BIN/aof-base.sh"
# shellcheck source=first-rewrite.sh
. "$HA_BIN/first-rewrite.sh"
# shellcheck source=check.sh
. "$HA_BIN/check.sh"
# shellcheck source=damaged.sh
. "$HA_BIN/damaged.sh"
# shellcheck source=repair.sh
. "$HA_BIN/repair.sh"
# shellcheck source=copy-file.sh
. "$HA_BIN/copy-file.sh"
# shellcheck source=choose-master.sh
. "$HA_BIN/choose-master.sh"
# shellcheck source=deferred-files.sh
. "$HA_BIN/deferred-files.sh"
# shellcheck source=deferred-load.sh
. "$HA_BIN/deferred-load.sh"
# shellcheck source=access.sh
. "$HA_BIN/access.sh"
# shellcheck source=acl.sh
. "$HA_BIN/acl.sh"
# shellcheck source=users.sh
. "$HA_BIN/users.sh"
# shellcheck source=more-users.sh
. "$HA_BIN/more-users.sh"
# shellcheck source=tls.sh
. "$HA_BIN/tls.sh"
# shellcheck source=hold.sh
. "$HA_BIN/hold.sh"
# shellcheck source=standing.sh
. "$HA_BIN/standing.sh"
# shellcheck source=final-save.sh
. "$HA_BIN/final-save.sh"
# shellcheck source=stop-note.sh
. "$HA_BIN/stop-note.sh"
# shellcheck source=kept-files.sh
. "$HA_BIN/kept-files.sh"
# shellcheck source=rest.sh
. "$HA_BIN/rest.sh"
# shellcheck source=watch.sh
. "$HA_BIN/watch.sh"

# has_file is `yes` if the user's configuration has a file or standard input.
server=$1 has_file=$2
version=$("$server" --version)
case $version in Redis*) is_valkey=no ;; *) is_valkey=yes ;; esac
version=${version#*v=}
major=${version%%.*}
minor=${version#*.}
minor=${minor%%.*}
case $major$minor in
'' | *[!0-9]*) die "cannot read the version of $server" ;;
esac
[ $((major * 100 + minor)) -ge 602 ] || die "this is version $major.$minor; redis-ha needs Redis 6.2 or newer, or Valkey"

folder=$HA_HOME/redis
conf=$folder/redis.conf
mask=$(umask)
umask 077
# The user's configuration, from arguments.sh.
draft=$folder/.user.conf
final=$folder/.redis.conf
rm -f "$final" "$folder/watched" "$folder/working" "$folder/awaits-repair" "$folder/awaits-master"
begin_tls

user_settings=$(settings "$draft")
# Settings from CONFIG SET survive a roll-out only between pods with the same checksum of the user's settings. Earlier
# releases counted the backlog in a group with an archive, and had none in other groups.
backlog_line >>"$draft"
[ -z "${REDIS_HA_HAS_ARCHIVE:-}" ] || user_settings=$(settings "$draft")
choose_client_certificates
refuse_settings
check_reach
data_files
lock_data_folder
compare_with_stop_note
restore_deferred_files
check_data_folder
check_separate_users
check_default_user
check_more_users
remove_interrupted_copy
keep_writes_after_copy
note_end_as_master
if [ -e "$folder/unsettled" ]; then last_start_failed=yes; else last_start_failed=no; fi
handle_damaged_files
: >"$folder/unsettled"
choose_data
choose_copy_handling
note_origin
report=$(boot_report)${origin_fields:+ $origin_fields}
explain_overrides
setting replica-serve-stale-data yes
stale=$(yes_or_no "$value")
setting replica-priority 100
priority=${REDIS_HA_PRIORITY:-$value}
# The server starts with replica-priority 0, and the watcher restores $priority later. The watcher needs redis-cli or
# valkey-cli for that. Without these tools, clear $priority, so that the server keeps the user's setting.
[ -n "$HA_CLI" ] || priority=

if should_defer_load && hide_files; then
  defers_load=yes report="$report deferred=yes"
  log "not loading the data files, because a full sync will replace their data. They stay until that sync is complete"
else
  defers_load=no
  restore_deferred_files
  if [ "$snapshot_first" = yes ]; then
    log "loading the snapshot $rdb, which has newer data than the append-only file; the new append-only file begins with this snapshot"
    snapshot_to_aof
  fi
  choose_master
fi
log "$start_line"
keep_files_in_doubt

if [ "$master_port" = "$HA_PLACEHOLDER_PORT" ]; then
  ! placeholder_answers ||
    die "refused: another server listens on $HA_PLACEHOLDER_HOST:$HA_PLACEHOLDER_PORT, and a waiting replica would sync from it. Use another port for that server"
  # For the probes. This shell becomes the server.
  rm -f "$folder/load-progress"
  echo $$ >"$folder/awaits-master"
fi

# Turn the user's own `replicaof` into a comment, so that the file shows only the line that is in force.
{
  LC_ALL=C sed -E 's/^[[:space:]]*["'\'']?([rR][eE][pP][lL][iI][cC][aA]|[sS][lL][aA][vV][eE])[oO][fF]["'\'']?[[:space:]]/# redis-ha: &/' "$draft" &&
    our_lines && first_lines "$master_ip" "$master_port"
} >"$final" || die "cannot write $final"
mv -f "$final" "$conf" || die "cannot write $conf"
rm -f "$draft"
umask "$mask"

{
  # Only the server keeps the lock of the data folder.
  exec 9<&-
  note_end_of_load $$ &
  if [ $defers_load = yes ]; then watch_deferred_load $$ & fi
  watch_server $$
} </dev/null &
# Wait up to 1 s for the watcher to start the placeholder: a dummy master for a server that has no real master yet.
# Without the placeholder, the server would log failed connections.
tries=0
while [ ! -e "$folder/watched" ] && [ $tries -lt 50 ]; do
  tries=$((tries + 1))
  blink
done
# check_start ends when it sees the file `started`. If it is a child of this shell, wait for that: the shell reaps it,
# and the server would not.
tries=0
while [ -n "${REDIS_HA_START_CHECK:-}" ] && [ $tries -lt 150 ] && grep -qs "^PPid:.$$\$" "/proc/$REDIS_HA_START_CHECK/status"; do
  tries=$((tries + 1))
  blink
done
unset REDIS_HA_SERVER REDIS_HA_START_CHECK
# With --include the server has no configuration file of its own, so it refuses CONFIG REWRITE. That command would
# answer OK and write a file that the next start replaces.
exec "$server" --include "$conf"
