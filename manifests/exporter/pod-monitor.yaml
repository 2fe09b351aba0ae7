# Scrapes the exporters of group.yaml, and those of the annotation redis-ha.io/exporter.
# Apply it in the namespace of the group (docs/monitoring.md).
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: redis-exporter
spec:
  selector:
    matchLabels:
      redis-ha.io/has-redis: "true"
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      # The metrics of redis-ha have the same label, so that queries can join both.
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_redis_ha_io_cluster]
          targetLabel: group
