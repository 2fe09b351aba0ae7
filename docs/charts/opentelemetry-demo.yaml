# Values for the chart opentelemetry-demo 0.41.0, for its Valkey. The release is named `shop`.
components:
  valkey-cart:
    replicas: 3
    podAnnotations:
      redis-ha.io/cluster: cache
      redis-ha.io/master-service: valkey-cart
      redis-ha.io/auth: none
    service:
      annotations: { redis-ha.io/cluster: cache }
