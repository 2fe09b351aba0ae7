# shellcheck shell=sh
# shellcheck disable=SC2154 # draft, major, value and named come from server.sh, config.sh and lib.sh
# Finds the restrictions in the user's configuration that a group cannot keep. A new group refuses them. A group that
# runs already starts, and the handlers report the wider access (handlers/decide/users/wider-access.ts).

# The exit code after which the handlers tell the pod whether its group runs.
HA_ONLY_IF_RUNNING=78

# cannot_keep WHY: refuses the start, unless the group runs already. The sentinels show that by naming a master. When all
# of them have lost their state, the handlers show it with an annotation of this pod.
cannot_keep() {
  ask
  tries=0
  while [ -z "$named" ] && [ ! -s "$HA_POD_INFO/group-runs" ]; do
    [ $((tries += 1)) -le 20 ] || (die "refused: $1") || exit $HA_ONLY_IF_RUNNING
    nap
  done
  log "error: $1"
}

# True if the last line `bind` has only loopback addresses.
binds_loopback() {
  flatten "$draft" | tr -d "\"'\r" | LC_ALL=C awk -v ours="$HA_BIND" '
    tolower($1) == "bind" {
      is_local = 1
      for (i = 2; i <= NF; i++) if ($i == ours || $i !~ /^-?(127\.[0-9.]+|::1|localhost)$/) is_local = 0
    }
    END { exit !is_local }'
}

# True if protected mode keeps other hosts out. A password ends it, and in Redis 6.2 so does a line `bind`.
is_protected_mode() {
  setting bind
  [ -z "$value" ] || [ "$major" -ge 7 ] || return 1
  setting protected-mode no
  [ "$(yes_or_no "$value")" = yes ] && [ -z "${REDIS_HA_PASSWORD:-}" ]
}

# check_reach: for a server that would keep other pods out, sets `overridden` to the setting that does so.
# shellcheck disable=SC2034 # for boot_report
check_reach() {
  setting port
  if [ "$value" = 0 ] && [ -z "$HA_TLS" ]; then
    overridden=port
    cannot_keep "the configuration has 'port 0', but a group lets other pods connect to port $HA_PORT without TLS. For TLS only, set the annotation redis-ha.io/tls. To open that port, remove the line"
  elif binds_loopback; then
    overridden=bind
    cannot_keep "the configuration's line 'bind' keeps other pods out, but a group must let them connect. To allow that, remove the line. A password or the annotation redis-ha.io/network-policy then limits who gets in"
  elif is_protected_mode; then
    overridden=protected-mode
    cannot_keep "the configuration's 'protected-mode yes' keeps other pods out, but a group without a password lets all of them in. Give the server a password, or change the line to 'protected-mode no'"
  fi
}

# check_password_readers ACL_LIST: a replica needs the password of `default` in the setting masterauth. A configuration that
# has it only in an ACL rule hides it from CONFIG GET. mayReadPassword in model/users/acl-rules.ts has the same rule.
check_password_readers() {
  setting requirepass
  [ -n "${REDIS_HA_PASSWORD:-}" ] && [ -z "$HA_OPEN_USER_LINE" ] && [ "$value" != "$REDIS_HA_PASSWORD" ] || return 0
  readers=$(line "$1" | LC_ALL=C awk '
    function allows(command,   i, word, now, before) {
      for (i = 3; i <= NF; i++) {
        word = $i
        if (sub(/^\(/, "", word)) { before = before || now; now = 0 }
        sub(/\)$/, "", word)
        if (word ~ "^[+-](@all|@admin|@dangerous|@slow|" command ")$") now = word ~ /^\+/
      }
      return before || now
    }
    $1 == "user" && $2 != "default" && !/ off / && allows("config|config[|]get") && !allows("acl|acl[|]setuser") { printf "%s ", $2 }' | cut -c 1-200)
  [ -z "$readers" ] ||
    cannot_keep "in a group, CONFIG GET shows the password of the user 'default', and these users may run it: ${readers% }. Add -config|get at the end of their rules (Redis 6.2: remove +config|get)"
}
