{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# Stops an uninstallation while groups remain. The handlers name those groups on a Lease (handlers/in-use.ts), and an
# uninstallation with Helm or kubectl deletes that Lease first.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-in-use
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    objectSelector:
      matchLabels:
        app.kubernetes.io/name: redis-ha
    resourceRules:
      - apiGroups: [coordination.k8s.io]
        apiVersions: [v1]
        resources: [leases]
        operations: [DELETE]
  validations:
    # The deletion of a namespace cannot be taken back, so a refusal would only make it hang.
    - expression: >-
        oldObject.metadata.?annotations[?'redis-ha.io/in-use-by'].orValue('') == '' ||
        has(namespaceObject.metadata.deletionTimestamp)
      reason: Forbidden
      messageExpression: >-
        'redis-ha still has groups: ' + oldObject.metadata.annotations['redis-ha.io/in-use-by'] +
        '. Without it, their new pods would start as separate, empty servers. First delete their workloads, or turn them' +
        ' back into a plain Redis (docs/adoption.md). To uninstall all the same, give Helm --no-hooks, or skip this kubectl command.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-in-use
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-in-use
  validationActions: [Deny]
