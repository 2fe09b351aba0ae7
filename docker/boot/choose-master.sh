# shellcheck shell=sh
# shellcheck disable=SC2034 # read by server.sh
# Decides which server a starting server follows.

# Sets master_ip and master_port, and `start_line` for the log. False if the server must follow the placeholder.
choose_master() {
  answers=$(ask_sentinels)
  best=$(printf '%s\n' "$answers" | best_answer)
  master_ip=$HA_PLACEHOLDER_HOST master_port=$HA_PLACEHOLDER_PORT
  # shellcheck disable=SC2086 # five words
  set -- $best
  if [ -z "$best" ]; then
    start_line="starting as a waiting replica: no sentinel names a master for $HA_NAME yet"
  elif [ "$1 $2" = "$HA_POD_IP $HA_PORT" ]; then
    start_line="starting as a waiting replica: the sentinels name this pod ($1:$2) as the master of $HA_NAME, but a restarted server may have lost data"
  elif ! is_group_master "$1" "$2"; then
    # The named server is down, is a replica, or now belongs to another application. Do not copy from it.
    start_line="starting as a waiting replica: the sentinels name $1:$2 as the master of $HA_NAME, but it does not report the role master, or is a plain Redis"
  elif ! printf '%s\n' "$answers" | is_reached "$1" "$2"; then
    # Do not attach to a master that may be cut off. A new replica could satisfy its min-replicas-to-write, so the master
    # would accept writes again. A failover would then discard those writes (docs/design/failover.md).
    start_line="starting as a waiting replica: too few sentinels confirm that they reach $1:$2, the master of $HA_NAME"
  else
    master_ip=$1 master_port=$2
    start_line="starting as a replica of $1:$2, the master of $HA_NAME (config-epoch $3)"
  fi
  [ "$master_ip $master_port" != "$HA_PLACEHOLDER_HOST $HA_PLACEHOLDER_PORT" ]
}
