# A group that follows the checklist in docs/production.md. It holds about 350 MB of data; docs/sizing.md has the rules
# for other sizes. Clients connect to store-master with TLS, and find the password in the Secret store-redis-ha.
#
# Before you apply it:
# 1. Let the namespace enforce Pod Security:
#      kubectl label namespace NAMESPACE pod-security.kubernetes.io/enforce=restricted
# 2. Create the Secret store-tls, with a certificate for store-master.NAMESPACE.svc (docs/tls.md).
# 3. Create the Secret store-archive, and put your own bucket into redis-ha.io/archive below (docs/archive.md):
#      kubectl create secret generic store-archive --from-literal=AWS_ACCESS_KEY_ID=… --from-literal=AWS_SECRET_ACCESS_KEY=…
#
# Afterwards, `redis-ha doctor store` checks the result. redis-ha itself creates the password, the Services for clients
# and the PodDisruptionBudget, and spreads the pods over nodes and zones.
apiVersion: v1
kind: Service
metadata:
  name: store
spec:
  # The StatefulSet needs this Service for the DNS names of its pods. Clients do not use it.
  clusterIP: None
  selector:
    app: store
  ports:
    - name: redis
      port: 6379
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  serviceName: store
  # Two of three pods can still elect a master.
  replicas: 3
  # A pod that cannot start does not keep the others down.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: store
  template:
    metadata:
      labels:
        app: store
      annotations:
        redis-ha.io/cluster: store
        redis-ha.io/tls: secret:store-tls
        # Replication is no backup. With an archive you can return to any second of the last seven days.
        redis-ha.io/archive: s3://my-bucket/store
        redis-ha.io/archive-secret: store-archive
    spec:
      # A master that is deleted hands its role over, and saves its data, within this time.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: redis
          # Never "latest": an older server cannot read the data of a newer one.
          image: docker.io/library/redis:7
          # A full server refuses writes. If every key may be lost, use --maxmemory-policy allkeys-lru.
          args: [--appendonly, "yes", --maxmemory, 512mb, --maxmemory-policy, noeviction]
          ports:
            - name: redis
              containerPort: 6379
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
            # Twice maxmemory, for snapshots. No CPU limit: a throttled server can be taken for dead.
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 4Gi
