# Refuses a Deployment that is created again without its annotations, if it would start on a volume that the group has left
# behind. Its clients would get old data. The binding passes each PVC that redis-ha has made in the namespace, whose annotation
# redis-ha.io/pool says which PVCs have the newest data (docs/design/data.md). Other namespaces have nothing to evaluate.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-outdated-volume
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
spec:
  # Ignore errors, so that a failing expression cannot block other workloads.
  failurePolicy: Ignore
  paramKind:
    apiVersion: v1
    kind: PersistentVolumeClaim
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
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [CREATE]
        scope: Namespaced
  matchConditions:
    - name: has-volumes
      expression: has(object.spec.template.spec.volumes)
    # The webhook has copied the workload's annotations into the template by now.
    - name: is-in-no-group
      expression: >-
        !object.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].hasValue() &&
        !object.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].hasValue()
  variables:
    # CEL cannot parse JSON. poolRecordText in model/volumes/pool.ts writes the list `current` first, and without spaces.
    - name: record
      expression: params.metadata.?annotations[?'redis-ha.io/pool'].orValue('')
    - name: current
      expression: variables.record.split(']')[0]
    - name: original
      expression: >-
        params.metadata.name.substring(0, params.metadata.name.size() - params.metadata.name.find('-[0-9]+-redis-ha$').size())
    - name: isNewer
      expression: >-
        !has(params.metadata.deletionTimestamp) && variables.record.contains('"annotations":"') &&
        variables.current.contains('"' + params.metadata.name + '"') && !variables.current.contains('"' + variables.original + '"')
    - name: hasSameName
      expression: variables.record.contains('"deployment":"' + object.metadata.name + '"')
    # A Deployment of another name may mount the PVC for another purpose, such as a backup.
    - name: usesOriginal
      expression: >-
        object.spec.template.spec.volumes.exists(volume, has(volume.persistentVolumeClaim) ?
        volume.persistentVolumeClaim.claimName == variables.original &&
        (variables.hasSameName || object.spec.template.spec.containers.exists(one, one.?image.orValue('').matches('redis|valkey'))) :
        variables.hasSameName && (has(volume.hostPath) || has(volume.nfs)) && variables.original.endsWith('.' + volume.name + '.inline'))
  validations:
    - expression: "!(variables.isNewer && variables.usesOriginal)"
      reason: Forbidden
      message: This Deployment would start on a volume that its former group of redis-ha has left behind. A PVC of that group has newer data.
      messageExpression: >-
        'Deployment ' + object.metadata.name + ' has no annotation of redis-ha, and would start on a volume with outdated data: the PVC ' +
        params.metadata.name + ' of its former group has newer data. To go on with that data, add these annotations to the Deployment: ' +
        variables.record.split('"annotations":"')[1].split('"')[0] + ' ; to give it up: kubectl -n ' + request.namespace + ' delete pvc ' +
        variables.current.split('[')[1].replace('"', '').replace(',', ' ')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-outdated-volume
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
spec:
  policyName: redis-ha-outdated-volume
  validationActions: [Deny]
  paramRef:
    parameterNotFoundAction: Allow
    selector:
      matchLabels:
        app.kubernetes.io/managed-by: redis-ha
