# Adds objects for the Prometheus Operator and Grafana: kubectl apply -k manifests/overlays/monitoring
# Without the operator, Prometheus finds the pods by their prometheus.io annotations, and the spec of
# prometheus-rule.yaml is a valid rule file.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: redis-ha-system
resources:
  - pod-monitor.yaml
  - exporter-pod-monitor.yaml
  - prometheus-rule.yaml
configMapGenerator:
  # Grafana's sidecar loads dashboards from ConfigMaps with this label.
  - name: redis-ha-dashboard
    files: [redis-ha.json]
    options:
      disableNameSuffixHash: true
      labels:
        grafana_dashboard: "1"
