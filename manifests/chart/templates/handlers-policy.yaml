{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/chart.ts names. */}}
# The handlers manage no groups in these namespaces, so their ServiceAccount may write nothing there. Otherwise a person with
# its token could lead the Service of the webhook, or of the cluster's DNS, to another server (docs/security.md).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-handlers
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values: [kube-system, kube-node-lease, {{ .Release.Namespace }}]
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services, secrets, pods/status]
        operations: [CREATE, UPDATE]
      - apiGroups: [networking.k8s.io, policy, rbac.authorization.k8s.io]
        apiVersions: [v1]
        resources: [networkpolicies, poddisruptionbudgets, rolebindings]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: is-the-account-of-the-handlers
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:redis-ha'
  validations:
    - expression: "false"
      reason: Forbidden
      message: The handlers of redis-ha can write nothing in this namespace.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-handlers
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-handlers
  validationActions: [Deny]
---
# In the other namespaces the account may change only what the handlers change. Otherwise a person with its token could lead
# any address of the cluster to another server, or replace Secrets that other programs create by name.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-handlers-objects
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services, secrets, pods/status]
        operations: [CREATE, UPDATE]
      - apiGroups: [networking.k8s.io, policy, rbac.authorization.k8s.io]
        apiVersions: [v1]
        resources: [networkpolicies, poddisruptionbudgets, rolebindings]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: is-the-account-of-the-handlers
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:redis-ha'
  validations:
    - expression: >-
        request.resource.resource != 'services' || !(request.namespace == 'default' && request.name == 'kubernetes') &&
        object.spec.?externalIPs.orValue([]) == (oldObject == null ? [] : oldObject.spec.?externalIPs.orValue([]))
      reason: Forbidden
      message: The handlers of redis-ha cannot change the externalIPs of a Service, or the Service of the Kubernetes API.
    - expression: >-
        request.resource.resource != 'pods' || 'redis-ha.io/instance' in oldObject.metadata.?labels.orValue({}) &&
        object.status.?podIP == oldObject.status.?podIP && object.status.?podIPs == oldObject.status.?podIPs
      reason: Forbidden
      message: The handlers of redis-ha can change only pods of groups, and not their addresses.
    - expression: request.resource.resource != 'secrets' || object.metadata.name.matches('-redis-ha(-key|-system)?$')
      reason: Forbidden
      message: The handlers of redis-ha can write only the Secrets of groups.
    # The last line allows a repeated request that gives a Service back.
    - expression: >-
        request.resource.resource != 'services' || oldObject == null ||
        [oldObject.metadata.?labels.orValue({}), oldObject.metadata.?annotations.orValue({}), oldObject.spec.?selector.orValue({})]
        .exists(keys, 'redis-ha.io/cluster' in keys || 'redis-ha.io/master' in keys) ||
        oldObject.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha' ||
        object.spec == oldObject.spec && object.metadata == oldObject.metadata
      reason: Forbidden
      message: The handlers of redis-ha can change only Services that name a group.
    - expression: >-
        request.resource.resource in ['services', 'secrets', 'pods'] ||
        (oldObject == null ? object : oldObject).metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha'
      reason: Forbidden
      message: The handlers of redis-ha can write only their own objects of this kind.
    - expression: >-
        request.resource.resource != 'networkpolicies' ||
        'redis-ha.io/cluster' in object.spec.?podSelector.?matchLabels.orValue({}) ||
        object.spec.?podSelector.?matchExpressions.orValue([]).exists(one, one.key == 'redis-ha.io/cluster' && one.operator == 'Exists')
      reason: Forbidden
      message: A NetworkPolicy of redis-ha can select only pods of groups.
    - expression: >-
        request.resource.resource != 'poddisruptionbudgets' || !has(object.spec.selector) ||
        'redis-ha.io/cluster' in object.spec.selector.?matchLabels.orValue({})
      reason: Forbidden
      message: A PodDisruptionBudget of redis-ha can select only pods of groups.
    - expression: >-
        request.resource.resource != 'rolebindings' ||
        object.roleRef.kind == 'ClusterRole' && object.roleRef.name == 'redis-ha-secrets' &&
        object.subjects.all(one, one.kind == 'ServiceAccount' &&
        request.userInfo.username == 'system:serviceaccount:' + one.namespace + ':' + one.name)
      reason: Forbidden
      message: The handlers of redis-ha can bind only the role redis-ha-secrets, and only to their own account.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-handlers-objects
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-handlers-objects
  validationActions: [Deny]
