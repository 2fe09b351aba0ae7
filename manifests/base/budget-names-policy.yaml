# Kubernetes does not limit the name of a PodDisruptionBudget. The token for the next page of a list contains a name.
# With an overlong name the API server refuses that token, so no program could list the budgets of the cluster in pages.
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
    - expression: size(object.metadata.name) <= 253
      reason: Invalid
      message: The name of a PodDisruptionBudget can have at most 253 characters. Use a shorter name.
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
