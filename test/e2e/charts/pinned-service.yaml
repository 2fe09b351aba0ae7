# Imitates the charts of CloudPirates and of valkey-io with replicas: the Service selects pod 0, and the pods have an
# ACL file, an exporter and volumes.
apiVersion: v1
kind: Secret
metadata: { name: {{ .Release.Name }}-redis }
stringData: { redis-password: "pass word" }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-redis }
data:
  users.acl: |
    user default on #{{ sha256sum "pass word" }} ~* &* +@all
  redis.conf: |
    aclfile /etc/redis/users.acl
    appendonly yes
---
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }}-redis-headless }
spec:
  clusterIP: None
  selector: { app.kubernetes.io/instance: {{ .Release.Name }} }
  ports: [{ port: 6379 }]
---
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }}-redis, annotations: { redis-ha.io/cluster: cache } }
spec:
  selector:
    app.kubernetes.io/instance: {{ .Release.Name }}
    statefulset.kubernetes.io/pod-name: {{ .Release.Name }}-redis-0
  ports: [{ port: 6379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ .Release.Name }}-redis }
spec:
  replicas: 3
  serviceName: {{ .Release.Name }}-redis-headless
  selector: { matchLabels: { app.kubernetes.io/instance: {{ .Release.Name }} } }
  template:
    metadata:
      labels: { app.kubernetes.io/instance: {{ .Release.Name }} }
      annotations:
        checksum/config: {{ .Values.checksum | quote }}
        redis-ha.io/cluster: cache
        redis-ha.io/master-service: {{ .Release.Name }}-redis
        redis-ha.io/auth: secret:{{ .Release.Name }}-redis/redis-password
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          command: [redis-server, /etc/redis/redis.conf]
          ports: [{ containerPort: 6379 }]
          volumeMounts: [{ name: data, mountPath: /data }, { name: config, mountPath: /etc/redis }]
        - name: metrics
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          env:
            - name: REDISCLI_AUTH
              valueFrom: { secretKeyRef: { name: {{ .Release.Name }}-redis, key: redis-password } }
          command: [sh, -c, "trap exit TERM; while redis-cli info stats > /dev/null || true; do sleep 5 & wait $!; done"]
      volumes: [{ name: config, configMap: { name: {{ .Release.Name }}-redis } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
