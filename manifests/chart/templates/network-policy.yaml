{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/chart.ts names. */}}
{{- if .Values.networkPolicy.apiServer }}
# The kubelet can always reach the pods of its node, so the probes need no rule.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  namespace: {{ .Release.Namespace }}
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
  policyTypes: [Ingress]
  ingress:
    # Admission reviews, and the requests of `redis-ha status` and `redis-ha dashboard`.
    - from:
        {{- range .Values.networkPolicy.apiServer }}
        - ipBlock:
            cidr: {{ . }}
        {{- end }}
        # Some hosted control planes connect through an agent in kube-system.
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
      ports:
        - port: 8443
        - port: 8080
    # Prometheus.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 8080
{{- end }}
