{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# The cluster-wide rights of the handlers (the Deployment redis-ha-handlers): to see groups, and to write Events about
# them. A test in test/unit/manifests compares all roles with the source code.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  # redis-ha finds groups through their pods.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  # redis-ha disconnects the clients of a former master after that pod has left the master Service's endpoints.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  # redis-ha reads the other NetworkPolicies, so that its own policy never allows traffic that they block.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch]
  # If a user's PodDisruptionBudget selects a group's pods, redis-ha disables its own budget.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch]
  # redis-ha watches for cordoned nodes, so that it can move the master before a drain evicts the master's pod.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
  # Before redis-ha moves a pod, it reads which nodes the pod's volumes allow.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  # redis-ha writes Events. It reads those that say why a pod of a group is not created or does not start.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch, list]
