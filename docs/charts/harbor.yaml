# Values for the chart harbor 1.4.0-dev, for its Redis. The release is named `shop`.
# The chart has no value for annotations of this Service. On a cluster of many tenants, run this command after
# `helm install`, or before `helm upgrade`:
#   kubectl annotate service shop-harbor-redis redis-ha.io/cluster=cache
redis:
  podAnnotations:
    redis-ha.io/cluster: cache
    redis-ha.io/master-service: shop-harbor-redis
    redis-ha.io/auth: none
    redis-ha.io/replicas: "3"
