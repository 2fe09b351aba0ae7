# Adds redis_exporter to manifests/examples/production.yaml, which has TLS and meets Pod Security `restricted`
# (docs/monitoring.md).
# The annotation redis-ha.io/exporter is the shorter way.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  template:
    spec:
      containers:
        # This entry keeps the server in the first place, where kubectl looks for it.
        - name: redis
        # It has no readiness probe, because a failed exporter must not take the master out of its Service.
        - name: exporter
          image: docker.io/oliver006/redis_exporter:v1.88.0
          imagePullPolicy: IfNotPresent
          env:
            - name: REDIS_ADDR
              value: rediss://127.0.0.1:6379
            # The certificate names the Service, and this connection never leaves the pod.
            - name: REDIS_EXPORTER_SKIP_TLS_VERIFICATION
              value: "true"
            # With /scrape, any caller could read keys, or make the exporter send the password to another server.
            - name: REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT
              value: "true"
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: store-redis-ha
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
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
