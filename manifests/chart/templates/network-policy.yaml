{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
{{- if .Values.networkPolicy.apiServer }}
{{- $port := (.Values.webhook).port | default 8443 | int }}
{{- $hostNetwork := (.Values.webhook).hostNetwork | default false }}
{{- $adminPort := ternary (add1 $port | int) 8080 $hostNetwork }}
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
        - port: {{ $port }}
        - port: 8080
    # Prometheus.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 8080
{{- end }}
