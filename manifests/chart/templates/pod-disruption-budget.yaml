{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis-ha
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  maxUnavailable: 1
  # An unhealthy pod must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: server
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis-ha-handlers
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  maxUnavailable: 1
  # An unhealthy pod must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: handlers
    # Separate handlers have their own budgets, so that one tenant's crashing handlers cannot block a drain.
    matchExpressions:
      - key: redis-ha.io/handlers-for
        operator: DoesNotExist
