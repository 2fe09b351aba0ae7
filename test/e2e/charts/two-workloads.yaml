# Imitates Bitnami's chart: the master and the replicas each have their own StatefulSet and their own Service.
{{- range $component, $replicas := dict "master" 1 "replica" 2 }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ $.Release.Name }}-redis{{ if eq $component "replica" }}-replicas{{ end }}, annotations: { redis-ha.io/cluster: cache } }
spec:
  selector: { app.kubernetes.io/instance: {{ $.Release.Name }}, app.kubernetes.io/component: {{ $component }} }
  ports: [{ port: 6379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ $.Release.Name }}-redis-{{ $component }} }
spec:
  replicas: {{ $replicas }}
  serviceName: {{ $.Release.Name }}-redis
  selector: { matchLabels: { app.kubernetes.io/instance: {{ $.Release.Name }}, app.kubernetes.io/component: {{ $component }} } }
  template:
    metadata:
      labels: { app.kubernetes.io/instance: {{ $.Release.Name }}, app.kubernetes.io/component: {{ $component }} }
      annotations:
        checksum/config: {{ $.Values.checksum | quote }}
        redis-ha.io/cluster: cache
        redis-ha.io/master-service: {{ $.Release.Name }}-redis
        redis-ha.io/auth: none
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          args: [--save, "60", "1"]
          ports: [{ containerPort: 6379 }]
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
{{- end }}
