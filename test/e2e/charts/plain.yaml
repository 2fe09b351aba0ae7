# Imitates a chart of one pod that is installed without redis-ha, and gets `podAnnotations` later.
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }}-redis }
spec:
  selector: { app.kubernetes.io/instance: {{ .Release.Name }} }
  publishNotReadyAddresses: false
  ports: [{ port: 6379 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ .Release.Name }}-redis }
spec:
  replicas: 1
  selector: { matchLabels: { app.kubernetes.io/instance: {{ .Release.Name }} } }
  template:
    metadata:
      labels: { app.kubernetes.io/instance: {{ .Release.Name }} }
      annotations: {{ .Values.podAnnotations | toJson }}
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          ports: [{ containerPort: 6379 }]
