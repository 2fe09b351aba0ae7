# shellcheck shell=sh
# Configures TLS for a server or a sentinel, maintains the file of trusted CAs, and detects a renewed certificate. The
# kubelet replaces all files in $HA_TLS at once, some time after the Secret has changed. That delay differs from pod to
# pod.

HA_OWN=$HA_HOME/${HA_PART:-redis}

# store_client_certificates VALUE: notes tls-auth-clients for all ports of the pod. The other containers may run as other
# users. The archiver reads the server's file too (archive/sidecar/own-redis.ts).
store_client_certificates() {
  (umask 022 && line "$1" >"$HA_OWN/tls-auth-clients.new") && mv -f "$HA_OWN/tls-auth-clients.new" "$HA_OWN/tls-auth-clients"
}

# client_certificates: prints the value of this pod's server, or else the one that its sentinel has learned, or nothing.
client_certificates() { cat "$HA_HOME/redis/tls-auth-clients" 2>/dev/null || cat "$HA_HOME/sentinel/tls-auth-clients" 2>/dev/null; }

# The user decides whether clients need certificates. A plain server with TLS demands them by default, and its adoption
# must not end that.
choose_client_certificates() {
  [ -n "$HA_TLS" ] || return 0
  setting tls-port 0
  # shellcheck disable=SC2154 # from config.sh
  if [ -n "${REDIS_HA_TLS_ADOPTED:-}" ] && [ "$value" != 0 ]; then setting tls-auth-clients yes; else setting tls-auth-clients no; fi
  store_client_certificates "$(line "$value" | tr '[:upper:]' '[:lower:]')" || die "cannot write to $HA_OWN as user $(id -u)"
}

# port_lines PORT: prints the configuration lines for the port and the certificate. With TLS, the
# plaintext port is disabled.
port_lines() {
  if [ -z "$HA_TLS" ]; then
    echo "port $1"
    return 0
  fi
  echo "port 0"
  echo "tls-port $1"
  echo "tls-cert-file $HA_TLS/tls.crt"
  echo "tls-key-file $HA_TLS/tls.key"
  echo "tls-ca-cert-file $HA_OWN/ca.crt"
  echo "tls-auth-clients $(client_certificates || echo yes)"
  echo "tls-replication yes"
}

# Exits with an error if a TLS file is unreadable, or if redis-cli or valkey-cli does not support TLS.
check_tls() {
  [ -n "$HA_TLS" ] || return 0
  for needed in tls.crt tls.key ca.crt; do
    [ -r "$HA_TLS/$needed" ] || die "cannot read $HA_TLS/$needed as user $(id -u): does the Secret of the annotation redis-ha.io/tls have the key $needed?"
  done
  [ -z "$HA_CLI" ] || "$HA_CLI" --tls --version >/dev/null 2>&1 ||
    die "$HA_CLI does not support TLS: use an image whose server and command line tool support it, such as the official images, or remove the annotation redis-ha.io/tls"
  [ -n "$HA_CLI" ] || log "error: the image has neither redis-cli nor valkey-cli: a renewed certificate is used only after a restart"
}

# True for 30 minutes after a change of the CA. That is enough for all pods to get the new files, and for all sentinels
# to restart.
former_is_fresh() { [ -n "$(find "$HA_OWN/ca.former" -mmin -30 2>/dev/null)" ]; }

# Writes $HA_OWN/ca.crt, the file of trusted CAs. It has the CA of the Secret and, for 30 minutes after a change, also
# the former CA. Without the former CA, this pod would refuse the pods that still have their old certificate.
trust() {
  if [ "$(cat "$HA_TLS/ca.crt")" != "$(cat "$HA_OWN/ca.now" 2>/dev/null)" ]; then
    if [ -f "$HA_OWN/ca.now" ]; then
      mv -f "$HA_OWN/ca.now" "$HA_OWN/ca.former"
      touch "$HA_OWN/ca.former"
    fi
    cat "$HA_TLS/ca.crt" >"$HA_OWN/ca.now"
  fi
  {
    cat "$HA_OWN/ca.now"
    echo
    if former_is_fresh; then cat "$HA_OWN/ca.former"; fi
  } >"$HA_OWN/ca.draft" && chmod 0644 "$HA_OWN/ca.draft" && mv -f "$HA_OWN/ca.draft" "$HA_OWN/ca.crt"
}

# A checksum of the files that a server would load if it started now.
tls_checksum() { cat "$HA_TLS/tls.crt" "$HA_TLS/tls.key" "$HA_OWN/ca.crt" 2>/dev/null | sha1sum; }

# Prepares TLS before the server starts. Sets `loaded_checksum` to the checksum of the files that the server will load.
begin_tls() {
  [ -n "$HA_TLS" ] || return 0
  check_tls
  trust || die "cannot write $HA_OWN/ca.crt as user $(id -u)"
  use_tls
  loaded_checksum=$(tls_checksum)
}

# to_own SECONDS PORT COMMAND…: sends a command to the server of this pod. Retries with --insecure if no answer comes.
# So even a server with an expired certificate gets the command to load the new certificate. --insecure is safe here,
# because the connection never leaves the pod.
to_own() {
  own_seconds=$1 own_port=$2
  shift 2
  own_reply=$(cli "$own_seconds" "$HA_LOCAL" "$own_port" "$@")
  [ -n "$own_reply" ] || own_reply=$(HA_CLI_TLS="$HA_CLI_TLS --insecure" && cli "$own_seconds" "$HA_LOCAL" "$own_port" "$@")
  printf '%s' "$own_reply"
}

# renewed: true if the TLS files have changed since the server loaded them. Sets `current_checksum`.
renewed() {
  [ -n "$HA_TLS" ] && trust || return 1
  current_checksum=$(tls_checksum)
  [ "$current_checksum" != "$loaded_checksum" ]
}
