{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# Limits how the ServiceAccounts of redis-ha can write Secrets, Leases and webhook configurations, in case a token is
# stolen (docs/security.md). RBAC cannot limit the type or name of a new object, or the fields of an update.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-account
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [secrets]
        operations: [CREATE, UPDATE]
      - apiGroups: [admissionregistration.k8s.io]
        apiVersions: [v1]
        resources: [mutatingwebhookconfigurations]
        operations: [UPDATE]
      - apiGroups: [coordination.k8s.io]
        apiVersions: [v1]
        resources: [leases]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: is-an-account-of-redis-ha
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:{{ .Release.Namespace }}:redis-ha', 'system:serviceaccount:{{ .Release.Namespace }}:redis-ha-webhook'] ||
        request.userInfo.username.startsWith('system:serviceaccount:{{ .Release.Namespace }}:redis-ha-handlers-')
  variables:
    - name: labels
      expression: object.metadata.?labels.orValue({})
    - name: annotations
      expression: object.metadata.?annotations.orValue({})
    - name: oldLabels
      expression: "oldObject == null ? {} : oldObject.metadata.?labels.orValue({})"
    - name: oldAnnotations
      expression: "oldObject == null ? {} : oldObject.metadata.?annotations.orValue({})"
    # CEL loops take quadratic time. So for an object with thousands of keys, the next two variables skip the
    # comparison. They return a placeholder key, which the validations refuse.
    - name: changedLabels
      expression: >-
        variables.labels.size() + variables.oldLabels.size() > 4000 ? ['(over 2000 labels)'] :
        variables.labels.filter(key, !(key in variables.oldLabels) || variables.labels[key] != variables.oldLabels[key]) +
        variables.oldLabels.filter(key, !(key in variables.labels))
    - name: changedAnnotations
      expression: >-
        variables.annotations.size() + variables.oldAnnotations.size() > 4000 ? ['(over 2000 annotations)'] :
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
    - name: isSecretOfWebhook
      expression: request.resource.resource == 'secrets' && request.userInfo.username.endsWith(':redis-ha-webhook')
    - name: foreignKeys
      expression: >-
        (variables.changedLabels.filter(key, key != 'app.kubernetes.io/managed-by' || variables.labels[?key].orValue('') != 'redis-ha') +
        variables.changedAnnotations).filter(key, !(key in variables.allowedKeys))
    # As for the handlers, the default installation lets policy engines add keys, unless Helm or Argo CD would trust the Secret.
    - name: harmfulKeys
      expression: >-
        variables.foreignKeys.filter(key, key.startsWith('(') || key == 'app.kubernetes.io/managed-by' ||
        key == 'owner' && variables.labels[?key].orValue('') == 'helm' || key == 'argocd.argoproj.io/secret-type')
  validations:
    # A Secret of the type service-account-token would let its creator get the token of any ServiceAccount.
    - expression: "request.resource.resource != 'secrets' || object.?type.orValue('Opaque') in ['Opaque', 'kubernetes.io/tls']"
      reason: Forbidden
      message: The ServiceAccounts of redis-ha can create only Secrets of the types Opaque and kubernetes.io/tls.
    # Other programs trust Secrets by name or label. For example, Helm would apply a forged release Secret with the
    # rights of the person who runs Helm.
    - expression: "!variables.isSecretOfWebhook || object.metadata.name == 'redis-ha-webhook-tls'"
      reason: Forbidden
      message: The webhook of redis-ha can write only the Secret of its certificates.
    - expression: >-
        !variables.isSecretOfWebhook || variables.foreignKeys.size() == 0 ||
        authorizer.serviceAccount('{{ .Release.Namespace }}', 'redis-ha').group('').resource('services').check('patch').allowed()
      reason: Forbidden
      messageExpression: >-
        'The webhook of redis-ha cannot write these labels or annotations: ' + variables.foreignKeys.join(', ') +
        '. If another webhook adds them, list them in the annotation redis-ha.io/allowed-keys of the namespace.'
    # This is a rule of its own, because a message cannot ask the authorizer.
    - expression: "!variables.isSecretOfWebhook || variables.harmfulKeys.size() == 0"
      reason: Forbidden
      messageExpression: >-
        'The webhook of redis-ha cannot write these labels or annotations: ' + variables.harmfulKeys.join(', ') +
        '. If another webhook adds them, list them in the annotation redis-ha.io/allowed-keys of the namespace.'
    # A finalizer would keep an administrator from deleting the Secret or the Lease after an attack.
    - expression: >-
        !variables.isSecretOfWebhook && request.resource.resource != 'leases' ||
        object.metadata.?finalizers.orValue([]) == (oldObject == null ? [] : oldObject.metadata.?finalizers.orValue([])) &&
        object.metadata.?ownerReferences.orValue([]) == (oldObject == null ? [] : oldObject.metadata.?ownerReferences.orValue([]))
      reason: Forbidden
      message: The ServiceAccounts of redis-ha cannot change owners or finalizers.
    # The handlers can create a Lease only if their Role lets them update a Lease of that name. Otherwise they could
    # take the Lease of another program, or fill etcd with Leases.
    - expression: >-
        request.resource.resource != 'leases' || request.operation == 'UPDATE' ||
        authorizer.group('coordination.k8s.io').resource('leases').namespace(request.namespace).name(object.metadata.name)
        .check('update').allowed()
      reason: Forbidden
      message: The handlers of redis-ha can create only their own Lease.
    # Only the caBundle may change. Otherwise an attacker could send all new pods and Secrets to another server.
    - expression: >-
        request.resource.resource != 'mutatingwebhookconfigurations' ||
        (object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers &&
        variables.changedLabels.size() == 0 && variables.changedAnnotations.size() == 0 &&
        object.webhooks.size() == oldObject.webhooks.size() && object.webhooks.all(now, oldObject.webhooks.exists(before,
          now.name == before.name &&
          now.?failurePolicy == before.?failurePolicy &&
          now.?matchPolicy == before.?matchPolicy &&
          now.?reinvocationPolicy == before.?reinvocationPolicy &&
          now.?timeoutSeconds == before.?timeoutSeconds &&
          now.?sideEffects == before.?sideEffects &&
          now.admissionReviewVersions == before.admissionReviewVersions &&
          now.rules == before.rules &&
          now.clientConfig.?service == before.clientConfig.?service &&
          now.clientConfig.?url == before.clientConfig.?url &&
          now.?namespaceSelector == before.?namespaceSelector &&
          now.?objectSelector == before.?objectSelector &&
          now.?matchConditions == before.?matchConditions)))
      reason: Forbidden
      message: The ServiceAccounts of redis-ha can change only the caBundle of a webhook configuration.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-account
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-account
  validationActions: [Deny]
