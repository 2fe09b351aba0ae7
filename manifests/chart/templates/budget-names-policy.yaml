{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# Refuses a PodDisruptionBudget with an overlong or unprintable name, which Kubernetes itself allows. The `continue`
# token of a paginated list contains an object's name. An overlong name or invalid UTF-8 breaks that token, and so
# breaks pagination for every program that lists the budgets.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-budget-names
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [policy]
        apiVersions: [v1]
        resources: [poddisruptionbudgets]
        operations: [CREATE]
  validations:
    # The number is MAX_NAME_LENGTH in model/names.ts.
    - expression: object.metadata.name.matches('^[ -~]{1,253}$')
      reason: Invalid
      message: The name of a PodDisruptionBudget can have at most 253 characters, all printable ASCII. Use another name.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-budget-names
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-budget-names
  validationActions: [Deny]
