#!/bin/sh
# A stand-in for the entrypoints of Redis up to 7.4 and of Valkey. They recognize the server only by its bare name, and
# give everything in the working folder to the image's user.
set -e

case ${1:-} in
-* | *.conf) set -- @FLAVOUR@-server "$@" ;;
esac

case $(id -u):$1 in
0:@FLAVOUR@-server)
  find . ! -user @FLAVOUR@ -exec chown @FLAVOUR@ {} +
  exec setpriv --reuid @FLAVOUR@ --regid @FLAVOUR@ --clear-groups "$0" "$@"
  ;;
esac

[ "$(umask)" != 0022 ] || umask 0077
# shellcheck disable=SC2086 # several options
exec "$@" $VALKEY_EXTRA_FLAGS
