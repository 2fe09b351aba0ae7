{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# This role allows reading passwords and certificates. It is installed without a binding: the handlers bind it in each
# namespace with a group. With `--only-named-secrets` the role has no rules (docs/design/security.md).
# `auth: container` reads a redis.conf, and patches the copy of its password; handlers-policy.yaml allows no other patch.
# An adoption asks when the ConfigMaps and Secrets of the plain Redis were last written.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-secrets
  labels:
    app.kubernetes.io/name: redis-ha
{{- if .Values.onlyNamedSecrets }}
rules: []
{{- else }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get]
{{- end }}
---
# Refuses a RoleBinding of redis-ha in a namespace that has no pod of a group. The handlers cannot bypass this check,
# because they can neither create such a pod nor give a pod the label redis-ha.io/instance.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-secrets
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: v1
    kind: Pod
  matchConstraints:
    # Check only the RoleBindings of redis-ha. matchConditions would not work here: if paramRef finds no pod, Kubernetes
    # denies the request before it evaluates them. The handlers cannot omit this label, because the policy
    # redis-ha-handlers-objects requires it.
    objectSelector:
      matchLabels:
        app.kubernetes.io/managed-by: redis-ha
    resourceRules:
      - apiGroups: [rbac.authorization.k8s.io]
        apiVersions: [v1]
        resources: [rolebindings]
        operations: [CREATE]
  validations:
    - expression: params != null
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-secrets
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-secrets
  validationActions: [Deny]
  paramRef:
    parameterNotFoundAction: Deny
    selector:
      matchExpressions:
        - key: redis-ha.io/instance
          operator: Exists
