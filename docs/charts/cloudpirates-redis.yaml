# Values for the chart redis 0.34.18 of CloudPirates. The release is named `shop`.
architecture: replication
replicaCount: 3
podAnnotations:
  redis-ha.io/cluster: cache
  redis-ha.io/master-service: shop-redis
  redis-ha.io/auth: secret:shop-redis/redis-password
service:
  annotations: { redis-ha.io/cluster: cache }
