# Three Deployments form one group: the first master, the sentinels and the replicas. The folder three-deployments/ has
# one file for each Deployment. You can apply those files in any order.

# The preferred first master. After a failover it becomes a replica.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache-first
spec:
  replicas: 1
  selector:
    matchLabels:
      app: cache-first
  template:
    metadata:
      labels:
        app: cache-first
      annotations:
        redis-ha.io/cluster: cache
        redis-ha.io/role: master
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          ports:
            - containerPort: 6379
---
# Three sentinels. Any two of them can elect a master.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache-sentinel
spec:
  replicas: 3
  selector:
    matchLabels:
      app: cache-sentinel
  template:
    metadata:
      labels:
        app: cache-sentinel
      annotations:
        redis-ha.io/cluster: cache
        redis-ha.io/role: sentinel
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          ports:
            - containerPort: 26379
---
# Replicas. If the master fails, one of them becomes master.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache-replica
spec:
  replicas: 2
  selector:
    matchLabels:
      app: cache-replica
  template:
    metadata:
      labels:
        app: cache-replica
      annotations:
        redis-ha.io/cluster: cache
        redis-ha.io/role: replica
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          ports:
            - containerPort: 6379
