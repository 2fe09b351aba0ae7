# shellcheck shell=sh
# Decides when an ending master must stop waiting for a successor, so that its final save fits into the grace period, and
# when a replica needs no final save (docs/design/switchover.md, "The final save"). The preStop hook uses these functions after
# lib.sh and hold.sh.

# A pod may not ask the API server which pods end, so each hook says it in a setting of its server. This setting has no
# effect without Redis Cluster, the handlers never copy it, and it ends with the process. The handlers read it too
# (handlers/decide/rules/stopping.ts).
ENDING_MARK=cluster-announce-bus-port
# The pod's preStop hook runs.
MARK_ENDING=1
# The master ends too, and has sent its last write.
MARK_SAVE_NOW=2
# The hook hands over through Sentinel, and relies on the pause of writes.
MARK_HANDING_OVER=3
# A slow disk. It estimates the save of a server that has not saved yet.
SAVE_BYTES_PER_S=50000000

# setting_of NAME HOST PORT: prints the value of a setting, or nothing without an answer.
setting_of() { cli 1 "$2" "$3" config get "$1" | awk -v name="$1" 'last == name { print; exit } { last = $0 }'; }

own_setting() { setting_of "$1" "$HA_LOCAL" "$HA_PORT"; }

announce_ending() { [ "$(own config set $ENDING_MARK $MARK_ENDING)" = OK ]; }

announce_hand_over() { [ "$(own config set $ENDING_MARK $MARK_HANDING_OVER)" = OK ]; }

is_told_to_save() { [ "$(own_setting $ENDING_MARK)" = $MARK_SAVE_NOW ]; }

# is_on_claim FOLDER: true if the folder outlasts the pod.
is_on_claim() {
  line "${REDIS_HA_CLAIM_PATHS:-}" | tr : '\n' | awk -v folder="$1/" 'NF && index(folder, $0 "/") == 1 { found = 1 } END { exit !found }'
}

# Prints how this server's data outlasts its pod: `append-only`, `snapshot` or `none`. Prints nothing without an answer.
lasting_files() {
  if [ -z "${REDIS_HA_CLAIM_PATHS:-}" ]; then
    echo none
    return 0
  fi
  data_folder=$(own_setting dir)
  [ -n "$data_folder" ] || return 0
  if ! is_on_claim "$data_folder"; then
    echo none
  elif [ "$(own_setting appendonly)" = yes ]; then
    echo append-only
  elif [ -n "$(own_setting save)" ]; then
    echo snapshot
  else
    echo none
  fi
}

# True if the server's last save has failed. Only a successor can keep its data then.
cannot_save() { own info persistence | grep -Eq '^(rdb_last_bgsave|aof_last_write)_status:err'; }

# Prints `IP PORT HAS_COPY` for each replica that this server lists, except the archiver. A master calls a replica
# online while it still loads, so only an acknowledged offset counts (listedHasCopy in model/servers/data-state.ts). Unlike the
# handlers, the hook does not know whether a replica lives, so it also demands a recent acknowledgement.
listed_replicas() {
  own info replication | tr -d '\r' | awk -F , '
    /^slave[0-9]+:/ {
      sub(/^slave[0-9]+:/, "")
      split("", value)
      for (i = 1; i <= NF; i++) { at = index($i, "="); value[substr($i, 1, at - 1)] = substr($i, at + 1) }
      has_copy = value["state"] == "online" && value["offset"] + 0 > 0 && value["lag"] + 0 <= 6
      # The archiver announces the port -1, and a replica outside the group the port 1. Neither can take over.
      if (value["port"] + 0 > 1) print value["ip"], value["port"], (has_copy ? "yes" : "no")
    }'
}

# Reads lines that begin with `IP PORT`, asks these servers in parallel, and appends `ends`, `stays` or `silent`.
with_fate() {
  while read -r ip port rest; do
    [ -n "$ip" ] || continue
    case $(setting_of $ENDING_MARK "$ip" "$port" </dev/null) in
    "$MARK_ENDING" | "$MARK_SAVE_NOW" | "$MARK_HANDING_OVER") echo "$ip $port $rest ends" ;;
    '') echo "$ip $port $rest silent" ;;
    *) echo "$ip $port $rest stays" ;;
    esac &
  done
  wait
}

# Reads lines that begin with `IP PORT`. True if one of these servers may be promoted, or is too busy to say.
has_candidate() {
  while read -r ip port _; do
    [ "$(setting_of replica-priority "$ip" "$port" </dev/null)" = 0 ] || return 0
  done
  return 1
}

