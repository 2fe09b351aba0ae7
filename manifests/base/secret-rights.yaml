# The right to read passwords and certificates. The installation does not bind it. The handlers bind it in each namespace
# with a group (ADR 0090). A group's Secret can have any name, so resourceNames cannot limit this rule.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-secrets
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
---
# Refuses that RoleBinding in a namespace without a pod of a group. The handlers can neither create nor label such a pod.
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
    # Kubernetes looks for the pods before it checks matchConditions, so only a label can exempt other RoleBindings.
    # The policy redis-ha-handlers-objects requires this label.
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
