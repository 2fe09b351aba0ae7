# shellcheck shell=sh
# shellcheck disable=SC2154 # server, folder and draft come from server.sh
# Checks that the Redis user `default` has the group's password and the needed rights. Sentinel, the replicas and
# redis-ha log in as this user, unless the group has `users: separate` (see users.sh).

# default_user: finds where the user `default` is defined. Sets `default_user_source` to the first value that applies:
# - "aclfile": the configuration names an ACL file.
# - "config": the configuration has a line `user default`.
# - "requirepass": only the lines that redis-ha adds define the user.
# An ACL file or a line `user default` overrides the setting requirepass (acl.c: ACLLoadUsersAtStartup).
default_user() {
  default_user_source=requirepass
  setting user:default
  [ -z "$value" ] || default_user_source=config
  setting aclfile
  [ -z "$value" ] || default_user_source=aclfile
}

# Prints the commands that Sentinel, the replicas and redis-ha send to Redis. Each has enough arguments for ACL DRYRUN.
needed_commands() {
  cat <<END
ping
info
role
multi
exec
config get save
config set save ""
config rewrite
client setname x
client kill type normal
client pause 1
client unpause
script kill
subscribe __sentinel__:hello
publish __sentinel__:hello x
slaveof no one
replicaof no one
replconf ack 0
psync ? -1
END
}

# check_default_user: refuses to start unless the user `default` may run the needed commands and has the group's
# password (with `auth: none`: no password). The meaning of an ACL rule depends on the server's version. So this
# function tests the rules on a temporary server, which has no TCP port and no data.
check_default_user() {
  default_user
  setting aclfile
  file=$value
  # The server resolves a relative path in its data folder.
  case $file in '' | /*) ;; *) file=$dir/$file ;; esac
  case $default_user_source in
  requirepass) return 0 ;;
  aclfile) where="the aclfile $file" ;;
  config) where="the configuration's line 'user default'" ;;
  esac
  [ -n "$HA_CLI" ] ||
    die "refused: $where defines the user 'default', and redis-ha needs redis-cli or valkey-cli in the image to check it; add one of them to the image, or remove these rules"
  [ -z "$file" ] || [ -r "$file" ] || die "refused: cannot read the aclfile $file as user $(id -u)"

  socket=$folder/check.sock
  rules=$folder/.check.acl
  rm -f "$socket"
  checker=redis-ha-check-$$
  {
    flatten "$draft" | LC_ALL=C grep -iE "^[[:space:]]*[\"']?(user|role|loadmodule|acl-pubsub-default)[\"']?[[:space:]]"
    if [ -n "$file" ]; then
      { cat -- "$file" && echo && echo "user $checker on nopass ~* &* +@all"; } >"$rules"
      line "aclfile $(quote "$rules")"
    else
      echo "user $checker on nopass ~* &* +@all"
    fi
    printf '%s\n' 'port 0' "unixsocket $(quote "$socket")" 'unixsocketperm 700' "dir $(quote "$folder")" 'save ""' 'appendonly no' 'daemonize no'
  } >"$folder/.check.conf"
  "$server" "$folder/.check.conf" >"$folder/.check.log" 2>&1 &
  server_pid=$!
  tries=0
  while [ $tries -lt 1500 ] && [ ! -S "$socket" ] && kill -0 "$server_pid" 2>/dev/null; do
    tries=$((tries + 1))
    blink
  done
  # Log in twice: with the group's password, and with a wrong password. The second login succeeds only if the user
  # `default` needs no password. The markers LOGIN and ANONYMOUS let check_replies find the two replies in the output.
  answer=$(
    {
      echo "auth $checker x"
      echo 'acl list'
      needed_commands | sed 's/^/acl dryrun default /'
      echo 'echo LOGIN'
      line "auth default $(quote "${REDIS_HA_PASSWORD:-}")"
      echo 'echo ANONYMOUS'
      echo 'auth default redis-ha-not-the-password'
      echo 'echo END'
    } | (unset REDISCLI_AUTH VALKEYCLI_AUTH && limited 20 "$HA_CLI" -s "$socket" 2>&1)
  )
  kill "$server_pid" 2>/dev/null
  wait "$server_pid" 2>/dev/null
  # Extract the server's error message. Remove the ACL rules that it quotes, because they may contain a password.
  reason=$(grep -iE 'acl|error' "$folder/.check.log" | grep -v '>>>' | sed -E "s/^[0-9]+:[A-Z] .{24} [*#] //; s/'[<>#!][^']*'/'…'/g" | tail -n 1 | cut -c 1-400)
  rm -f "$folder/.check.conf" "$rules" "$folder/.check.log" "$socket"
  check_replies
  check_password_readers "$answer"
}

# check_replies: checks the temporary server's replies in `answer`. If they show problems, the script exits with an
# error that names the most harmful problem.
check_replies() {
  case $answer in
  *ANONYMOUS*END*) ;;
  *) die "refused: the server does not accept the users of $where${reason:+: $reason}" ;;
  esac
  anonymous=${answer##*ANONYMOUS}
  login=${answer##*LOGIN}
  login=${login%%ANONYMOUS*}
  advice="user default on #SHA256 ~* &* +@all"
  hash="SHA256 is the output of: kubectl -n ${HA_GROUP%%.*} get secret ${REDIS_HA_CLUSTER:-${HA_GROUP#*.}}-redis-ha -o jsonpath='{.data.password}' | base64 -d | sha256sum (if the annotation redis-ha.io/auth names another Secret and key, use those)"
  # Such a user fails both logins, whatever its password is.
  case $answer in
  *'user default off'*)
    die "refused: $where turns the user 'default' off, but Sentinel, the replicas and redis-ha log in as this user. Give the group a password, if it has none, and change the line to: $advice -- $hash"
    ;;
  esac
  case ${HA_OPEN_USER_LINE:+optional }${REDIS_HA_PASSWORD:+password}:$anonymous in
  optional*:*OK*) ;;
  optional*)
    die "refused: $where gives the user 'default' a password, so the annotation redis-ha.io/auth-optional cannot open this server. Replace the passwords in that rule by the word nopass, or remove the annotation"
    ;;
  password:*OK*)
    die "refused: $where leaves the user 'default' without a password, so this server would be open to any client. If the clients send no password, set the annotation redis-ha.io/auth to none, or redis-ha.io/auth-optional to true. The other way locks out such clients. Add or change this line: $advice -- $hash"
    ;;
  :*OK*) ;;
  :*)
    die "refused: $where gives the user 'default' a password, but redis-ha knows no password of this group; put the password into a Secret and set the annotation redis-ha.io/auth to secret:NAME/KEY"
    ;;
  esac
  case $login in
  *OK*) ;;
  *)
    die "refused: $where has a user 'default' that does not accept the group's password, by which Sentinel, the replicas and redis-ha log in. To keep the clients' password, put it into a Secret and set the annotation redis-ha.io/auth to secret:NAME/KEY. The other way locks out its clients. Change the line to: $advice -- $hash"
    ;;
  esac
  lacking=$(printf '%s\n' "$answer" | sed -nE "s/.*no permissions to run the '([^']*)' command.*/+\1/p; s/.*no permissions to access the '([^']*)' channel.*/\&\1/p" | sort -u | tr '\n' ' ')
  [ -z "$lacking" ] ||
    die "refused: $where has a user 'default' that may not do what Sentinel, the replicas and redis-ha need. Add at the end of its line: $lacking"
}
