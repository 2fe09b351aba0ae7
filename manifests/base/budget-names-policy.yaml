# Kubernetes allows almost any bytes in the name of a PodDisruptionBudget. The token for the next page of a list
# contains a name. An overlong name or invalid UTF-8 breaks that token, so no program could list the budgets of the
# cluster in pages.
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
    # The number is LONGEST_NAME in model/names.ts.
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
