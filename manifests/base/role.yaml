# The rights for the Lease of the handlers. `create` cannot be limited to a name, because the API server authorizes the
# request before it reads the object's name.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-ha
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [redis-ha-handlers]
    verbs: [get, list, watch, update]
  # This Lease exists while groups remain (in-use-policy.yaml).
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [redis-ha-handlers.groups]
    verbs: [get, update, delete]
