{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# The handlers use this ServiceAccount.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-ha
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-ha-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
