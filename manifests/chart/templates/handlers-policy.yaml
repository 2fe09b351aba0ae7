{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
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
          values: [kube-system, kube-node-lease, {{ .Release.Namespace }}]
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services, services/status, secrets, pods/status, pods/eviction, persistentvolumeclaims]
        operations: [CREATE, UPDATE]
      - apiGroups: [networking.k8s.io, policy, rbac.authorization.k8s.io]
        apiVersions: [v1]
        resources: [networkpolicies, poddisruptionbudgets, rolebindings]
        operations: [CREATE, UPDATE]
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments/scale, deployments/status]
        operations: [UPDATE]
  matchConditions:
    - name: is-the-account-of-the-handlers
      expression: >-
        request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:redis-ha' ||
        request.userInfo.username.startsWith('system:serviceaccount:{{ .Release.Namespace }}:redis-ha-handlers-')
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
        resources: [services, services/status, secrets, pods/status, pods/eviction, persistentvolumeclaims]
        operations: [CREATE, UPDATE]
      - apiGroups: [networking.k8s.io, policy, rbac.authorization.k8s.io]
        apiVersions: [v1]
        resources: [networkpolicies, poddisruptionbudgets, rolebindings]
        operations: [CREATE, UPDATE]
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments/scale, deployments/status]
        operations: [UPDATE]
  matchConditions:
    - name: is-the-account-of-the-handlers
      expression: >-
        request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:redis-ha' ||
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
    - name: isEviction
      expression: request.resource.resource == 'pods' && request.subResource == 'eviction'
    - name: ownLabels
      expression: >-
        variables.isEviction ? ['app.kubernetes.io/managed-by'] :
        request.resource.resource == 'pods' ? ['redis-ha.io/role', 'redis-ha.io/sentinel-ready'] :
        oldObject == null && variables.labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha' ?
        ['redis-ha.io/cluster', 'app.kubernetes.io/managed-by'] :
        request.resource.resource == 'services' ? ['redis-ha.io/cluster'] : []
    # The annotations that the handlers may change. For Services, `npm run manifests` copies MARK and REQUEST of
    # model/names.ts. The handlers remove all these annotations when a user's Service leaves its group.
    - name: ownAnnotations
      expression: >-
        request.resource.resource == 'pods' ?
        ['redis-ha.io/sentinel-slot', 'redis-ha.io/claim-granted', 'redis-ha.io/group-runs',
        'controller.kubernetes.io/pod-deletion-cost'] :
        request.resource.resource == 'persistentvolumeclaims' ? ['redis-ha.io/pool'] :
        request.resource.resource == 'services' ?
        ['redis-ha.io/status', 'redis-ha.io/sentinel-slot', 'redis-ha.io/master', 'redis-ha.io/history',
        'redis-ha.io/timelines', 'redis-ha.io/passwords', 'redis-ha.io/user-record', 'redis-ha.io/halted',
        'redis-ha.io/moves', 'redis-ha.io/carried', 'redis-ha.io/joined-claims', 'redis-ha.io/tuning',
        'redis-ha.io/restoration', 'redis-ha.io/exposed', 'redis-ha.io/original-selector', 'redis-ha.io/first-selector',
        'redis-ha.io/follows-master', 'redis-ha.io/pod-hostname', 'redis-ha.io/original-publish-not-ready', 'redis-ha.io/handover',
        'redis-ha.io/promote', 'redis-ha.io/restore'] : []
    # The changed keys that the handlers may not write. Removing load-balancer-source-ranges is allowed, because a
    # Service with that annotation cannot become ClusterIP. cloud.google.com/neg is allowed with the value that GKE adds
    # to new Services. That value has no effect without an Ingress.
    - name: foreignKeys
      expression: >-
        (variables.changedLabels.filter(key, !(key in variables.ownLabels)) +
        variables.changedAnnotations.filter(key, !(key in variables.ownAnnotations) &&
        !(key == 'service.beta.kubernetes.io/load-balancer-source-ranges' && request.resource.resource == 'services' &&
        dyn(object).spec.type == 'ClusterIP' && !(key in variables.annotations)) &&
        !(key == 'cloud.google.com/neg' && variables.annotations[?key].orValue('') == '{"ingress":true}')))
        .filter(key, !(key in variables.allowedKeys))
    # The keys that stay refused in the default installation, where the handlers have their rights in all namespaces. Policy
    # engines add other keys to every object, and refusing those would stop each failover. Refused are the placeholders, the
    # keys on which this policy relies, those by which Helm and Argo CD trust a Secret, and those that open a Service to
    # the outside. A key that makes a load balancer internal only closes it. A write of a Deployment's status also stores
    # its annotations, and that right reaches every Deployment, so there all keys are refused.
    - name: harmfulKeys
      expression: >-
        variables.foreignKeys.filter(key, key.startsWith('(') || key.startsWith('redis-ha.io/') || key == 'app.kubernetes.io/managed-by' ||
        request.resource.resource == 'deployments' && request.subResource == 'status' ||
        request.resource.resource == 'secrets' &&
        (key == 'owner' && variables.labels[?key].orValue('') == 'helm' || key == 'argocd.argoproj.io/secret-type') ||
        request.resource.resource == 'services' &&
        key.matches('load-?balancer|external-dns|metallb|kube-vip|^lbipam[.]cilium[.]io/|cilium.*/(global|shared)|^(cloud[.]google[.]com|networking[.]gke[.]io|tailscale[.]com|skupper[.]io|getambassador[.]io|k8s[.]ngrok[.]com)/|^mirror[.]linkerd[.]io/exported$') &&
        !(key.endsWith('-internal') && variables.annotations[?key].orValue('') == 'true') &&
        variables.annotations[?key].orValue('').lowerAscii() != 'internal')
    - name: selector
      expression: dyn(object).spec.?selector.orValue({})
    - name: oldSelector
      expression: dyn(oldObject).spec.?selector.orValue({})
    # Whether a change of a Service leaves its type, ports and addresses as they are.
    - name: changesOnlyPods
      expression: >-
        [dyn(object).spec, dyn(oldObject).spec].all(spec, spec.all(field, field in ['selector', 'publishNotReadyAddresses'] ||
        field in dyn(object).spec && field in dyn(oldObject).spec && dyn(object).spec[field] == dyn(oldObject).spec[field]))
    - name: original
      expression: variables.annotations[?'redis-ha.io/original-selector'].orValue('')
    - name: oldOriginal
      expression: variables.oldAnnotations[?'redis-ha.io/original-selector'].orValue('')
    # Whether the annotation original-selector holds the Service's old selector. CEL cannot parse JSON, so the
    # expression splits the text at commas. That is safe, because labels contain no commas or quotes.
    # The limit of 64 labels is MAX_ORIGINAL_LABELS in model/names.ts.
    - name: recordsOldSelector
      expression: >-
        variables.oldSelector.size() == 0 ? variables.original == '{}' : variables.oldSelector.size() <= 64 &&
        variables.original.split(',').size() == variables.oldSelector.size() && variables.oldSelector.all(key,
        '"' + key + '":"' + variables.oldSelector[key] + '"' in variables.original.replace('{', '').replace('}', '').split(','))
    - name: restoresOriginal
      expression: >-
        variables.selector.size() == 0 ? variables.oldOriginal == '{}' : variables.selector.size() <= 64 &&
        variables.oldOriginal.split(',').size() == variables.selector.size() && variables.selector.all(key,
        '"' + key + '":"' + variables.selector[key] + '"' in
        variables.oldOriginal.replace(' ', '').replace('{', '').replace('}', '').split(','))
  validations:
    - expression: >-
        request.resource.resource != 'services' || !(request.namespace == 'default' && request.name == 'kubernetes') &&
        (object.spec.?externalIPs.orValue([]) == [] || oldObject != null && object.spec.?externalIPs == oldObject.spec.?externalIPs)
      reason: Forbidden
      message: The handlers of redis-ha cannot change the externalIPs of a Service, or the Service of the Kubernetes API.
    - expression: >-
        request.resource.resource != 'pods' || variables.isEviction || 'redis-ha.io/instance' in oldObject.metadata.?labels.orValue({})
      reason: Forbidden
      message: The handlers of redis-ha can change only pods of groups.
    # Without this label, an Eviction would escape the policy redis-ha-evictions.
    - expression: >-
        !variables.isEviction || variables.labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha'
      reason: Forbidden
      message: An Eviction by the handlers of redis-ha must have the label app.kubernetes.io/managed-by=redis-ha.
    # A claim that names a volume or a source could reach the data of another program.
    - expression: >-
        request.resource.resource != 'persistentvolumeclaims' ||
        object.metadata.name.matches('-[1-9][0-9]?-redis-ha$') && 'redis-ha.io/cluster' in variables.labels &&
        (oldObject == null ? !['volumeName', 'selector', 'dataSource', 'dataSourceRef'].exists(field, field in dyn(object).spec) :
        dyn(object).spec.?volumeName == dyn(oldObject).spec.?volumeName)
      reason: Forbidden
      message: The handlers of redis-ha can write only the PVCs of groups, and only for new, empty volumes.
    # Allow only changes of the conditions IN_SYNC_GATE, GIVEN_UP and MAY_END (model/names.ts). Other status fields
    # could be abused: Services use the pod's addresses, and the scheduler and quotas use its resources.
    - expression: >-
        request.resource.resource != 'pods' || variables.isEviction ||
        dyn(object).status.?conditions.orValue([]).size() + dyn(oldObject).status.?conditions.orValue([]).size() <= 4000 &&
        [dyn(object).status, dyn(oldObject).status].all(status, status.all(field, field == 'conditions' ||
        field in dyn(object).status && field in dyn(oldObject).status && dyn(object).status[field] == dyn(oldObject).status[field])) &&
        dyn(object).status.?conditions.orValue([]).filter(one, !(one.type in ['redis-ha.io/in-sync', 'redis-ha.io/given-up', 'redis-ha.io/may-end'])) ==
        dyn(oldObject).status.?conditions.orValue([]).filter(one, !(one.type in ['redis-ha.io/in-sync', 'redis-ha.io/given-up', 'redis-ha.io/may-end']))
      reason: Forbidden
      message: In the status of a pod, the handlers of redis-ha can change only the condition redis-ha.io/in-sync or redis-ha.io/given-up or redis-ha.io/may-end.
    # kube-proxy sends the traffic for each address in status.loadBalancer to the Service's pods.
    - expression: >-
        request.resource.resource != 'services' || request.?subResource.orValue('') != 'status' ||
        dyn(object).status.?loadBalancer == dyn(oldObject).status.?loadBalancer &&
        dyn(object).status.?conditions.orValue([]).filter(one, !(one.type in ['redis-ha.io/Ready', 'redis-ha.io/Details'])) ==
        dyn(oldObject).status.?conditions.orValue([]).filter(one, !(one.type in ['redis-ha.io/Ready', 'redis-ha.io/Details']))
      reason: Forbidden
      message: In the status of a Service, the handlers of redis-ha can change only their own conditions.
    - expression: >-
        request.resource.resource != 'secrets' ||
        object.metadata.name.matches(oldObject == null ? '-redis-ha(-key|-system|-copy)?$' : '-redis-ha-copy$')
      reason: Forbidden
      message: The handlers of redis-ha can write only the Secrets of groups.
    # A patch that changes nothing is allowed: the handlers may repeat the patch that removes a user's Service from its
    # group. The last two lines apply only to the default installation, in which the handlers have their rights in all
    # namespaces. There they may take over a Service that names no group, and change managedFields after giving it back.
    - expression: >-
        request.resource.resource != 'services' || oldObject == null ||
        [oldObject.metadata.?labels.orValue({}), oldObject.metadata.?annotations.orValue({}), oldObject.spec.?selector.orValue({})]
        .exists(keys, 'redis-ha.io/cluster' in keys || 'redis-ha.io/master' in keys) ||
        oldObject.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha' ||
        object.spec == oldObject.spec && object.metadata == oldObject.metadata ||
        object.spec == oldObject.spec && (variables.original != '' || variables.changedAnnotations + variables.changedLabels == []) &&
        authorizer.group('').resource('services').check('patch').allowed()
      reason: Forbidden
      message: The handlers of redis-ha can change only Services that name a group.
    - expression: >-
        request.resource.resource in ['services', 'secrets', 'pods', 'deployments'] ||
        (oldObject == null ? object : oldObject).metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha'
      reason: Forbidden
      message: The handlers of redis-ha can write only their own objects of this kind.
    # The last lines are for a plain Redis during its adoption. As for Services, only the default installation has that right.
    - expression: >-
        request.resource.resource != 'networkpolicies' ||
        'redis-ha.io/cluster' in object.spec.?podSelector.?matchLabels.orValue({}) ||
        object.spec.?podSelector.?matchExpressions.orValue([]).size() <= 64 &&
        object.spec.?podSelector.?matchExpressions.orValue([]).exists(one, one.key == 'redis-ha.io/cluster' && one.operator == 'Exists') ||
        object.metadata.name.endsWith('-redis-ha-plain') && object.spec.?podSelector.?matchLabels.orValue({}).size() > 0 &&
        object.spec.?ingress.orValue([]).all(rule, has(rule.ports) && has(rule.from) && rule.from.all(peer,
        peer.?podSelector.?matchLabels[?'redis-ha.io/cluster'].hasValue() && !has(peer.namespaceSelector) ||
        peer.?podSelector.?matchLabels[?'app.kubernetes.io/name'].orValue('') == 'redis-ha')) &&
        authorizer.group('networking.k8s.io').resource('networkpolicies').check('patch').allowed()
      reason: Forbidden
      message: A NetworkPolicy of redis-ha can select only pods of groups.
    # A request to scale does not show the workload's annotations, so the webhook checks those (webhook/scale.ts).
    # 25 is the limit of dedicated-policy.yaml.
    - expression: >-
        request.resource.resource != 'deployments' || request.subResource != 'scale' ||
        (dyn(oldObject).spec.?replicas.orValue(0) == 1 && dyn(object).spec.?replicas.orValue(0) > 1 && dyn(object).spec.replicas <= 25 ||
        dyn(oldObject).spec.?replicas.orValue(0) == 2 && dyn(object).spec.?replicas.orValue(0) == 1) &&
        dyn(namespaceObject).metadata.?labels[?'redis-ha.io/injection'].orValue('') != 'disabled'
      reason: Forbidden
      message: The handlers of redis-ha can only scale a Deployment from one pod to at most 25, or from two back to one, in a namespace that the webhook checks.
    # A Deployment on its way back has no annotation of redis-ha, so this rule cannot ask for one.
    - expression: >-
        request.resource.resource != 'deployments' || request.subResource != 'status' ||
        dyn(namespaceObject).metadata.?labels[?'redis-ha.io/injection'].orValue('') != 'disabled' &&
        [dyn(object).status, dyn(oldObject).status].all(status, status.all(field, field == 'conditions' ||
        field in dyn(object).status && field in dyn(oldObject).status && dyn(object).status[field] == dyn(oldObject).status[field])) &&
        dyn(object).status.conditions.size() <= 16 &&
        dyn(object).status.conditions.map(one, one.type) == dyn(oldObject).status.conditions.map(one, one.type) &&
        dyn(object).status.conditions.all(one, dyn(oldObject).status.conditions.exists(old, one == old ||
        one.type == 'Progressing' && timestamp(one.lastUpdateTime) > timestamp(old.lastUpdateTime) &&
        one.size() == old.size() && one.all(field, field == 'lastUpdateTime' || field in old && one[field] == old[field])))
      reason: Forbidden
      message: In the status of a Deployment, the handlers of redis-ha can only move the time of its last progress forward.
    # NetworkPolicies are additive, so an egress rule could lift an administrator's restrictions. It may lead only to
    # labelled pods of the same namespace, and to the ports of DNS at its pods or at single internal addresses.
    - expression: >-
        request.resource.resource != 'networkpolicies' ||
        object.spec.?policyTypes.orValue([]) == ['Ingress'] && object.spec.?egress.orValue([]) == [] ||
        object.metadata.name.matches('-redis-ha-(members|plain)$') && has(object.spec.egress) &&
        object.spec.egress.all(rule, has(rule.ports) && has(rule.to) && rule.to.all(peer,
        has(peer.ipBlock) || has(peer.namespaceSelector) ?
        rule.ports.all(port, has(port.port) && !has(port.endPort) &&
        string(port.port) in (has(peer.ipBlock) ? ['53'] : ['53', '5353'])) && (has(peer.ipBlock) ?
        peer.ipBlock.cidr.matches('^((10|172[.](1[6-9]|2[0-9]|3[01])|192[.]168|100[.](6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7])|169[.]254|34[.]118[.]2(2[4-9]|3[0-9]))[.][0-9.]+/32|f[cd][0-9a-f]{2}:[0-9a-f:]+/128)$') :
        peer.namespaceSelector.?matchLabels[?'kubernetes.io/metadata.name'].orValue('') == 'openshift-dns' ||
        peer.namespaceSelector.?matchLabels[?'kubernetes.io/metadata.name'].orValue('') == 'kube-system' &&
        peer.?podSelector.?matchLabels[?'k8s-app'].orValue('') in ['kube-dns', 'node-local-dns']) :
        peer.?podSelector.?matchLabels.orValue({}).size() > 0))
      reason: Forbidden
      message: A NetworkPolicy of redis-ha can have only rules for ingress, and for egress within its namespace or to DNS.
    # The policy for a plain Redis can select any pod, so it may open less: only the way to the group that adopts it.
    - expression: >-
        request.resource.resource != 'networkpolicies' || !object.metadata.name.endsWith('-redis-ha-plain') ||
        object.spec.?egress.orValue([]).all(rule, has(rule.to) && rule.to.all(peer, !has(peer.namespaceSelector) &&
        peer.?podSelector.?matchLabels[?'redis-ha.io/cluster'].hasValue()))
      reason: Forbidden
      message: The NetworkPolicy of redis-ha for a plain Redis can allow egress only to the pods of a group.
    - expression: >-
        request.resource.resource != 'poddisruptionbudgets' || !has(object.spec.selector) ||
        'redis-ha.io/cluster' in object.spec.selector.?matchLabels.orValue({})
      reason: Forbidden
      message: A PodDisruptionBudget of redis-ha can select only pods of groups.
    - expression: >-
        request.resource.resource != 'rolebindings' ||
        object.roleRef.kind == 'ClusterRole' && object.roleRef.name in ['redis-ha-secrets', 'redis-ha-claims'] &&
        object.subjects.size() == 1 &&
        object.subjects.all(one, one.kind == 'ServiceAccount' &&
        request.userInfo.username == 'system:serviceaccount:' + one.namespace + ':' + one.name)
      reason: Forbidden
      message: The handlers of redis-ha can bind only the role redis-ha-secrets or redis-ha-claims, and only to their own account.
    # Require a fixed name. Kubernetes accepts an overlong name, which would break list requests for RoleBindings.
    - expression: >-
        request.resource.resource != 'rolebindings' ||
        object.metadata.name == object.subjects[0].name +
        (object.roleRef.name == 'redis-ha-claims' ? '-claims.' : '-secrets.') + object.subjects[0].?namespace.orValue('')
      reason: Forbidden
      message: The RoleBinding of the handlers must have the name ACCOUNT-secrets.NAMESPACE or ACCOUNT-claims.NAMESPACE, after their ServiceAccount.
    # A new Service always has the type ClusterIP. If a group has redis-ha.io/expose, the handlers change the type
    # later.
    - expression: >-
        request.resource.resource != 'services' || oldObject != null ||
        object.spec.type == 'ClusterIP' && 'redis-ha.io/cluster' in object.spec.?selector.orValue({})
      reason: Forbidden
      message: A new Service of redis-ha must have the type ClusterIP and select pods of a group.
    # Restrict the names of new Services, so that an attacker cannot take the DNS name of another program.
    - expression: >-
        request.resource.resource != 'services' || oldObject != null || object.metadata.name.matches('-(master|replicas|sentinel|discover|ha-peers)$')
      reason: Forbidden
      message: The handlers of redis-ha can create only the Services of a group.
    # The next three rules keep an attacker from exposing pods that are in no group, even through several updates. The
    # annotation original-selector can be set only to the Service's real selector. While a Service has that annotation,
    # its type cannot change.
    - expression: >-
        request.resource.resource != 'services' || variables.original == '' || oldObject != null && variables.changesOnlyPods &&
        (variables.original == variables.oldOriginal || variables.recordsOldSelector)
      reason: Forbidden
      message: The handlers of redis-ha can record only the present selector of a Service, and can then change only its selector.
    - expression: >-
        request.resource.resource != 'services' || oldObject == null || 'redis-ha.io/cluster' in variables.selector ||
        object.spec.type == 'ClusterIP' && object.spec.?externalIPs.orValue([]) == [] ||
        variables.changesOnlyPods && (variables.selector == variables.oldSelector || variables.restoresOriginal)
      reason: Forbidden
      message: An exposed Service can select only pods of a group, or get its original selector back.
    - expression: >-
        request.resource.resource != 'services' ||
        (oldObject == null ? !has(object.spec.loadBalancerIP) : variables.changesOnlyPods ||
        object.spec.type != 'ExternalName' && object.spec.?loadBalancerIP == oldObject.spec.?loadBalancerIP)
      reason: Forbidden
      message: The handlers of redis-ha cannot set the externalName or the loadBalancerIP of a Service.
    # Limit the ports, because each port adds kube-proxy rules on every node.
    - expression: >-
        request.resource.resource != 'services' || object.spec.?ports.orValue([]).size() <= 100 ||
        oldObject != null && object.spec.?ports == oldObject.spec.?ports
      reason: Forbidden
      message: The handlers of redis-ha cannot give a Service more than 100 ports.
    # With the labels and annotations of other programs, an attacker could make Helm, Argo CD or external-dns use that
    # program's rights to act on an object. An installation that is limited to some namespaces refuses them all.
    - expression: >-
        variables.foreignKeys.size() == 0 || authorizer.group('').resource('services').check('patch').allowed()
      reason: Forbidden
      messageExpression: >-
        'The handlers of redis-ha cannot write these labels or annotations: ' + variables.foreignKeys.join(', ') +
        '. If another webhook adds them, run: kubectl annotate namespace ' + request.namespace +
        ' --overwrite redis-ha.io/allowed-keys=' + (variables.allowedKeys + variables.foreignKeys).join(',')
    # This is a rule of its own, because a message cannot ask the authorizer.
    - expression: variables.harmfulKeys.size() == 0
      reason: Forbidden
      messageExpression: >-
        'The handlers of redis-ha cannot write these labels or annotations: ' + variables.harmfulKeys.join(', ') +
        '. If another webhook adds them, run: kubectl annotate namespace ' + request.namespace +
        ' --overwrite redis-ha.io/allowed-keys=' + (variables.allowedKeys + variables.harmfulKeys).join(',')
    # The only allowed owner is a Service, because the master Service owns its group's NetworkPolicy and disruption
    # budgets.
    - expression: >-
        (object.metadata.?finalizers.orValue([]) == (oldObject == null ? [] : oldObject.metadata.?finalizers.orValue([])) ||
        request.resource.resource == 'persistentvolumeclaims' && oldObject == null &&
        object.metadata.finalizers == ['kubernetes.io/pvc-protection']) &&
        (oldObject != null ? object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) :
        object.metadata.?ownerReferences.orValue([]).size() <= 1 &&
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
---
# The handlers may evict only pods of groups. An Eviction does not show its pod's labels. So the binding passes each
# pod of the namespace that is in no group, and the policy refuses its name.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-evictions
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: v1
    kind: Pod
  matchConstraints:
    # Kubernetes evaluates a policy once for each parameter, and only then looks at its matchConditions. Without this
    # selector, anybody's eviction would take longer with each pod of the namespace.
    objectSelector:
      matchLabels:
        app.kubernetes.io/managed-by: redis-ha
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods/eviction]
        operations: [CREATE]
  matchConditions:
    - name: is-the-account-of-the-handlers
      expression: >-
        request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:redis-ha' ||
        request.userInfo.username.startsWith('system:serviceaccount:{{ .Release.Namespace }}:redis-ha-handlers-')
  validations:
    - expression: params.metadata.name != request.name
      reason: Forbidden
      message: The handlers of redis-ha can evict only pods of groups.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-evictions
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-evictions
  validationActions: [Deny]
  paramRef:
    parameterNotFoundAction: Allow
    selector:
      matchExpressions:
        - key: redis-ha.io/instance
          operator: DoesNotExist
