{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# A request to the subresource `scale` has only the number of pods, so the webhook reads the workload to check it. By
# default the role is bound cluster-wide. With manifests/overlays/chosen-namespaces, you bind it in each namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-scale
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
  # Before it promises claims instead of a hand-made volume or a hostPath, it checks that there is a default class.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list]
{{- if and (ne (toString .Values.allNamespaces) "false") (not .Values.onlyNamespaces) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha-scale
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-scale
subjects:
  - kind: ServiceAccount
    name: redis-ha-webhook
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- range .Values.onlyNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha-scale
  namespace: {{ . | quote }}
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-scale
subjects:
  - kind: ServiceAccount
    name: redis-ha-webhook
    namespace: {{ $.Release.Namespace }}
{{- end }}
