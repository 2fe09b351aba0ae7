# Imitates charts that run one Redis pod without a volume by default: valkey-io, groundhog2k, Argo CD and Harbor.
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }}-redis, annotations: { redis-ha.io/cluster: cache } }
spec:
  selector: { app.kubernetes.io/instance: {{ .Release.Name }} }
  ports: [{ port: 6379, targetPort: redis }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ .Release.Name }}-redis }
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector: { matchLabels: { app.kubernetes.io/instance: {{ .Release.Name }} } }
  template:
    metadata:
      labels: { app.kubernetes.io/instance: {{ .Release.Name }} }
      annotations:
        checksum/config: {{ .Values.checksum | quote }}
        redis-ha.io/cluster: cache
        redis-ha.io/master-service: {{ .Release.Name }}-redis
        redis-ha.io/auth: none
        redis-ha.io/replicas: "3"
    spec:
      containers:
        - name: {{ .Release.Name }}-redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          ports: [{ name: redis, containerPort: 6379 }]
          startupProbe: { exec: { command: [sh, -c, "redis-cli ping | grep PONG"] }, periodSeconds: 2, failureThreshold: 5 }
          livenessProbe: { exec: { command: [sh, -c, "redis-cli ping | grep PONG"] }, periodSeconds: 5 }
