{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# The API server evaluates the matchConditions itself. So objects without a label or annotation of redis-ha are admitted
# even while redis-ha is down. Annotated objects are refused while redis-ha is down (failurePolicy Fail), so that no pod
# joins a group without the boot script.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
{{- $installed := lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" "redis-ha" }}
{{- $ofAks := list }}
{{- range dig "metadata" "managedFields" (list) $installed }}
{{- if and (eq .manager "admissionsenforcer") (not $ofAks) }}
{{- range dig "namespaceSelector" "matchExpressions" (list) (first $installed.webhooks) }}
{{- if not (has .key (list "kubernetes.io/metadata.name" "redis-ha.io/injection" "pod-security.kubernetes.io/enforce")) }}{{ $ofAks = append $ofAks . }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
  annotations:
    # Keeps AKS from changing the selectors below, which would make the next server-side apply fail with a conflict.
    admissions.enforcer/disabled: "true"
webhooks:
  - name: pods.redis-ha.io
    admissionReviewVersions: [v1]
    # redis-ha writes the caBundle when it has made its certificates.
    clientConfig:
      service:
        name: redis-ha-webhook
        namespace: {{ .Release.Namespace }}
        port: 443
        path: /mutate/pods
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        operations: [CREATE]
        scope: Namespaced
    # The conditions in this file check the size of a map or string before they search it. The API server has not
    # validated the object yet, so its fields can be huge. CEL loops take quadratic time: a pod with 87,000 annotations
    # would take 20 s.
    matchConditions:
      # Matches any annotation with the prefix of redis-ha, so that the webhook can also point out mistyped keys.
      - name: asks-for-redis-ha
        expression: >-
          (has(object.metadata.annotations) && ('redis-ha.io/cluster' in object.metadata.annotations ||
            object.metadata.annotations.size() <= 1000 && object.metadata.annotations.exists(key, key.startsWith('redis-ha.io/')))) ||
          (has(object.metadata.labels) && ('redis-ha.io/cluster' in object.metadata.labels || 'redis-ha.io/role' in object.metadata.labels))
      # Skip mirror pods: the static pod behind a mirror pod already runs, and cannot be injected.
      - name: is-no-mirror-pod
        expression: "!has(object.metadata.annotations) || !('kubernetes.io/config.mirror' in object.metadata.annotations)"
      {{- if or .Values.onlyNamespaces (eq (toString .Values.allNamespaces) "false") }}
      - {"name":"is-a-chosen-namespace","expression":"authorizer.serviceAccount('{{ .Release.Namespace }}', 'redis-ha').group('').resource('pods').subresource('status').namespace(request.namespace).check('patch').allowed()"}
      {{- end }}
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease, {{ .Release.Namespace }}]
        - key: redis-ha.io/injection
          operator: NotIn
          values: [disabled]
        {{- if .Values.requirePodSecurity }}
        - {"key":"pod-security.kubernetes.io/enforce","operator":"In","values":["baseline","restricted"]}
        {{- end }}
        {{- range $ofAks }}
        - {{ toJson . }}
        {{- end }}
    failurePolicy: Fail
    matchPolicy: Equivalent
    # Call the webhook again if a later webhook changes the pod. A second injection changes nothing.
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 5

  - name: workloads.redis-ha.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: redis-ha-webhook
        namespace: {{ .Release.Namespace }}
        port: 443
        path: /mutate/workloads
    rules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments, statefulsets]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    matchConditions:
      # Also matches an update that takes a workload out of its group, if it has one pod whose data must be copied, or
      # no pod but a password. For a workload with several pods, admission-policy.yaml refuses that update.
      - name: asks-for-redis-ha
        expression: >-
          (has(object.metadata.annotations) && ('redis-ha.io/cluster' in object.metadata.annotations ||
            object.metadata.annotations.size() <= 1000 && object.metadata.annotations.exists(key, key.startsWith('redis-ha.io/')))) ||
          (has(object.metadata.labels) && ('redis-ha.io/cluster' in object.metadata.labels || 'redis-ha.io/role' in object.metadata.labels)) ||
          (has(object.spec.template.metadata) && (
            (has(object.spec.template.metadata.annotations) && ('redis-ha.io/cluster' in object.spec.template.metadata.annotations ||
              object.spec.template.metadata.annotations.size() <= 1000 && object.spec.template.metadata.annotations.exists(key, key.startsWith('redis-ha.io/')))) ||
            (has(object.spec.template.metadata.labels) &&
              ('redis-ha.io/cluster' in object.spec.template.metadata.labels || 'redis-ha.io/role' in object.spec.template.metadata.labels)))) ||
          (request.operation == 'UPDATE' && has(oldObject.spec.template.metadata) && has(oldObject.spec.template.metadata.annotations) &&
            ('redis-ha.io/tls' in oldObject.spec.template.metadata.annotations ||
            ('redis-ha.io/cluster' in oldObject.spec.template.metadata.annotations &&
              oldObject.spec.?replicas.orValue(1) <= 1 && object.spec.?replicas.orValue(1) <= 1 &&
              (oldObject.spec.?replicas.orValue(1) == 1 ||
                oldObject.spec.template.metadata.annotations[?'redis-ha.io/auth'].orValue('') != 'none'))))
      # Without this condition, a finalizer could not be removed while redis-ha is down, and the deletion would hang.
      - name: is-not-being-deleted
        expression: "!has(object.metadata.deletionTimestamp)"
      # Skip changes that do not concern redis-ha, so that they also succeed while redis-ha is down. For example, the
      # Deployment controller must be able to write its revision annotation. But while a Deployment waits for more
      # pods, the webhook must carry that wish over to each new generation (model/adoption/growth.ts).
      - name: changes-something-of-ours
        expression: >-
          request.operation == 'CREATE' ||
          object.spec != oldObject.spec ||
          oldObject.metadata.?annotations[?'redis-ha.io/adopted'].orValue('').endsWith(
            '"generation":' + string(oldObject.metadata.?generation.orValue(0)) + '}}') ||
          object.metadata.?annotations.orValue({}).size() + object.metadata.?labels.orValue({}).size() > 1000 ||
          oldObject.metadata.?annotations.orValue({}).size() + oldObject.metadata.?labels.orValue({}).size() > 1000 ||
          (has(object.metadata.annotations) && object.metadata.annotations.exists(key, key.startsWith('redis-ha.io/') &&
            !(has(oldObject.metadata.annotations) && key in oldObject.metadata.annotations &&
              oldObject.metadata.annotations[key] == object.metadata.annotations[key]))) ||
          (has(object.metadata.labels) && object.metadata.labels.exists(key, key.startsWith('redis-ha.io/') &&
            !(has(oldObject.metadata.labels) && key in oldObject.metadata.labels &&
              oldObject.metadata.labels[key] == object.metadata.labels[key]))) ||
          (has(oldObject.metadata.annotations) && oldObject.metadata.annotations.exists(key, key.startsWith('redis-ha.io/') &&
            !(has(object.metadata.annotations) && key in object.metadata.annotations))) ||
          (has(oldObject.metadata.labels) && oldObject.metadata.labels.exists(key, key.startsWith('redis-ha.io/') &&
            !(has(object.metadata.labels) && key in object.metadata.labels)))
      {{- if or .Values.onlyNamespaces (eq (toString .Values.allNamespaces) "false") }}
      - {"name":"is-a-chosen-namespace","expression":"authorizer.serviceAccount('{{ .Release.Namespace }}', 'redis-ha').group('').resource('pods').subresource('status').namespace(request.namespace).check('patch').allowed()"}
      {{- end }}
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease, {{ .Release.Namespace }}]
        - key: redis-ha.io/injection
          operator: NotIn
          values: [disabled]
        {{- if .Values.requirePodSecurity }}
        - {"key":"pod-security.kubernetes.io/enforce","operator":"In","values":["baseline","restricted"]}
        {{- end }}
        {{- range $ofAks }}
        - {{ toJson . }}
        {{- end }}
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 5

  # Restores the selector of a group's master Service if another program, such as Helm, changes the selector
  # (docs/design/kubernetes.md).
  - name: services.redis-ha.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: redis-ha-webhook
        namespace: {{ .Release.Namespace }}
        port: 443
        path: /mutate/services
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services]
        operations: [UPDATE]
        scope: Namespaced
    matchConditions:
      - name: is-a-master-service
        expression: >-
          oldObject.spec.?selector[?'redis-ha.io/instance'].hasValue() &&
          object.metadata.?labels[?'redis-ha.io/cluster'].hasValue() &&
          object.metadata.?annotations[?'redis-ha.io/master'].hasValue()
      - name: changes-the-selector
        expression: "object.spec.?selector.orValue({}) != oldObject.spec.?selector.orValue({})"
      # redis-ha changes the selector and the annotation redis-ha.io/master together. Such a patch skips this webhook,
      # so that a failover is not delayed.
      - name: does-not-follow-the-record
        expression: >-
          object.spec.?selector.orValue({}).size() != 2 &&
          object.metadata.annotations['redis-ha.io/master'] == oldObject.metadata.?annotations[?'redis-ha.io/master'].orValue('') ||
          !object.spec.?selector[?'redis-ha.io/cluster'].hasValue() ||
          !object.spec.selector[?'redis-ha.io/instance'].hasValue() ||
          object.spec.selector['redis-ha.io/instance'].size() > 63 ||
          object.metadata.annotations['redis-ha.io/master'].size() > 4096 ||
          !object.metadata.annotations['redis-ha.io/master'].contains('"instance":"' + object.spec.selector['redis-ha.io/instance'] + '"')
      {{- if or .Values.onlyNamespaces (eq (toString .Values.allNamespaces) "false") }}
      - {"name":"is-a-chosen-namespace","expression":"authorizer.serviceAccount('{{ .Release.Namespace }}', 'redis-ha').group('').resource('pods').subresource('status').namespace(request.namespace).check('patch').allowed()"}
      {{- end }}
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease, {{ .Release.Namespace }}]
        - key: redis-ha.io/injection
          operator: NotIn
          values: [disabled]
        {{- if .Values.requirePodSecurity }}
        - {"key":"pod-security.kubernetes.io/enforce","operator":"In","values":["baseline","restricted"]}
        {{- end }}
        {{- range $ofAks }}
        - {{ toJson . }}
        {{- end }}
    # While redis-ha is down, any program can change the selector. redis-ha restores it later.
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 2

  # Applies the rules for workloads to `kubectl scale` and to autoscalers. The request does not show whether the
  # workload has an annotation of redis-ha, so the webhook gets the scalings of all workloads.
  # It also keeps a controller from deleting a master before a pod that stays has copied the data.
  # And it refuses a plain Redis that would start on a volume which its former group has left behind.
  - name: scale.redis-ha.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: redis-ha-webhook
        namespace: {{ .Release.Namespace }}
        port: 443
        path: /mutate/scale
    rules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments/scale, statefulsets/scale]
        operations: [UPDATE]
        scope: Namespaced
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        operations: [DELETE]
        scope: Namespaced
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    matchConditions:
      - name: changes-the-number
        expression: >-
          request.kind.kind != 'Scale' || object.?spec.?replicas.orValue(0) != oldObject.?spec.?replicas.orValue(0)
      # workloads.redis-ha.io gets each Deployment that is or was in a group.
      - name: gives-a-plain-redis-a-volume
        expression: >-
          request.kind.kind != 'Deployment' ||
          [object, oldObject].all(one, one == null || !one.metadata.?annotations[?'redis-ha.io/cluster'].hasValue() &&
          !one.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].hasValue() &&
          !one.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].hasValue()) &&
          has(object.spec.template.spec.volumes) && object.spec.template.spec.volumes.size() <= 100 &&
          (oldObject == null || object.spec.template.spec.volumes != oldObject.spec.template.spec.?volumes.orValue([])) &&
          object.spec.template.spec.volumes.exists(one, has(one.persistentVolumeClaim) || has(one.hostPath) || has(one.nfs)) &&
          object.spec.template.spec.containers.size() <= 100 &&
          object.spec.template.spec.containers.exists(one, (one.name + one.?image.orValue('')).matches('redis|valkey'))
      # No deletion by a person, a drain or a kubelet reaches the webhook. The last name is that of all controllers
      # in a cluster without --use-service-account-credentials.
      - name: a-controller-deletes-a-master
        expression: >-
          request.operation != 'DELETE' ||
          request.userInfo.username in ['system:serviceaccount:kube-system:replicaset-controller',
          'system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager'] &&
          oldObject.metadata.?labels[?'redis-ha.io/role'].orValue('') == 'master'
      {{- if or .Values.onlyNamespaces (eq (toString .Values.allNamespaces) "false") }}
      - {"name":"is-a-chosen-namespace","expression":"authorizer.serviceAccount('{{ .Release.Namespace }}', 'redis-ha').group('').resource('pods').subresource('status').namespace(request.namespace).check('patch').allowed()"}
      {{- end }}
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease, {{ .Release.Namespace }}]
        - key: redis-ha.io/injection
          operator: NotIn
          values: [disabled]
        {{- if .Values.requirePodSecurity }}
        - {"key":"pod-security.kubernetes.io/enforce","operator":"In","values":["baseline","restricted"]}
        {{- end }}
        {{- range $ofAks }}
        - {{ toJson . }}
        {{- end }}
    # Every workload can be scaled while redis-ha is down.
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: Never
    sideEffects: None
    timeoutSeconds: 3
