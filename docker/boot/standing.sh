# shellcheck shell=sh
# Decides whether this pod's server may take part in elections (docs/design/failover.md). The guard asks these
# questions through the task `standing`, and carries out the answers (docker/guard/standing.c). Use after lib.sh.

# has_caught_up HOST PORT: true if this server has reached `target_offset`. If that variable is empty, it is first set
# to the present offset of the master at HOST PORT. A fixed target can be reached however fast the master takes writes.
# A source on another port, such as the archiver, is no Redis of the group, and is not asked.
has_caught_up() {
  [ "$2" = "$HA_PORT" ] || return 0
  [ -n "$target_offset" ] || target_offset=$(info_value replication master_repl_offset "$1" "$2")
  [ "$(info_value replication slave_repl_offset "$HA_LOCAL" "$HA_PORT")" -ge "$target_offset" ] 2>/dev/null
}

# has_resigned HOST: true if the server at HOST was the master, and its guard has made it follow the placeholder. Such a
# server has not lost any data.
has_resigned() {
  case $(cli 1 "$1" "$HA_PORT" config get proc-title-template) in
  *' guard='*' standing=resigned'*) return 0 ;;
  *) return 1 ;;
  esac
}

# is_copying HOST PORT STATE: true if the server at HOST PORT is a master, and sends or prepares a full copy for this
# server. STATE is the state of the link in this server's ROLE. It is `sync` only once the master has begun to send,
# and also while this server knocks in vain at a server that waits for a master.
is_copying() {
  [ "$2" = "$HA_PORT" ] || return 1
  replication=$(cli 1 "$1" "$2" info replication)
  case $replication in
  *role:master*) ;;
  *) return 1 ;;
  esac
  [ "$3" != sync ] || return 0
  line "$replication" | grep -F ":ip=$HA_POD_IP,port=$HA_PORT," | grep -qv ',state=online,'
}

# Prints the lines of ask_sentinel for this pod's sentinel and its peers. It needs no DNS, which a partition can break.
ask_own_sentinel_and_peers() {
  ask_sentinel "$HA_LOCAL" &
  for address in $(cli 1 "$HA_LOCAL" "$HA_SENTINEL_PORT" sentinel sentinels "$HA_NAME" | records | cut -d ' ' -f 1 | sort -u); do
    ask_sentinel "$address" &
  done
  wait
}

# Reads the lines of ask_sentinel. Prints `IP EPOCH CALM REACHED` if a majority of the sentinels names one master, and no
# sentinel knows a later one. CALM is `yes` if none runs a failover, and REACHED if a majority gets that master's answers.
named_master() {
  awk -v most="$HA_UNANSWERED_MS" '
    $1 == "none" || NF < 11 { next }
    {
      naming[$2]++
      if ($10 + 0 < most) reaching[$2]++
      if (!($2 in epoch) || $1 + 0 > epoch[$2]) epoch[$2] = $1 + 0
      if ($4 + 1 > voters) voters = $4 + 1
      electing += $11
    }
    END {
      for (ip in naming) if (naming[ip] * 2 > voters) master = ip
      if (master == "") exit
      for (ip in epoch) if (ip != master && epoch[ip] >= epoch[master]) exit
      print master, epoch[master], (electing ? "no" : "yes"), (reaching[master] * 2 > voters ? "yes" : "no")
    }'
}

# print_epoch MASTER: prints the epoch in which this pod's sentinel names MASTER. Prints nothing if it names another.
print_epoch() {
  ask_sentinel "$HA_LOCAL" | awk -v master="$1" 'NF > 4 && $2 == master { print "epoch", $1 }'
}

# Sets an option of this pod's sentinel to its present value. The event +set makes the handlers read the group at once.
wake_handlers() {
  # shellcheck disable=SC2046 # the words of ask_sentinel
  set -- $(ask_sentinel "$HA_LOCAL")
  [ $# -lt 9 ] || cli 1 "$HA_LOCAL" "$HA_SENTINEL_PORT" sentinel set "$HA_NAME" parallel-syncs "$9" >/dev/null
}

# judge_master: for a server that was the master when it was cut off.
judge_master() {
  # shellcheck disable=SC2046 # four words
  set -- $(ask_own_sentinel_and_peers | named_master)
  if [ $# -eq 0 ]; then
    return 0
  elif [ "$1" != "$HA_POD_IP" ]; then
    echo replaced
  elif [ "$3 $4" = "yes yes" ]; then
    echo unchanged
  fi
}

# judge_replica HOST PORT STATE: for a replica of HOST PORT. STATE is the state of its link.
judge_replica() {
  # shellcheck disable=SC2046 # four more words
  set -- "$@" $(ask_own_sentinel_and_peers | named_master)
  [ "${4:-}" = "$1" ] || return 0
  if [ "$1" = "$former_master" ] && [ "$5" -le "$former_epoch" ] && [ "$6" = yes ]; then
    # After a partition the sentinels report the master as down until they have connected again. They would elect this
    # replica, although the master has later writes and is about to resume.
    has_resigned "$1" || echo unchanged
  elif [ "$3" = connected ] && [ "$(role_of "$1" "$2")" = master ]; then
    if has_caught_up "$1" "$2"; then echo caught-up; else echo "behind $target_offset"; fi
  fi
}

# standing 'QUESTION FORMER_MASTER FORMER_EPOCH TARGET_OFFSET': the task of the guard. A number is -1 if it is not known.
# Prints one of these verdicts, or nothing if the guard must ask again:
# - `copying`: the server is in a full copy.
# - `unchanged`: the sentinels name the same master as before the cut.
# - `replaced`: the server is or was the master, and the sentinels name another one.
# - `caught-up`, or `behind OFFSET`: the server follows the sentinels' master, and has reached that offset or not yet.
standing() {
  # shellcheck disable=SC2086 # four words
  set -- $1
  question=$1 former_master=$2 former_epoch=$3 target_offset=${4#-1}
  case $question in
  epoch) print_epoch "$former_master" ;;
  wake) wake_handlers ;;
  resume) judge_master ;;
  *)
    # shellcheck disable=SC2046 # up to four words
    set -- $(role_of "$HA_LOCAL" "$HA_PORT")
    if [ $# -eq 4 ] && [ "$4" != connected ] && is_copying "$2" "$3" "$4"; then
      echo copying
    elif [ "$question" = rejoin ]; then
      case $# in
      1) judge_master ;;
      4) judge_replica "$2" "$3" "$4" ;;
      esac
    fi
    ;;
  esac
  return 0
}

# True unless an annotation fixes min-replicas-to-write.
min_replicas_may_rise() { [ -z "${REDIS_HA_MIN_REPLICAS_TO_WRITE:-}" ] || [ -n "${REDIS_HA_MIN_REPLICAS_MAY_RISE:-}" ]; }
