# Values for the chart open-webui 16.0.0, for its Redis. The release is named `shop`.
websocket:
  redis:
    pods:
      annotations:
        redis-ha.io/cluster: cache
        redis-ha.io/master-service: shop-open-webui-redis
        redis-ha.io/auth: none
        redis-ha.io/replicas: "3"
    service:
      annotations: { redis-ha.io/cluster: cache }
