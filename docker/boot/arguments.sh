# shellcheck shell=sh
# Runs instead of redis-server or valkey-server: writes the user's arguments into a file, and continues in server.sh without
# them. They may have passwords, which `ps` would show for each subshell that stays beside the server.
# shellcheck source=lib.sh
. "${REDIS_HA_HOME:-/redis-ha}/bin/lib.sh"
# shellcheck source=config.sh
. "$HA_BIN/config.sh"

server=${REDIS_HA_SERVER:-$(real_program "$HA_SERVER_NAME")} || die "$HA_SERVER_NAME is not in PATH"
PATH=$HA_PATH
export PATH

case ${1:-} in
-v | --version | -h | --help | --test-memory | --check-system) exec "$server" "$@" ;;
esac
for word in "$@"; do
  [ "$word" != --sentinel ] || exec "$server" "$@"
done

folder=$HA_HOME/redis
draft=$folder/.user.conf
mask=$(umask)
umask 077
[ -d "$folder" ] || mkdir -p "$folder" || die "cannot make $folder"
rm -f "$draft" "$folder/started"
# Not `:`, because a failed redirection of a special built-in ends the shell before the message.
true >"$draft" || die "cannot write to $folder as user $(id -u): is the volume mounted read-only?"
# This marker file tells check_start in bin/redis that the server starts through this script.
: >"$folder/started"

# Copy the user's configuration to $draft in the order in which Redis reads it: file, standard input, then options.
input=no
case ${1:--} in
-*) ;;
*)
  cat -- "$1" >>"$draft" || die "cannot read the configuration file $1 (as user $(id -u))"
  echo >>"$draft"
  shift
  first_is_file=yes
  ;;
esac
if [ $# -gt 0 ]; then
  count=$#
  position=0
  while [ $position -lt $count ]; do
    word=$1
    shift
    position=$((position + 1))
    if [ "$word" = - ] && { [ $position -eq $count ] || { [ $position -eq 1 ] && [ "${first_is_file:-no}" = no ]; }; }; then
      input=yes
    else
      set -- "$@" "$word"
    fi
  done
fi
if [ $input = yes ]; then
  cat >>"$draft"
  echo >>"$draft"
fi
options_to_lines "$@" >>"$draft"

umask "$mask"
exec "$HA_BIN/busybox" sh "$HA_BIN/server.sh" "$server" "${first_is_file:-$input}"
