{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
{{- if .Values.separateHandlers }}
{{- range $namespace := .Values.onlyNamespaces }}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: redis-ha-handlers-{{ $namespace }}.groups
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- else }}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: redis-ha-handlers.groups
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
