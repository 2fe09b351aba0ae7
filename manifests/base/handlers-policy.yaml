# The handlers manage no groups in the namespaces below, so their ServiceAccount may write nothing there. Otherwise a
# stolen token could point the Service of the webhook, or of the cluster's DNS, to another server (docs/security.md).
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
          values: [kube-system, kube-node-lease, redis-ha-system]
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
      expression: request.userInfo.username == 'system:serviceaccount:redis-ha-system:redis-ha'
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
# In all other namespaces, the account may make only the changes that the handlers need. Otherwise a stolen token could
# redirect any address of the cluster, or create a Secret under a name that another program uses.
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
      expression: request.userInfo.username == 'system:serviceaccount:redis-ha-system:redis-ha'
  variables:
    - name: labels
      expression: object.metadata.?labels.orValue({})
    - name: annotations
      expression: object.metadata.?annotations.orValue({})
    - name: oldLabels
      expression: "oldObject == null ? {} : oldObject.metadata.?labels.orValue({})"
    - name: oldAnnotations
      expression: "oldObject == null ? {} : oldObject.metadata.?annotations.orValue({})"
    - name: changedLabels
      expression: >-
        variables.labels.filter(key, !(key in variables.oldLabels) || variables.labels[key] != variables.oldLabels[key]) +
        variables.oldLabels.filter(key, !(key in variables.labels))
    - name: changedAnnotations
      expression: >-
        variables.annotations.filter(key,
        !(key in variables.oldAnnotations) || variables.annotations[key] != variables.oldAnnotations[key]) +
        variables.oldAnnotations.filter(key, !(key in variables.annotations))
    # This policy runs after all mutating webhooks, so it also sees the labels and annotations that other webhooks add.
    # An administrator can allow those keys in the namespace annotation redis-ha.io/allowed-keys.
    - name: allowedKeys
      expression: >-
        namespaceObject == null || !has(namespaceObject.metadata.annotations) ||
        !('redis-ha.io/allowed-keys' in namespaceObject.metadata.annotations) ? [] :
        namespaceObject.metadata.annotations['redis-ha.io/allowed-keys'].split(',').map(key, key.trim())
    - name: ownLabels
      expression: >-
        request.resource.resource == 'pods' ? ['redis-ha.io/role'] :
        oldObject == null && variables.labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha' ?
        ['redis-ha.io/cluster', 'app.kubernetes.io/managed-by'] :
        request.resource.resource == 'services' ? ['redis-ha.io/cluster'] : []
    # The list for Services is MARK and REQUEST in model/names.ts. The handlers remove all these annotations when a
    # user's Service leaves its group.
    - name: ownAnnotations
      expression: >-
        request.resource.resource == 'pods' ? ['redis-ha.io/sentinel-slot', 'controller.kubernetes.io/pod-deletion-cost'] :
        request.resource.resource == 'services' ?
        ['redis-ha.io/master', 'redis-ha.io/history', 'redis-ha.io/timelines', 'redis-ha.io/passwords', 'redis-ha.io/halted',
        'redis-ha.io/exposed', 'redis-ha.io/original-selector', 'redis-ha.io/original-publish-not-ready',
        'redis-ha.io/handover', 'redis-ha.io/promote', 'redis-ha.io/status', 'redis-ha.io/sentinel-slot'] : []
    # GKE adds the annotation cloud.google.com/neg to new Services. The allowed value has no effect without an Ingress.
    - name: foreignKeys
      expression: >-
        (variables.changedLabels.filter(key, !(key in variables.ownLabels)) +
        variables.changedAnnotations.filter(key, !(key in variables.ownAnnotations) &&
        !(key == 'cloud.google.com/neg' && variables.annotations[?key].orValue('') == '{"ingress":true}')))
        .filter(key, !(key in variables.allowedKeys))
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
    # The last line of the expression allows a patch that changes nothing. The handlers may repeat the patch that
    # removes a user's Service from its group.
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
    # A new Service always has the type ClusterIP. If a group has redis-ha.io/expose, the handlers change the type
    # later.
    - expression: >-
        request.resource.resource != 'services' || oldObject != null ||
        object.spec.type == 'ClusterIP' && 'redis-ha.io/cluster' in object.spec.?selector.orValue({})
      reason: Forbidden
      message: A new Service of redis-ha must have the type ClusterIP and select pods of a group.
    # Other programs select objects by label or annotation, and act with their own rights: Helm, Argo CD, external-dns.
    - expression: variables.foreignKeys.size() == 0
      reason: Forbidden
      messageExpression: >-
        'The handlers of redis-ha cannot write these labels or annotations: ' + variables.foreignKeys.join(', ') +
        '. If another webhook adds them, list them in the annotation redis-ha.io/allowed-keys of the namespace.'
    # The only allowed owner is a Service, because the master Service owns its group's NetworkPolicy and disruption
    # budgets.
    - expression: >-
        object.metadata.?finalizers.orValue([]) == (oldObject == null ? [] : oldObject.metadata.?finalizers.orValue([])) &&
        (oldObject != null ? object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) :
        object.metadata.?ownerReferences.orValue([]).all(owner, owner.apiVersion == 'v1' && owner.kind == 'Service' &&
        request.resource.resource in ['networkpolicies', 'poddisruptionbudgets']))
      reason: Forbidden
      message: The handlers of redis-ha cannot change owners or finalizers.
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
