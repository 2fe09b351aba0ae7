{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# These permissions let the webhook renew its own certificates and the caBundle. It cannot read pods or any other
# Secret. With cert-manager, the webhook needs no permissions.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-webhook
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [redis-ha]
    verbs: [get, list, watch, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha-webhook
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-webhook
subjects:
  - kind: ServiceAccount
    name: redis-ha-webhook
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-ha-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [redis-ha-webhook-tls]
    verbs: [get, list, watch, patch]
  # The webhook writes Events about the Secret redis-ha-webhook-tls.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-ha-webhook
subjects:
  - kind: ServiceAccount
    name: redis-ha-webhook
    namespace: {{ .Release.Namespace }}
