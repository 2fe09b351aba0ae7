# Each pod of a Deployment gets a claim like the one in its template (docs/design/data.md). A new claim can bind any
# available volume, so this role is installed without a binding: the handlers bind it in each namespace in which a group
# needs claims. The policy in secret-rights.yaml refuses that in a namespace without a group.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-claims
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [create]
