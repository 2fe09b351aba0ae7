{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# Limits a compromised webhook in namespaces with the label redis-ha.io/dedicated=true (docs/design/security.md). The webhook can
# forge the labels and the owner of a pod, so the policy checks every new pod of such a namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-dedicated-pods
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      # Checking CREATE is enough. The webhook is called only for new pods, so it cannot change a running pod or add an
      # ephemeral container.
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        operations: [CREATE]
  variables:
    - name: annotations
      expression: "has(namespaceObject.metadata.annotations) ? namespaceObject.metadata.annotations : {}"
    # The next three lists drop names with shell metacharacters, because the error messages below put these names into a
    # kubectl command.
    - name: allowedAccounts
      expression: >-
        variables.annotations[?'redis-ha.io/allowed-service-accounts'].orValue('default')
        .split(',').map(name, name.trim()).filter(name, name.matches('^[a-z0-9.-]+$'))
    - name: allowedSecrets
      expression: >-
        variables.annotations[?'redis-ha.io/allowed-secrets'].orValue('')
        .split(',').map(name, name.trim()).filter(name, name.matches('^[a-z0-9.-]+$'))
    # Pull Secrets have their own list, so that no pod can mount the password of a registry.
    - name: allowedPullSecrets
      expression: >-
        variables.annotations[?'redis-ha.io/allowed-pull-secrets'].orValue('')
        .split(',').map(name, name.trim()).filter(name, name.matches('^[a-z0-9.-]+$'))
    - name: account
      expression: object.spec.?serviceAccountName.orValue('default')
    - name: containers
      expression: object.spec.containers + object.spec.?initContainers.orValue([])
    - name: volumes
      expression: object.spec.?volumes.orValue([])
    # CEL loops take quadratic time. So the expressions below skip their loops if the pod is too large.
    - name: isTooLarge
      expression: >-
        [object.spec.containers.size(), object.spec.?initContainers.orValue([]).size(), variables.volumes.size(),
        object.spec.?tolerations.orValue([]).size(), object.spec.?imagePullSecrets.orValue([]).size(),
        object.metadata.?annotations.orValue({}).size(),
        object.spec.?affinity.?podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([]).size()].max() > 250 ||
        variables.containers.map(container, container.?env.orValue([]).size() + container.?envFrom.orValue([]).size()).sum() +
        variables.volumes.map(volume, volume.?projected.?sources.orValue([]).size()).sum() > 3000
    # The names of the Secrets that the pod uses, as one list for each container and volume. Kubernetes does not
    # validate the Secret name in a volume, so a name can be any text.
    - name: secrets
      expression: >-
        variables.isTooLarge ? [] :
        variables.containers.map(container,
        container.?env.orValue([]).map(one, one.?valueFrom.?secretKeyRef.?name.orValue('')) +
        container.?envFrom.orValue([]).map(one, one.?secretRef.?name.orValue(''))) +
        variables.volumes.map(volume, [volume.?secret.?secretName.orValue('')] +
        volume.?projected.?sources.orValue([]).map(one, one.?secret.?name.orValue('')))
    # A group's Secrets GROUP-redis-ha, -system and -copy are always allowed. GROUP-redis-ha-key is not, because
    # only the handlers need it.
    - name: refusedSecrets
      expression: >-
        variables.secrets.map(names, names.filter(name, name.size() > 253 ||
        name != '' && !(name in variables.allowedSecrets) && !name.matches('^[a-z0-9-]+-redis-ha(-system|-copy)?$')))
        .filter(names, names.size() > 0)
        .map(names, names[0].size() <= 253 && names[0].matches('^[a-z0-9.-]+$') ? names[0] : 'NAME')
    - name: refusedPullSecrets
      expression: >-
        variables.isTooLarge ? [] :
        object.spec.?imagePullSecrets.orValue([]).map(one, one.?name.orValue(''))
        .filter(name, name != '' && !(name in variables.allowedPullSecrets))
        .map(name, name.size() <= 253 && name.matches('^[a-z0-9.-]+$') ? name : 'NAME')
    # Finds the types of volumes and sources that are not on an allowlist, including types of future Kubernetes
    # versions. CEL in Kubernetes 1.30 cannot flatten lists, so the expression uses join and split instead.
    - name: refusedFields
      expression: >-
        variables.isTooLarge ? [] :
        (variables.volumes.map(volume, dyn(volume).filter(field, !(field in
        ['name', 'emptyDir', 'configMap', 'downwardAPI', 'secret', 'projected', 'persistentVolumeClaim', 'ephemeral', 'image'])).join(',')) +
        variables.volumes.map(volume, volume.?projected.?sources.orValue([]).map(one, dyn(one).filter(field, !(field in
        ['configMap', 'downwardAPI', 'secret', 'serviceAccountToken', 'clusterTrustBundle'])).join(',')).join(',')) +
        variables.containers.map(container,
        (container.?env.orValue([]).filter(one, has(one.valueFrom)).map(one, one.valueFrom) + container.?envFrom.orValue([]))
        .map(one, dyn(one).filter(field, !(field in
        ['fieldRef', 'resourceFieldRef', 'fileKeyRef', 'configMapKeyRef', 'secretKeyRef', 'prefix', 'configMapRef', 'secretRef']))
        .join(',')).join(',')) +
        (has(object.spec.resourceClaims) ? ['resourceClaims'] : []))
        .join(',').split(',').filter(field, field != '')
    # Check spec.priority, not only priorityClassName. The webhook could change spec.priority after the last run of the
    # Priority admission plugin.
    - name: priority
      expression: object.spec.?priority.orValue(0)
    - name: highestPriority
      expression: >-
        variables.annotations[?'redis-ha.io/highest-priority'].orValue('').matches('^-?[0-9]{1,10}$') ?
        int(variables.annotations['redis-ha.io/highest-priority']) : 0
  validations:
    - expression: "!variables.isTooLarge"
      reason: Forbidden
      message: >-
        This namespace is dedicated to redis-ha, and this pod is too large to check. Use at most 250 annotations, containers,
        volumes and tolerations, and at most 3000 environment variables and projected sources.
    # Refuse critical pods, because the kubelet evicts other pods to admit them. The annotations kubernetes.io/config.*
    # mark mirror pods and static pods, which also count as critical.
    - expression: >-
        variables.isTooLarge ||
        variables.priority <= 1000000000 && !object.spec.?priorityClassName.orValue('').startsWith('system-') &&
        !object.metadata.?annotations.orValue({}).exists(key, key.startsWith('kubernetes.io/config.'))
      reason: Forbidden
      message: >-
        This namespace is dedicated to redis-ha, and its pods cannot be critical pods. Use no system PriorityClass,
        no priority above 1000000000 and no annotation kubernetes.io/config.*.
    - expression: variables.priority <= variables.highestPriority
      reason: Forbidden
      messageExpression: >-
        'This namespace is dedicated to redis-ha, and its pods cannot have the priority ' + string(variables.priority) +
        ', which can evict other pods. An administrator can allow it: kubectl annotate namespace ' + request.namespace +
        ' --overwrite redis-ha.io/highest-priority=' + string(variables.priority)
    # This rule does not affect the scheduler, which sets nodeName later through the subresource pods/binding.
    - expression: object.spec.?nodeName.orValue('') == ''
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and its pods cannot bypass the scheduler with nodeName. Use a nodeSelector.
    # Also refuse an empty key, because a toleration without a key matches every taint.
    - expression: >-
        variables.isTooLarge || object.spec.?tolerations.orValue([]).all(one,
        !(one.?key.orValue('') in ['', 'node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master']))
      reason: Forbidden
      message: >-
        This namespace is dedicated to redis-ha, and its pods cannot tolerate the taint of the control plane.
        Give each toleration the key of another taint.
    # The anti-affinity of a running pod also keeps new pods off its node. So it must not cover other namespaces.
    - expression: >-
        variables.isTooLarge ||
        object.spec.?affinity.?podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([]).all(term,
        !has(term.namespaceSelector) && term.?namespaces.orValue([]).join(',') in ['', request.namespace])
      reason: Forbidden
      message: >-
        This namespace is dedicated to redis-ha, and its pods cannot keep the pods of other namespaces off a node.
        Remove namespaces and namespaceSelector from the required podAntiAffinity.
    - expression: variables.account in variables.allowedAccounts
      reason: Forbidden
      messageExpression: >-
        'This namespace is dedicated to redis-ha, and its pods cannot use the ServiceAccount ' + variables.account +
        '. An administrator can allow it: kubectl annotate namespace ' + request.namespace +
        ' --overwrite redis-ha.io/allowed-service-accounts=' + (variables.allowedAccounts + [variables.account]).join(',')
    - expression: variables.refusedSecrets.size() == 0
      reason: Forbidden
      messageExpression: >-
        'This namespace is dedicated to redis-ha, and its pods cannot use the Secret ' + variables.refusedSecrets[0] +
        '. An administrator can allow it: kubectl annotate namespace ' + request.namespace +
        ' --overwrite redis-ha.io/allowed-secrets=' + (variables.allowedSecrets + [variables.refusedSecrets[0]]).join(',')
    - expression: variables.refusedPullSecrets.size() == 0
      reason: Forbidden
      messageExpression: >-
        'This namespace is dedicated to redis-ha, and its pods cannot use the pull Secret ' + variables.refusedPullSecrets[0] +
        '. An administrator can allow it: kubectl annotate namespace ' + request.namespace +
        ' --overwrite redis-ha.io/allowed-pull-secrets=' + (variables.allowedPullSecrets + [variables.refusedPullSecrets[0]]).join(',')
    - expression: variables.refusedFields.size() == 0
      reason: Forbidden
      messageExpression: >-
        'This namespace is dedicated to redis-ha, and its pods cannot use ' + variables.refusedFields[0] +
        ', which could reach other credentials. Use a PersistentVolumeClaim or an allowed Secret.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-dedicated-pods
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-dedicated-pods
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        redis-ha.io/dedicated: "true"
---
# Limits what a compromised webhook can write into a master Service. By setting externalIPs, an attacker could intercept
# the traffic to any address of the cluster. By setting externalName, an attacker could point an Ingress at any server.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-dedicated-services
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services]
        operations: [UPDATE]
  matchConditions:
    # The webhook services.redis-ha.io is called only for these Services. It cannot evade this condition, because it
    # cannot change oldObject.
    - name: was-a-master-service
      expression: oldObject.spec.?selector[?'redis-ha.io/instance'].hasValue()
  validations:
    - expression: >-
        (object.spec.?externalIPs.orValue([]).size() == 0 || object.spec.?externalIPs == oldObject.spec.?externalIPs) &&
        (object.spec.type != 'ExternalName' || object.spec == oldObject.spec)
      reason: Forbidden
      message: >-
        This namespace is dedicated to redis-ha, and its master Services cannot get externalIPs or an external name.
        They can only keep or remove all their externalIPs. Create another Service.
    # Limit the ports, because each port adds kube-proxy rules on every node.
    - expression: object.spec.?ports.orValue([]).size() <= 100 || object.spec.?ports == oldObject.spec.?ports
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and its master Services can have at most 100 ports.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-dedicated-services
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-dedicated-services
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        redis-ha.io/dedicated: "true"
---
# Keeps a compromised webhook from giving a workload a huge number of replicas. kube-controller-manager builds all pods
# of a StatefulSet in memory before a quota applies. Running out of memory would stop all controllers of the cluster.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-dedicated-workloads
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments, statefulsets]
        operations: [CREATE, UPDATE]
  validations:
    - expression: >-
        (object.spec.?replicas.orValue(1) <= 25 || oldObject != null && object.spec.replicas <= oldObject.spec.replicas) &&
        (dyn(object).spec.?volumeClaimTemplates.orValue([]).size() <= 25 ||
        oldObject != null && dyn(object).spec.?volumeClaimTemplates == dyn(oldObject).spec.?volumeClaimTemplates)
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and its workloads can have at most 25 replicas and 25 volumeClaimTemplates.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-dedicated-workloads
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-dedicated-workloads
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        redis-ha.io/dedicated: "true"
