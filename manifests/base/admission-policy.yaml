# Refuses a change that takes a workload with several Redis pods out of its group: each pod would become a separate
# master (docs/design/kubernetes.md). The API server evaluates the policy itself, so it also works while redis-ha is down.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
spec:
  # Ignore errors, so that a failing expression cannot block changes of other workloads.
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease, redis-ha-system]
        - key: redis-ha.io/injection
          operator: NotIn
          values: [disabled]
    resourceRules:
      # The subresource `scale` is not listed, because it cannot change the pod template.
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments, statefulsets]
        operations: [UPDATE]
        scope: Namespaced
  matchConditions:
    - name: was-in-a-group
      expression: >-
        oldObject.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].hasValue() ||
        oldObject.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].hasValue()
    - name: is-in-no-group-now
      expression: >-
        !object.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].hasValue() &&
        !object.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].hasValue()
    # Pods with the role sentinel have no data.
    - name: ran-redis
      expression: >-
        oldObject.spec.template.?metadata.?annotations[?'redis-ha.io/role'].orValue('') != 'sentinel' &&
        oldObject.spec.template.?metadata.?labels[?'redis-ha.io/role'].orValue('') != 'sentinel'
    # Skip workloads that are being deleted, so that their finalizers can always be removed.
    - name: is-not-being-deleted
      expression: "!has(object.metadata.deletionTimestamp)"
  variables:
    - name: group
      expression: >-
        oldObject.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].orValue(
        oldObject.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].orValue(''))
    - name: before
      expression: "oldObject.spec.?replicas.orValue(1)"
    - name: after
      expression: "object.spec.?replicas.orValue(1)"
    # Just after a scale-down, the surplus pods may still run. The status counts these pods, but the spec does not.
    - name: running
      expression: "oldObject.?status.?updatedReplicas.orValue(0)"
    - name: workload
      expression: "request.kind.kind.lowerAscii() + ' ' + object.metadata.name"
  validations:
    - expression: "variables.running <= 1 && variables.before <= 1 && variables.after <= 1"
      reason: Forbidden
      message: >-
        This change takes more than one Redis pod out of its group at once. Scale the workload to 1 replica first, then make this change again.
      # Must be one line: the API server ignores a message with a line break.
      messageExpression: >-
        'this change takes the pods of ' + variables.workload + ' out of the Redis group "' + variables.group + '" while more than one pod runs or is wanted. ' +
        'Each pod would become an independent master, and data would be lost. ' +
        'To stay in the group, keep the annotation redis-ha.io/cluster=' + variables.group + ' in the pod template. ' +
        'To go back to one plain Redis with its data: ' +
        '(1) kubectl -n ' + request.namespace + ' scale ' + variables.workload + ' --replicas=1 ' +
        '(2) wait until kubectl -n ' + request.namespace + ' get pods shows only one pod of the group ' +
        '(3) make this change again, with 1 replica. ' +
        'redis-ha copies the data in step 3, so redis-ha must run: kubectl get pods -A -l app.kubernetes.io/name=redis-ha. ' +
        'If redis-ha was removed from this cluster, delete the ValidatingAdmissionPolicyBinding that is named above.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
spec:
  policyName: redis-ha
  validationActions: [Deny]
