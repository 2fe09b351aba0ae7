# shellcheck shell=sh
# The Redis users of a group with the annotation `redis-ha.io/users: separate` (docs/design/security.md). `npm run manifests`
# copies the names and rules from model/users/separate-users.ts.

HA_REPLICA_USER=redis-ha-replica
HA_APPLICATION_RULES='clearselectors ~* &* +@all -replicaof -slaveof -failover -psync -sync -replconf -shutdown -acl -module -debug -publish -spublish (~* resetchannels &[^_]* &_ &_[^_]* &__ &__[^s]* +publish +spublish)'
HA_DISCOVERY_RULES='resetkeys &* -@all +ping +info +role +client -client|kill -client|pause -client|unpause +hello +command +subscribe +psubscribe +unsubscribe +punsubscribe +sentinel|get-master-addr-by-name +sentinel|master +sentinel|masters +sentinel|replicas +sentinel|slaves +sentinel|sentinels +sentinel|myid +sentinel|ckquorum'

hash_of() { printf '%s' "$1" | sha256sum | cut -c 1-64; }

# user_lines RULES: prints the configuration lines that define the user `default` and the system user, for Redis or
# Sentinel. RULES are the ACL rules of `default`. Passwords are written as hashes.
user_lines() {
  line "user default on #$(hash_of "$REDIS_HA_PASSWORD") $1"
  line "user $HA_SYSTEM_USER on #$(hash_of "$HA_SYSTEM_PASSWORD") ~* &* +@all"
}

# replication_lines: defines the user with which replicas log in, and makes this server log in to its master as that
# user. These lines are not in user_lines, because a sentinel must not get them.
replication_lines() {
  replica_password=$(hash_of "replica $HA_SYSTEM_PASSWORD")
  line "user $HA_REPLICA_USER on #$(hash_of "$replica_password") -@all +ping +replconf +psync +sync"
  line "masteruser $HA_REPLICA_USER"
  line "masterauth $replica_password"
}

# check_separate_users: refuses to start if the server or its configuration cannot work with `users: separate`
check_separate_users() {
  [ -n "$HA_SYSTEM_PASSWORD" ] || return 0
  # shellcheck disable=SC2154 # from server.sh
  [ "$major" -ge 7 ] ||
    die "refused: the annotation redis-ha.io/users: separate needs Redis 7 or newer, or Valkey; this is version $major.$minor. Use a newer image, or remove the annotation"
  default_user
  [ "$default_user_source" = requirepass ] ||
    die "refused: the configuration has its own rules for the user 'default' (an aclfile, or a line 'user default'), and the annotation redis-ha.io/users: separate sets these rules too; remove one of the two"
}
