# A Deployment with one pod and a Service with its own selector, as many charts write them. The annotations turn the
# Deployment into a group, and the Service into its master Service. Clients still connect to the Service `cache`.
apiVersion: v1
kind: Service
metadata:
  name: cache
  annotations:
    redis-ha.io/cluster: cache
spec:
  selector:
    app: cache
  ports:
    - port: 6379
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache
spec:
  replicas: 1
  selector:
    matchLabels:
      app: cache
  template:
    metadata:
      labels:
        app: cache
      annotations:
        redis-ha.io/cluster: cache
        redis-ha.io/master-service: cache
        redis-ha.io/replicas: "3"
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          ports:
            - containerPort: 6379
