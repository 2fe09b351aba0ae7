# base/scale-rights.yaml for one namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-ha-scale
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups: [apps]
    resources: [deployments, statefulsets]
    verbs: [get]
  # The pods of a StatefulSet share a host name if its headless Service follows the master (docs/design/kubernetes.md).
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  # The webhook gives a pod of a Deployment the claim that the handlers offer (docs/design/data.md).
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list]
  # It stops an adoption after which a backup job would copy an old snapshot from the PVC.
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha-scale
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-ha-scale
subjects:
  - kind: ServiceAccount
    name: redis-ha-webhook
    namespace: redis-ha-system
