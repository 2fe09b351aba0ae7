# Values for the chart redis 2.4.4 of groundhog2k. The release is named `shop`.
podAnnotations:
  redis-ha.io/cluster: cache
  redis-ha.io/master-service: shop-redis
  redis-ha.io/auth: none
  redis-ha.io/replicas: "3"
service:
  annotations: { redis-ha.io/cluster: cache }