# Prints who could take over from this master:
# - `ready`: a replica that stays has the data, and may be promoted.
# - `unfinished`: a server stays, or may stay, but cannot take over yet.
# - `nobody`: all other servers end too, or there are none.
successor_state() {
  listed=$(listed_replicas | with_fate)
  if line "$listed" | grep -E ' yes (stays|silent)$' | has_candidate; then
    echo ready
  elif line "$listed" | grep -Eq ' (stays|silent)$'; then
    echo unfinished
  # DNS still has the addresses of pods that have ended, so silence counts only for a listed replica.
  elif sentinel_addresses | sed "s/\$/ $HA_PORT/" | with_fate | grep -q ' stays$'; then
    echo unfinished
  else
    echo nobody
  fi
}

# Prints how many seconds a snapshot will probably take.
expected_save_s() {
  own info | tr -d '\r' | awk -F : -v rate=$SAVE_BYTES_PER_S '
    $1 == "used_memory" { seconds = $2 / rate }
    $1 == "rdb_last_bgsave_time_sec" || $1 == "rdb_current_bgsave_time_sec" { seconds = $2 + 0 }
    seconds > most { most = seconds }
    END { printf "%d\n", most }'
}

# is_save_due ELAPSED GRACE: true if a longer wait would put the final snapshot at risk. The estimate can be far too low,
# so two thirds of the grace period are kept in any case.
is_save_due() { [ $(($1 * 3)) -ge "$2" ] || [ $(($1 + 2 * $(expected_save_s) + 5)) -ge "$2" ]; }

# await_last_write REPLICAS: waits up to a second or two until these replicas have the offset of this held master.
await_last_write() {
  last_offset=$(info_value replication master_repl_offset "$HA_LOCAL" "$HA_PORT")
  wait_until=$(($(now) + 1))
  line "$1" | while read -r ip port _; do
    [ -n "$ip" ] || continue
    until [ "$(info_value replication slave_repl_offset "$ip" "$port" </dev/null)" -ge "$last_offset" ] 2>/dev/null; do
      [ "$(now)" -le $wait_until ] || break
      blink
    done
  done
}

# Stops the writes, and lets the replicas that end save together with this server. The caller must then end the hook:
# each server saves when the kubelet sends it SIGTERM.
prepare_final_save() {
  hold
  ending=$(listed_replicas | with_fate | grep ' ends$')
  await_last_write "$(line "$ending" | grep ' yes ends$')"
  # Before it saves, Redis 7 waits up to 10 s for every replica, also for one that copies or is in its own final save.
  # Only the archiver of a single pod is worth a short wait.
  if [ -n "${REDIS_HA_HAS_ARCHIVE:-}" ] && [ -z "$ending" ]; then wait_s=2; else wait_s=0; fi
  own config set shutdown-timeout $wait_s >/dev/null
  [ -n "$ending" ] || return 0
  line "$ending" | {
    while read -r ip port _; do cli 1 "$ip" "$port" config set $ENDING_MARK $MARK_SAVE_NOW >/dev/null & done
    wait
  }
  # A replica that outlived this master would be promoted for nothing. Each falls silent at the end of its hook.
  wait_until=$(($(now) + 2))
  while [ "$(now)" -le $wait_until ] && line "$ending" | cut -d ' ' -f 1,2 | with_fate | grep -q ' ends$'; do nap; done
}

# Prints `IP PORT` of the master, if this replica is connected to it and has all its data in the append-only file. A
# rewrite may be the first one after a full sync, and until that ends there is no such file.
master_of_complete_replica() {
  own info | tr -d '\r' | awk -F : '
    { name = $1; sub(/^[^:]*:/, ""); value[name] = $0 }
    END {
      has_file = value["aof_enabled"] == 1 && value["aof_rewrite_in_progress"] == 0 && value["aof_rewrite_scheduled"] == 0
      has_no_error = value["aof_last_write_status"] == "ok" && value["aof_last_bgrewrite_status"] == "ok"
      if (has_file && has_no_error && value["master_link_status"] == "up") print value["master_host"], value["master_port"]
    }'
}

# Redis writes a snapshot at SIGTERM even with `appendonly yes`, and the next pod waits for the volume meanwhile. That pod
# would not use it, because only a server without an append-only file can continue replication from a snapshot.
skip_needless_snapshot() {
  [ -n "$(own_setting save)" ] && [ "$(own_setting shutdown-on-sigterm)" = default ] || return 0
  master_of_complete_replica | with_fate | grep -q ' stays$' || return 0
  [ "$(own config set shutdown-on-sigterm nosave)" = OK ] || return 0
  log "prestop: no final snapshot, because the append-only file is complete and the master stays"
}
