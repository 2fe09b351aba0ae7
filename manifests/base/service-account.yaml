# The handlers use this ServiceAccount.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-ha
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-ha-webhook
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
