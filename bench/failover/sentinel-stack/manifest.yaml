# Runs Redis and Sentinel without redis-ha, and a haproxy in front of Redis. sentinel-stack.ts fills in the password,
# the Redis image, and the node on which haproxy runs.
apiVersion: v1
kind: Service
metadata: { name: redis-0 }
spec:
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: redis-0 }
  ports: [{ name: redis, port: 6379 }, { name: sentinel, port: 26379 }]
---
apiVersion: v1
kind: Service
metadata: { name: redis-1 }
spec:
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: redis-1 }
  ports: [{ name: redis, port: 6379 }, { name: sentinel, port: 26379 }]
---
apiVersion: v1
kind: Service
metadata: { name: redis-2 }
spec:
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: redis-2 }
  ports: [{ name: redis, port: 6379 }, { name: sentinel, port: 26379 }]
---
apiVersion: v1
kind: Service
metadata: { name: haproxy }
spec:
  selector: { app: haproxy }
  ports: [{ port: 6379 }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: scripts }
data:
  lib.sh: |
    number=${HOSTNAME##*-}
    eval "own=\$REDIS_${number}_SERVICE_HOST"
    # Use the master that the first answering sentinel names. Without an answer, use the first pod.
    master=
    for sentinel in "$REDIS_0_SERVICE_HOST" "$REDIS_1_SERVICE_HOST" "$REDIS_2_SERVICE_HOST"; do
      [ "$sentinel" = "$own" ] && continue
      master=$(timeout 1 redis-cli -h "$sentinel" -p 26379 sentinel get-master-addr-by-name mymaster 2>/dev/null | head -n 1)
      [ -n "$master" ] && break
    done
    : "${master:=$REDIS_0_SERVICE_HOST}"
  redis.sh: |
    . /scripts/lib.sh
    set -- redis-server --dir /data --appendonly yes --requirepass "$PASSWORD" --masterauth "$PASSWORD" \
      --replica-announce-ip "$own" --min-replicas-to-write 1 --min-replicas-max-lag 10 --repl-diskless-sync-delay 1
    [ "$master" = "$own" ] || set -- "$@" --replicaof "$master 6379"
    exec "$@"
  sentinel.sh: |
    . /scripts/lib.sh
    cat >/data/sentinel.conf <<END
    port 26379
    protected-mode no
    sentinel announce-ip $own
    sentinel myid $(printf %s "$HOSTNAME" | sha1sum | cut -c 1-40)
    sentinel monitor mymaster $master 6379 2
    sentinel auth-pass mymaster $PASSWORD
    sentinel down-after-milliseconds mymaster 1500
    sentinel failover-timeout mymaster 10000
    sentinel parallel-syncs mymaster 2
    END
    exec redis-sentinel /data/sentinel.conf
  # Both containers run this hook, because the pod's own sentinel leads the switchover. The grace period limits the waits.
  prestop.sh: |
    eval "own=\$REDIS_${HOSTNAME##*-}_SERVICE_HOST"
    sentinel() { redis-cli -p 26379 sentinel "$1" mymaster; }
    # SENTINEL MASTER names the new master only when the replicas follow it.
    is_master() { sentinel master | grep -qxF "$own"; }
    if [ "$1" = redis ] && is_master; then
      REDISCLI_AUTH=$PASSWORD redis-cli client pause 30000 write
      sentinel failover
      # The server ends as soon as a replica is promoted, which sends its clients there.
      while sentinel get-master-addr-by-name | grep -qxF "$own"; do sleep 0.1; done
    else
      while is_master; do sleep 0.5; done
    fi
  haproxy.cfg: |
    global
      maxconn 2000
    defaults
      mode tcp
      timeout connect 4s
      timeout server 330s
      timeout client 330s
      timeout check 2s
    frontend redis
      bind :6379
      default_backend masters
    backend masters
      option tcp-check
      tcp-check connect
      tcp-check send AUTH\ "${PASSWORD}"\r\n
      tcp-check expect string +OK
      tcp-check send info\ replication\r\n
      tcp-check expect string role:master
      tcp-check send QUIT\r\n
      tcp-check expect string +OK
      default-server check inter 1s fall 1 rise 1 on-marked-down shutdown-sessions
      server redis-0 "${REDIS_0_SERVICE_HOST}":6379
      server redis-1 "${REDIS_1_SERVICE_HOST}":6379
      server redis-2 "${REDIS_2_SERVICE_HOST}":6379
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: redis }
spec:
  serviceName: redis
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: redis } }
  template:
    metadata: { labels: { app: redis } }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector: { matchLabels: { app: redis } }
              topologyKey: kubernetes.io/hostname
      containers:
        - name: redis
          image: IMAGE
          imagePullPolicy: IfNotPresent
          command: [sh, /scripts/redis.sh]
          lifecycle: { preStop: { exec: { command: [sh, /scripts/prestop.sh, redis] } } }
          env: [{ name: PASSWORD, value: PASSWORD_VALUE }]
          volumeMounts: [{ name: scripts, mountPath: /scripts }, { name: data, mountPath: /data }]
        - name: sentinel
          image: IMAGE
          imagePullPolicy: IfNotPresent
          command: [sh, /scripts/sentinel.sh]
          lifecycle: { preStop: { exec: { command: [sh, /scripts/prestop.sh, sentinel] } } }
          env: [{ name: PASSWORD, value: PASSWORD_VALUE }]
          volumeMounts: [{ name: scripts, mountPath: /scripts }, { name: sentinel, mountPath: /data }]
      volumes:
        - name: scripts
          configMap: { name: scripts }
        - name: sentinel
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: haproxy }
spec:
  replicas: 1
  selector: { matchLabels: { app: haproxy } }
  template:
    metadata: { labels: { app: haproxy } }
    spec:
      nodeName: NODE
      containers:
        - name: haproxy
          image: docker.io/library/haproxy:2.6
          imagePullPolicy: IfNotPresent
          env: [{ name: PASSWORD, value: PASSWORD_VALUE }]
          volumeMounts: [{ name: config, mountPath: /usr/local/etc/haproxy }]
      volumes:
        - name: config
          configMap: { name: scripts }
