#!/bin/sh
# A stand-in for the entrypoint of Redis 8. It recognizes the server by its resolved path, and changes the owner of a
# folder only if it knows every entry there. The original also loads modules, which conda-forge does not have.
set -e

case ${1:-} in
-* | *.conf) set -- redis-server "$@" ;;
esac
program=$(command -v "$1" || true)

starts_server() { [ "$(readlink -f "$program")" = /usr/local/bin/redis-server ]; }

is_sentinel() {
  case "$program $* " in
  '/usr/local/bin/redis-sentinel '* | '/usr/local/bin/redis-server '*' --sentinel '*) return 0 ;;
  *) return 1 ;;
  esac
}

# Needs CAP_SETGID and CAP_SETUID, the bits 6 and 7.
can_change_user() { [ $((0x$(awk '$1 == "CapBnd:" { print $2 }' /proc/self/status) & 192)) -eq 192 ]; }

# give_if_only FOLDER PATTERN…: gives the folder to the user redis, unless an entry matches none of the patterns.
give_if_only() {
  folder=$1
  shift
  for pattern; do
    shift
    set -- "$@" ! -name "$pattern"
  done
  other=$(find "$folder" -mindepth 1 -maxdepth 1 "$@" | head -n 1)
  if [ -n "$other" ]; then
    echo "$folder keeps its owner, because it contains $other"
  else
    chown -R redis "$folder" || echo "cannot change the owner of $folder"
  fi
}

if [ "$(id -u)" = 0 ] && [ -z "$SKIP_DROP_PRIVS" ] && starts_server && can_change_user; then
  if [ -z "$SKIP_FIX_PERMS" ]; then
    is_sentinel "$@" || give_if_only . '*.rdb' appendonlydir
    [ ! -f "${2:-}" ] || give_if_only "$(dirname "$2")" "$(basename "$2")"
  fi
  exec setpriv --reuid redis --regid redis --clear-groups --nnp --inh-caps -all --bounding-set -all "$0" "$@"
fi

[ "$(umask)" != 0022 ] || umask 0077
exec "$@"
