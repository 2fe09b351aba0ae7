# Scrapes the exporters that the annotation redis-ha.io/exporter adds, in all namespaces.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: redis-ha-exporter
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      redis-ha.io/has-redis: "true"
  # Any tenant can make a pod that matches, so limit what one pod can store.
  sampleLimit: 20000
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      relabelings:
        # An exporter that a user has added has its own PodMonitor or ServiceMonitor.
        - action: keep
          sourceLabels: [__meta_kubernetes_pod_container_name]
          regex: redis-ha-exporter
        # The metrics of redis-ha have the same label, so that queries can join both.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_label_redis_ha_io_cluster]
          targetLabel: group
      # A tenant's pod must not raise or silence the alerts of redis-ha, or those of the cluster.
      metricRelabelings:
        - action: keep
          sourceLabels: [__name__]
          regex: redis_.*
        - action: drop
          sourceLabels: [__name__]
          regex: redis_ha_.*
