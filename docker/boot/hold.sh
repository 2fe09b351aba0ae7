# shellcheck shell=sh
# Holds the writes of this pod's server, and ends the hold (docs/design/switchover.md). The preStop hook and the watcher
# use these functions after lib.sh.

# A year: TRANSFER.holdMs in model/timing/transfer.ts.
hold_ms=31536000000
# TRANSFER.pauseMs
pause_ms=10000

own() { cli 1 "$HA_LOCAL" "$HA_PORT" "$@"; }

# Makes writes wait without a time limit, and without the error NOREPLICAS when the replicas leave (handlers/decide/rules/hold.ts).
# The setting turns a protection off, so a short pause precedes it. It also shows the hold, so the long pause follows it.
hold() {
  pause_writes $pause_ms || return 1
  own config set min-replicas-max-lag 0 >/dev/null
  pause_writes $hold_ms || pause_writes $hold_ms
}

pause_writes() { [ "$(own client pause "$1" write)" = OK ]; }

# The kubelet's SIGTERM can come seconds after the hook. A promotion in that time would change the files that the note of
# the stop describes, and would count as a failover with an unknown loss. A paused server still saves and ends at SIGTERM.
fall_silent() { own client pause $pause_ms all >/dev/null; }

disconnect_clients() {
  own client kill type normal skipme yes >/dev/null
  own client kill type pubsub >/dev/null
}

# A sentinel's PING waits behind its hello, which a pause blocks. On a new connection it sends PING first (sentinel.c:
# sentinelReconnectInstance). So this keeps the sentinels from replacing a held master, to which the Service still leads.
answer_sentinels() {
  for client_id in $(own client list type normal | sed -n 's/^id=\([0-9]*\) .* name=sentinel-[0-9a-f]*-cmd .* flags=b .*/\1/p'); do
    own client kill id "$client_id" >/dev/null
  done
}

# True if no handler has sent this server a command for 10 s. The connection of a lost handler stays open for minutes.
handlers_are_away() {
  own client list | awk '/^id=/ { answers = 1 } / name=redis-ha .* idle=[0-9] / { found = 1 } END { exit found || !answers }'
}

# good_replicas SECONDS: prints `IP PORT` of each online replica that has sent an acknowledgement in the last SECONDS.
# The data comes from this server's INFO.
good_replicas() {
  own info replication | tr -d '\r' | awk -F '[:,=]' -v most="$1" '
    /^slave[0-9]+:/ {
      split("", value)
      line = $0
      sub(/^slave[0-9]+:/, "", line)
      n = split(line, pairs, ",")
      for (i = 1; i <= n; i++) { at = index(pairs[i], "="); value[substr(pairs[i], 1, at - 1)] = substr(pairs[i], at + 1) }
      if (value["state"] == "online" && value["port"] != -1 && value["lag"] + 0 <= most) print value["ip"], value["port"]
    }'
}

# why_pause_stays IS_OWNER ROLE SENTINELS MAY_HAVE_SUCCESSOR: reads the lines of ask_sentinel, and prints why the pause
# must stay, or nothing. SENTINELS counts the silent ones too. The rules are those of whyPauseStays in handlers/decide/rules/hold.ts.
why_pause_stays() {
  awk -v is_owner="$1" -v role="$2" -v all="$3" -v successor="$4" -v self="$HA_POD_IP $HA_PORT" '
    BEGIN { own = other = -1 }
    NF { answers++ }
    NF > 4 {
      electing += $11
      if ($2 " " $3 == self) { if ($1 > own) own = $1 } else if ($1 > other) other = $1
    }
    END {
      if (is_owner != "yes") print "another process or a later change may need it"
      else if (role ~ /^slave/) exit
      else if (electing) print "a sentinel runs a failover"
      else if (other >= 0 && other >= own) print "the sentinels name another master"
      else if (!answers || answers * 2 < all) print "most sentinels do not answer"
      else if (successor == "yes") print "another server may have been promoted"
    }'
}

# may_have_successor SENTINELS ADDRESS…: true if all replicas have left, or one of them is a master. A silent replica may
# be one if a sentinel is silent too, because that sentinel may name it. The addresses are the sentinels that answer.
may_have_successor() {
  [ -n "$(good_replicas 2)" ] || return 0
  all=$1
  shift
  roles=$(for address; do cli 1 "$address" "$HA_SENTINEL_PORT" sentinel replicas "$HA_NAME" | records; done |
    awk -v own="$HA_POD_IP" '$1 != own && !seen[$1]++' | {
    while read -r ip port _; do echo "<$(role_of "$ip" "$port")>" & done
    wait
  })
  case $roles in
  *'<master>'*) return 0 ;;
  *'<>'*) [ $# -lt "$all" ] ;;
  *) return 1 ;;
  esac
}

# Tries once to end the hold. Otherwise prints why it stays, and fails.
end_hold() (
  role=$(role_of "$HA_LOCAL" "$HA_PORT") answers='' all=0 successor=no is_owner=no
  if [ "${role%% *}" != slave ]; then
    answers=$(ask_sentinels)
    # A new sentinel may know few peers, and DNS may fail. So take the larger count.
    all=$(line "$answers" | awk -v own="$HA_LOCAL" -v listed="$(sentinel_addresses </dev/null | wc -l)" '
      ($1 == "none" ? $2 : $5) == own { listed++ }
      NF > 4 && $4 >= known { known = $4 + 1 }
      END { print (known > listed + 0 ? known : listed + 0) }')
    # shellcheck disable=SC2046 # addresses
    set -- $(line "$answers" | awk '{ print ($1 == "none" ? $2 : $5) }')
    if may_have_successor "$all" "$@"; then successor=yes; fi
    # Each wait for a silent server has made the answers a second older.
    answers=$(for address; do ask_sentinel "$address" & done; wait)
  fi
  if handlers_are_away; then is_owner=yes; fi
  why=$(line "$answers" | why_pause_stays $is_owner "$role" "$all" $successor) || why="awk has failed"
  [ -n "$why" ] || [ "$(own client unpause)" = OK ] || why="this server does not answer"
  if [ -n "$why" ]; then
    echo "writes stay held, because $why"
    return 1
  fi
  own config set min-replicas-max-lag "${REDIS_HA_MIN_REPLICAS_MAX_LAG:-10}" >/dev/null
)
