# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # read and set by bin/redis
# Finds the start scripts of well-known images. A process in a container cannot read the image's ENTRYPOINT and CMD, so
# this script recognizes an image by its files (docs/compatibility.md).

# find_image_start: sets three variables, each of which may be empty.
# - `entrypoint`: a program in PATH that takes the server's command as its arguments.
# - `start_script`: the image's CMD.
# - `setup_script`: the ENTRYPOINT that runs before `start_script`.
find_image_start() {
  root=${REDIS_HA_IMAGE_ROOT:-} entrypoint='' start_script='' setup_script=''
  # The last match wins. The image valkey-bundle has both entrypoints, and only the second one loads its modules.
  for name in docker-entrypoint.sh bundle-docker-entrypoint.sh; do
    if command -v $name >/dev/null; then entrypoint=$name; fi
  done
  if [ -d "$root/opt/redis-stack" ] && [ -x "$root/entrypoint.sh" ]; then start_script=$root/entrypoint.sh; fi
  for scripts in "$root/opt/bitnami/scripts/redis" "$root/opt/bitnami/scripts/valkey"; do
    if [ -x "$scripts/run.sh" ]; then start_script=$scripts/run.sh setup_script=$scripts/entrypoint.sh; fi
  done
}

# is_start_script WORD: true if the word is the image's start script, or a link to that script
# shellcheck disable=SC3013 # dash and busybox have -ef
is_start_script() { [ -n "$start_script" ] && [ "$1" -ef "$start_script" ]; }

# copy_start_script: copies the start script so that it calls the wrapper in bin/shim, and prints the copy's path. The
# original would bypass the wrapper: it sets PATH, or calls the server by its full path. The copy keeps the file name,
# because the entrypoint of Bitnami checks that name.
copy_start_script() {
  copy=$HA_HOME/redis/${start_script##*/}
  rm -f "$copy"
  sed -E "s#(^|=|$boundary)([[:alnum:]\${}._/-]*/)?((redis|valkey)-server)($boundary|\$)#\1$shim/\3\5#g" "$start_script" >"$copy" &&
    chmod 755 "$copy" && line "$copy"
}
