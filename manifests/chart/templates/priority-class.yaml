{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# Keeps redis-ha from being evicted in favour of other pods. redis-ha has its own class because some providers (GKE)
# allow system-cluster-critical outside kube-system only with a ResourceQuota.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
value: 1000000000
globalDefault: false
description: The webhook and the handlers of redis-ha.
---
# Restricts the use of the PriorityClass above. Kubernetes lets every user name any class, so a tenant could otherwise
# use this class to evict the pods of other tenants.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-priority-class
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        operations: [CREATE]
  matchConditions:
    - name: names-the-class
      expression: object.spec.?priorityClassName.orValue('') == 'redis-ha'
  validations:
    - expression: request.namespace == '{{ .Release.Namespace }}'
      reason: Forbidden
      message: The PriorityClass redis-ha is only for the pods of redis-ha itself. Use another one.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-priority-class
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-priority-class
  validationActions: [Deny]
