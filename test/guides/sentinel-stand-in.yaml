# A stand-in for the release `shop` of Bitnami's Redis chart with sentinel.enabled=true: real Redis and real Sentinel, in the
# chart's shape. Its Service leads to all pods, the pods announce host names, a starting pod asks that Service for the master,
# and a master that ends asks it for a failover. The scripts are our own, and down-after is 5 s instead of the chart's 60 s.
apiVersion: v1
kind: Secret
metadata:
  name: shop-redis
  labels: { app.kubernetes.io/instance: shop, app.kubernetes.io/name: redis }
stringData: { redis-password: old-password }
---
apiVersion: v1
kind: Service
metadata:
  name: shop-redis
  labels: &labels { app.kubernetes.io/instance: shop, app.kubernetes.io/name: redis, app.kubernetes.io/component: node }
spec:
  selector: *labels
  ports: [{ name: tcp-redis, port: 6379 }, { name: tcp-sentinel, port: 26379 }]
---
apiVersion: v1
kind: Service
metadata:
  name: shop-redis-headless
  labels: &labels { app.kubernetes.io/instance: shop, app.kubernetes.io/name: redis }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: *labels
  ports: [{ name: tcp-redis, port: 6379 }, { name: tcp-sentinel, port: 26379 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop-redis
  labels: &labels { app.kubernetes.io/instance: shop, app.kubernetes.io/name: redis }
spec:
  podSelector: { matchLabels: *labels }
  ingress: [{ ports: [{ port: 6379 }, { port: 26379 }] }]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-redis-scripts
  labels: { app.kubernetes.io/instance: shop, app.kubernetes.io/name: redis }
data:
  lib.sh: |
    export REDISCLI_AUTH=$REDIS_PASSWORD
    domain=shop-redis-headless.$NAMESPACE.svc.cluster.local
    self=$POD.$domain
    sentinel() { timeout 3 redis-cli -h shop-redis -p 26379 sentinel "$1" mymaster; }
    master() { sentinel get-master-addr-by-name | grep '\.' || echo "shop-redis-node-0.$domain"; }
  redis.sh: |
    . /scripts/lib.sh
    master=$(master)
    [ "$master" = "$self" ] || set -- --replicaof "$master" 6379
    exec redis-server /scripts/redis.conf --requirepass "$REDIS_PASSWORD" --masterauth "$REDIS_PASSWORD" \
      --replica-announce-ip "$self" "$@"
  redis.conf: |
    dir /data
    appendonly yes
    save ""
    rename-command FLUSHDB ""
    rename-command FLUSHALL ""
  sentinel.sh: |
    . /scripts/lib.sh
    until timeout 3 redis-cli -h "$self" ping; do sleep 1; done
    cat > /tmp/sentinel.conf <<END
    requirepass $REDIS_PASSWORD
    sentinel myid $(printf %040d "${POD##*-}")
    sentinel resolve-hostnames yes
    sentinel announce-hostnames yes
    sentinel announce-ip $self
    sentinel monitor mymaster $(master) 6379 2
    sentinel auth-pass mymaster $REDIS_PASSWORD
    sentinel down-after-milliseconds mymaster 5000
    END
    exec redis-server /tmp/sentinel.conf --sentinel
  stop.sh: |
    . /scripts/lib.sh
    redis-cli role | grep -qx master || exit 0
    [ "$1" = wait ] || redis-cli client pause 30000 write
    for try in 1 2 3 4 5 6 7 8; do
      [ "$(master)" = "$self" ] || break
      [ "$1" = wait ] || [ "$answer" = OK ] || answer=$(sentinel failover)
      sleep 2
    done
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop-redis-node
  labels: &labels { app.kubernetes.io/instance: shop, app.kubernetes.io/name: redis, app.kubernetes.io/component: node }
spec:
  replicas: 3
  serviceName: shop-redis-headless
  selector: { matchLabels: *labels }
  template:
    metadata: { labels: *labels }
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          command: [sh, /scripts/redis.sh]
          env: &env
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: REDIS_PASSWORD, valueFrom: { secretKeyRef: { name: shop-redis, key: redis-password } } }
          ports: [{ name: redis, containerPort: 6379 }]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 }
          lifecycle: { preStop: { exec: { command: [sh, /scripts/stop.sh] } } }
          volumeMounts: [{ name: scripts, mountPath: /scripts }, { name: redis-data, mountPath: /data }]
        - name: sentinel
          image: docker.io/library/redis:7
          command: [sh, /scripts/sentinel.sh]
          env: *env
          ports: [{ name: redis-sentinel, containerPort: 26379 }]
          readinessProbe: { tcpSocket: { port: 26379 }, periodSeconds: 2 }
          lifecycle: { preStop: { exec: { command: [sh, /scripts/stop.sh, wait] } } }
          volumeMounts: [{ name: scripts, mountPath: /scripts }]
      volumes: [{ name: scripts, configMap: { name: shop-redis-scripts } }]
  volumeClaimTemplates:
    - metadata: { name: redis-data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
