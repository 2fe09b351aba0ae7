# The rights in the namespaces of groups: to write, and to get access to Secrets. By default they apply to all namespaces.
# manifests/overlays/chosen-namespaces leaves out the binding, so that you bind this role in each namespace with groups.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-groups
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  # Role labels, sentinel slots and the readiness gate. pods/status cannot change a pod's spec.
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # The three Services of a group. A failover changes the selector of the master Service.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, create, patch]
  # The password of each group.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # To read Secrets, the handlers bind one role. Policies allow that only in a namespace with a group (secret-rights.yaml).
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [create]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [redis-ha-secrets]
    verbs: [bind]
  # The NetworkPolicy that a group can ask for. To retire it, redis-ha patches it so that it selects no pod.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [create, patch]
  # The PodDisruptionBudget of a group. To retire it, redis-ha patches it so that it selects no pod.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, patch]
  # The Deployment of a pod gets the Events about the group. Its selector finds pods that are not injected yet
  # (adoption).
  - apiGroups: [apps]
    resources: [deployments, replicasets]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha-groups
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-groups
subjects:
  - kind: ServiceAccount
    name: redis-ha
    namespace: redis-ha-system
