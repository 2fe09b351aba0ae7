# Values for the chart valkey 0.11.0 of valkey-io. The release is named `shop`.
podAnnotations:
  redis-ha.io/cluster: cache
  redis-ha.io/master-service: shop-valkey
  redis-ha.io/auth: none
  redis-ha.io/replicas: "3"
service:
  annotations: { redis-ha.io/cluster: cache }
