# The handlers' rights in namespaces with groups: to write objects, and to get access to Secrets. By default the role is
# bound cluster-wide. With manifests/overlays/chosen-namespaces, you bind the role yourself in each namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-groups
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  # The handlers set a pod's role label, sentinel slot annotation and readiness condition. They patch pods/status
  # instead of pods, because a patch of pods/status cannot change the pod's spec.
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # The handlers evict a replica from a crowded node, unless its volume pins it. An admission policy limits evictions to
  # pods of groups (handlers-policy.yaml).
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get]
  # The Services of a group. A failover changes the selector of the master Service.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, create, patch]
  # The conditions of the master Service. handlers-policy.yaml allows nothing else in its status.
  - apiGroups: [""]
    resources: [services/status]
    verbs: [patch]
  # The password of each group.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # To read Secrets and to create claims, the handlers bind a role to their own account. An admission policy allows the
  # binding only in a namespace with a group (secret-rights.yaml).
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [create]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [redis-ha-secrets, redis-ha-claims]
    verbs: [bind]
  # The optional NetworkPolicy of a group. Instead of deleting the policy, redis-ha makes it select no pod.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [create, patch]
  # The PodDisruptionBudget of a group. Instead of deleting the budget, redis-ha makes it select no pod.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, patch]
  # redis-ha finds the Deployment of a pod to attach Events to it. The Deployment's selector also finds the pods that
  # still run without redis-ha, whose data the group copies (docs/adoption.md).
  - apiGroups: [apps]
    resources: [deployments, replicasets, statefulsets]
    verbs: [get]
  # A new workload starts without the data of the former one only if all its claims were deleted (docs/recovery.md).
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list]
  # The handlers annotate and enlarge the claims that they have created (claim-rights.yaml). handlers-policy.yaml allows
  # no others.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [patch]
  # A Deployment gets its other pods after its adoption. handlers-policy.yaml and the webhook limit this right.
  - apiGroups: [apps]
    resources: [deployments/scale]
    verbs: [patch]
  # A roll-out does not exceed its deadline while a pod copies or loads. handlers-policy.yaml allows only that one time.
  - apiGroups: [apps]
    resources: [deployments/status]
    verbs: [patch]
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
