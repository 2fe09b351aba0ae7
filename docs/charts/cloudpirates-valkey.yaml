# Values for the chart valkey 0.25.5 of CloudPirates. The release is named `shop`.
architecture: replication
replicaCount: 3
auth: { enabled: false }
podAnnotations:
  redis-ha.io/cluster: cache
  redis-ha.io/master-service: shop-valkey
  redis-ha.io/auth: none
service:
  annotations: { redis-ha.io/cluster: cache }
