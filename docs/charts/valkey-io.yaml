# Values for the chart valkey 1.x or 0.11.0 of valkey-io. The release is named `shop`.
# The default of 1.x is Recreate, which would end all pods of the group at once.
deploymentStrategy: RollingUpdate
podAnnotations:
  redis-ha.io/cluster: cache
  redis-ha.io/master-service: shop-valkey
  redis-ha.io/auth: none
  redis-ha.io/replicas: "3"
service:
  annotations: { redis-ha.io/cluster: cache }
