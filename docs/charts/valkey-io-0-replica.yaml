# Values for the chart valkey 0.11.0 of valkey-io with replicas and a password. The release is named `shop`.
replica:
  enabled: true
  replicas: 2
  persistence: { size: 1Gi }
auth:
  enabled: true
  aclUsers: { default: { permissions: "~* &* +@all", password: change-me } }
podAnnotations:
  redis-ha.io/cluster: cache
  redis-ha.io/master-service: shop-valkey
  redis-ha.io/auth: secret:shop-valkey-auth/default-password
service:
  annotations: { redis-ha.io/cluster: cache }
