# The quickstart with redis_exporter beside each server (docs/monitoring.md).
# The annotation redis-ha.io/exporter is the shorter way.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache
spec:
  replicas: 3
  selector:
    matchLabels:
      app: cache
  template:
    metadata:
      labels:
        app: cache
      annotations:
        redis-ha.io/cluster: cache
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          ports:
            - containerPort: 6379
        # It has no readiness probe, because a failed exporter must not take the master out of its Service.
        - name: exporter
          image: docker.io/oliver006/redis_exporter:v1.88.0
          imagePullPolicy: IfNotPresent
          env:
            - name: REDIS_ADDR
              value: redis://127.0.0.1:6379
            # With /scrape, any caller could read keys, or make the exporter send the password to another server.
            - name: REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT
              value: "true"
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: cache-redis-ha
                  key: password
          ports:
            - name: metrics
              containerPort: 9121
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
            limits:
              memory: 64Mi
