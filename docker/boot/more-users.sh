# shellcheck shell=sh
# The Redis users of applications, from the Secret that the annotation `redis-ha.io/users-from` names. The file
# users.acl has the format of a Redis ACL file. The kubelet updates the file some time after the Secret has changed.

check_more_users() {
  [ -z "$HA_USERS" ] || [ -n "$HA_CLI" ] ||
    die "refused: the annotation redis-ha.io/users-from needs redis-cli or valkey-cli in the image; add one of them to the image, or remove the annotation"
}

# apply_users: applies users.acl to the server, after the server starts and whenever the file changes. Deletes users
# that were removed from the file. A missing file changes nothing, because the Secret may have been deleted by mistake.
# Sets `pending` to yes if the server does not answer yet, so that watch.sh tries again soon.
apply_users() {
  pending=no
  [ -n "$HA_USERS" ] && [ -r "$HA_USERS/users.acl" ] || return 0
  wanted=$(cat "$HA_USERS/users.acl")
  [ "=$wanted" != "${applied:-}" ] || return 0
  # Clear `applied` until this attempt succeeds, because a failed attempt can leave the users partly changed.
  applied='' pending=yes
  [ -n "$(cli 1 "$HA_LOCAL" "$HA_PORT" ping)" ] || return 0
  pending=no problem='' present=' '
  while IFS= read -r rule || [ -n "$rule" ]; do
    set -f
    # shellcheck disable=SC2086 # the words of an ACL rule have no quotes
    case $rule in '' | '#'*) ;; *) set_user $rule ;; esac
    set +f
  done <<END
$(printf '%s\n' "$wanted" | tr -d '\r')
END
  [ -n "$problem" ] || delete_former_users
  if [ -n "$problem" ]; then
    say "cannot set the users of $HA_USERS/users.acl, and tries again: $problem"
    return 0
  fi
  applied="=$wanted" managed_users=$present
  log "applied $HA_USERS/users.acl"
}

# delete_former_users: deletes the users that apply_users created earlier and that are no longer in users.acl. Sets
# `problem` if the server does not confirm a deletion.
delete_former_users() {
  set -f
  for name in ${managed_users:-}; do
    case $present in *" $name "*) continue ;; esac
    reply=$(cli 5 "$HA_LOCAL" "$HA_PORT" acl deluser "$name")
    case $reply in 0 | 1) ;; *) problem=${reply:-no answer} ;; esac
  done
  set +f
}

# set_user user NAME RULE…: replaces all rules of one user. The arguments are the words of one line of users.acl. If the
# server refuses a rule, the user keeps its previous rules.
set_user() {
  if [ "$1" != user ] || [ $# -lt 3 ]; then
    log "error: a line of $HA_USERS/users.acl does not have the form 'user NAME RULES', and is ignored"
    return 0
  fi
  name=$2
  # shellcheck disable=SC2154 # from users.sh
  case $name in
  default | "$HA_SYSTEM_USER" | "$HA_REPLICA_USER")
    log "error: $HA_USERS/users.acl has rules for the user '$name' of redis-ha, which are ignored; use another name"
    return 0
    ;;
  esac
  present="$present$name "
  case ${managed_users:-} in *" $name "*) ;; *) managed_users="${managed_users:- }$name " ;; esac
  shift 2
  count=$#
  while [ $count -gt 0 ]; do
    # Send the hash instead of the password, because `ps` shows arguments.
    case $1 in '>'*) set -- "$@" "#$(hash_of "${1#>}")" ;; *) set -- "$@" "$1" ;; esac
    shift
    count=$((count - 1))
  done
  # Without `resetchannels`, Redis 6.2 lets a new user publish on all channels. The user could then forge a Sentinel
  # hello message that announces another master.
  reply=$(cli 5 "$HA_LOCAL" "$HA_PORT" acl setuser "$name" reset resetchannels "$@")
  case $reply in
  OK) ;;
  *'ACL SETUSER'*)
    # Keep passwords out of the log. The error quotes the invalid word, which may be a password without its `>` prefix.
    # So log the server's error only if that word begins like an ACL rule.
    case ${reply#*modifier \'} in
    [-+~\&%@\(]*) ;;
    *) reply="a word is no rule; a password needs '>' before it" ;;
    esac
    log "error: the server refuses the rules of the user '$name' in $HA_USERS/users.acl: $reply"
    ;;
  *) problem=${reply:-no answer} ;;
  esac
}
