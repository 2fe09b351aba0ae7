# Made by `npm run manifests` from manifests/base and manifests/overlays/default. To install: kubectl apply -f manifests/install.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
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
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - pods
        operations:
          - CREATE
  matchConditions:
    - name: names-the-class
      expression: object.spec.?priorityClassName.orValue('') == 'redis-ha'
  validations:
    - expression: request.namespace == 'redis-ha-system'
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
  validationActions:
    - Deny
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-ha
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-ha-webhook
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-secrets
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - get
      - patch
  - apiGroups:
      - ""
    resources:
      - configmaps
    verbs:
      - get
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-secrets
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: v1
    kind: Pod
  matchConstraints:
    objectSelector:
      matchLabels:
        app.kubernetes.io/managed-by: redis-ha
    resourceRules:
      - apiGroups:
          - rbac.authorization.k8s.io
        apiVersions:
          - v1
        resources:
          - rolebindings
        operations:
          - CREATE
  validations:
    - expression: params != null
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-secrets
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-secrets
  validationActions:
    - Deny
  paramRef:
    parameterNotFoundAction: Deny
    selector:
      matchExpressions:
        - key: redis-ha.io/instance
          operator: Exists
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-claims
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - ""
    resources:
      - persistentvolumeclaims
    verbs:
      - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-groups
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - ""
    resources:
      - pods/status
    verbs:
      - patch
  - apiGroups:
      - ""
    resources:
      - pods/eviction
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - persistentvolumeclaims
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - services
    verbs:
      - get
      - create
      - patch
  - apiGroups:
      - ""
    resources:
      - services/status
    verbs:
      - patch
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - create
  - apiGroups:
      - rbac.authorization.k8s.io
    resources:
      - rolebindings
    verbs:
      - create
  - apiGroups:
      - rbac.authorization.k8s.io
    resources:
      - clusterroles
    resourceNames:
      - redis-ha-secrets
      - redis-ha-claims
    verbs:
      - bind
  - apiGroups:
      - networking.k8s.io
    resources:
      - networkpolicies
    verbs:
      - create
      - patch
  - apiGroups:
      - policy
    resources:
      - poddisruptionbudgets
    verbs:
      - create
      - patch
  - apiGroups:
      - apps
    resources:
      - deployments
      - replicasets
      - statefulsets
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - persistentvolumeclaims
    verbs:
      - list
  - apiGroups:
      - ""
    resources:
      - persistentvolumeclaims
    verbs:
      - patch
  - apiGroups:
      - apps
    resources:
      - deployments/scale
    verbs:
      - patch
  - apiGroups:
      - apps
    resources:
      - deployments/status
    verbs:
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha-groups
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-groups
subjects:
  - kind: ServiceAccount
    name: redis-ha
    namespace: redis-ha-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - services
    verbs:
      - list
      - watch
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - list
      - watch
  - apiGroups:
      - networking.k8s.io
    resources:
      - networkpolicies
    verbs:
      - list
      - watch
  - apiGroups:
      - policy
    resources:
      - poddisruptionbudgets
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - nodes
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - persistentvolumes
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - create
      - patch
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-ha
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - create
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    resourceNames:
      - redis-ha-handlers
    verbs:
      - get
      - list
      - watch
      - update
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    resourceNames:
      - redis-ha-handlers.groups
    verbs:
      - get
      - update
      - delete
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha
subjects:
  - kind: ServiceAccount
    name: redis-ha
    namespace: redis-ha-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-ha
subjects:
  - kind: ServiceAccount
    name: redis-ha
    namespace: redis-ha-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-webhook
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - admissionregistration.k8s.io
    resources:
      - mutatingwebhookconfigurations
    resourceNames:
      - redis-ha
    verbs:
      - get
      - list
      - watch
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha-webhook
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-webhook
subjects:
  - kind: ServiceAccount
    name: redis-ha-webhook
    namespace: redis-ha-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-ha-webhook
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - redis-ha-webhook-tls
    verbs:
      - get
      - list
      - watch
      - patch
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - create
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha-webhook
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-ha-webhook
subjects:
  - kind: ServiceAccount
    name: redis-ha-webhook
    namespace: redis-ha-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-scale
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - apps
    resources:
      - deployments
      - statefulsets
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - services
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - persistentvolumeclaims
    verbs:
      - list
  - apiGroups:
      - batch
    resources:
      - cronjobs
      - jobs
    verbs:
      - list
  - apiGroups:
      - storage.k8s.io
    resources:
      - storageclasses
    verbs:
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha-scale
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-scale
subjects:
  - kind: ServiceAccount
    name: redis-ha-webhook
    namespace: redis-ha-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-team
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - ""
    resources:
      - pods/ephemeralcontainers
    verbs:
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-ha-read-lease
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha-read-lease
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-ha-read-lease
---
apiVersion: v1
kind: Service
metadata:
  name: redis-ha-webhook
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
spec:
  selector:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: server
  ports:
    - name: https
      port: 443
      targetPort: webhook
      protocol: TCP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis-ha-handlers
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: handlers
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: handlers
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: redis-ha
        app.kubernetes.io/component: handlers
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        kubectl.kubernetes.io/default-container: redis-ha
    spec:
      serviceAccountName: redis-ha
      automountServiceAccountToken: false
      volumes:
        - name: api-access
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 600
              - configMap:
                  name: kube-root-ca.crt
              - downwardAPI:
                  items:
                    - path: namespace
                      fieldRef:
                        fieldPath: metadata.namespace
      priorityClassName: redis-ha
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: redis-ha
          image: registry.invalid/redis-ha:0.9.0
          imagePullPolicy: IfNotPresent
          args:
            - serve
            - --no-webhook
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: NODE_OPTIONS
              value: --expose-gc --max-semi-space-size=4 --max-old-space-size-percentage=62
            - name: MALLOC_ARENA_MAX
              value: "1"
            - name: MALLOC_MMAP_THRESHOLD_
              value: "131072"
            - name: MALLOC_TRIM_THRESHOLD_
              value: "131072"
          volumeMounts:
            - name: api-access
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
          ports:
            - name: admin
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /healthz
              port: admin
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 12
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            initialDelaySeconds: 1
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 200m
              memory: 96Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: redis-ha
              app.kubernetes.io/component: handlers
          matchLabelKeys:
            - pod-template-hash
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: redis-ha
                    app.kubernetes.io/component: handlers
                matchLabelKeys:
                  - pod-template-hash
      tolerations:
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis-ha
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: server
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: server
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: redis-ha
        app.kubernetes.io/component: server
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        kubectl.kubernetes.io/default-container: redis-ha
    spec:
      serviceAccountName: redis-ha-webhook
      priorityClassName: redis-ha
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: redis-ha
          image: registry.invalid/redis-ha:0.9.0
          imagePullPolicy: IfNotPresent
          args:
            - serve
            - --no-handlers
          env:
            - name: REDIS_HA_BOOT_IMAGE
              value: registry.invalid/redis-ha-boot:0.9.0
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: NODE_OPTIONS
              value: --expose-gc --max-semi-space-size=4 --max-old-space-size=160
            - name: MALLOC_ARENA_MAX
              value: "1"
            - name: MALLOC_MMAP_THRESHOLD_
              value: "131072"
            - name: MALLOC_TRIM_THRESHOLD_
              value: "131072"
          ports:
            - name: webhook
              containerPort: 8443
            - name: admin
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /healthz
              port: admin
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 12
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            initialDelaySeconds: 1
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 200m
              memory: 96Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: redis-ha
              app.kubernetes.io/component: server
          matchLabelKeys:
            - pod-template-hash
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: redis-ha
                    app.kubernetes.io/component: server
                matchLabelKeys:
                  - pod-template-hash
      tolerations:
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis-ha
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: server
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis-ha-handlers
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: handlers
    matchExpressions:
      - key: redis-ha.io/handlers-for
        operator: DoesNotExist
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
  annotations:
    admissions.enforcer/disabled: "true"
webhooks:
  - name: pods.redis-ha.io
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        name: redis-ha-webhook
        namespace: redis-ha-system
        port: 443
        path: /mutate/pods
    rules:
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - pods
        operations:
          - CREATE
        scope: Namespaced
    matchConditions:
      - name: asks-for-redis-ha
        expression: |-
          (has(object.metadata.annotations) && ('redis-ha.io/cluster' in object.metadata.annotations ||
            object.metadata.annotations.size() <= 1000 && object.metadata.annotations.exists(key, key.startsWith('redis-ha.io/')))) ||
          (has(object.metadata.labels) && ('redis-ha.io/cluster' in object.metadata.labels || 'redis-ha.io/role' in object.metadata.labels))
      - name: is-no-mirror-pod
        expression: "!has(object.metadata.annotations) || !('kubernetes.io/config.mirror' in object.metadata.annotations)"
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - kube-system
            - kube-node-lease
            - redis-ha-system
        - key: redis-ha.io/injection
          operator: NotIn
          values:
            - disabled
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 5
  - name: workloads.redis-ha.io
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        name: redis-ha-webhook
        namespace: redis-ha-system
        port: 443
        path: /mutate/workloads
    rules:
      - apiGroups:
          - apps
        apiVersions:
          - v1
        resources:
          - deployments
          - statefulsets
        operations:
          - CREATE
          - UPDATE
        scope: Namespaced
    matchConditions:
      - name: asks-for-redis-ha
        expression: |-
          (has(object.metadata.annotations) && ('redis-ha.io/cluster' in object.metadata.annotations ||
            object.metadata.annotations.size() <= 1000 && object.metadata.annotations.exists(key, key.startsWith('redis-ha.io/')))) ||
          (has(object.metadata.labels) && ('redis-ha.io/cluster' in object.metadata.labels || 'redis-ha.io/role' in object.metadata.labels)) || (has(object.spec.template.metadata) && (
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
      - name: is-not-being-deleted
        expression: "!has(object.metadata.deletionTimestamp)"
      - name: changes-something-of-ours
        expression: |-
          request.operation == 'CREATE' || object.spec != oldObject.spec || oldObject.metadata.?annotations[?'redis-ha.io/adopted'].orValue('').endsWith(
            '"generation":' + string(oldObject.metadata.?generation.orValue(0)) + '}}') ||
          object.metadata.?annotations.orValue({}).size() + object.metadata.?labels.orValue({}).size() > 1000 || oldObject.metadata.?annotations.orValue({}).size() + oldObject.metadata.?labels.orValue({}).size() > 1000 || (has(object.metadata.annotations) && object.metadata.annotations.exists(key, key.startsWith('redis-ha.io/') &&
            !(has(oldObject.metadata.annotations) && key in oldObject.metadata.annotations &&
              oldObject.metadata.annotations[key] == object.metadata.annotations[key]))) ||
          (has(object.metadata.labels) && object.metadata.labels.exists(key, key.startsWith('redis-ha.io/') &&
            !(has(oldObject.metadata.labels) && key in oldObject.metadata.labels &&
              oldObject.metadata.labels[key] == object.metadata.labels[key]))) ||
          (has(oldObject.metadata.annotations) && oldObject.metadata.annotations.exists(key, key.startsWith('redis-ha.io/') &&
            !(has(object.metadata.annotations) && key in object.metadata.annotations))) ||
          (has(oldObject.metadata.labels) && oldObject.metadata.labels.exists(key, key.startsWith('redis-ha.io/') &&
            !(has(object.metadata.labels) && key in object.metadata.labels)))
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - kube-system
            - kube-node-lease
            - redis-ha-system
        - key: redis-ha.io/injection
          operator: NotIn
          values:
            - disabled
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 5
  - name: services.redis-ha.io
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        name: redis-ha-webhook
        namespace: redis-ha-system
        port: 443
        path: /mutate/services
    rules:
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - services
        operations:
          - UPDATE
        scope: Namespaced
    matchConditions:
      - name: is-a-master-service
        expression: oldObject.spec.?selector[?'redis-ha.io/instance'].hasValue() && object.metadata.?labels[?'redis-ha.io/cluster'].hasValue() && object.metadata.?annotations[?'redis-ha.io/master'].hasValue()
      - name: changes-the-selector
        expression: object.spec.?selector.orValue({}) != oldObject.spec.?selector.orValue({})
      - name: does-not-follow-the-record
        expression: object.spec.?selector.orValue({}).size() != 2 && object.metadata.annotations['redis-ha.io/master'] == oldObject.metadata.?annotations[?'redis-ha.io/master'].orValue('') || !object.spec.?selector[?'redis-ha.io/cluster'].hasValue() || !object.spec.selector[?'redis-ha.io/instance'].hasValue() || object.spec.selector['redis-ha.io/instance'].size() > 63 || object.metadata.annotations['redis-ha.io/master'].size() > 4096 || !object.metadata.annotations['redis-ha.io/master'].contains('"instance":"' + object.spec.selector['redis-ha.io/instance'] + '"')
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - kube-system
            - kube-node-lease
            - redis-ha-system
        - key: redis-ha.io/injection
          operator: NotIn
          values:
            - disabled
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 2
  - name: scale.redis-ha.io
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        name: redis-ha-webhook
        namespace: redis-ha-system
        port: 443
        path: /mutate/scale
    rules:
      - apiGroups:
          - apps
        apiVersions:
          - v1
        resources:
          - deployments/scale
          - statefulsets/scale
        operations:
          - UPDATE
        scope: Namespaced
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - pods
        operations:
          - DELETE
        scope: Namespaced
      - apiGroups:
          - apps
        apiVersions:
          - v1
        resources:
          - deployments
        operations:
          - CREATE
          - UPDATE
        scope: Namespaced
    matchConditions:
      - name: changes-the-number
        expression: request.kind.kind != 'Scale' || object.?spec.?replicas.orValue(0) != oldObject.?spec.?replicas.orValue(0)
      - name: gives-a-plain-redis-a-volume
        expression: request.kind.kind != 'Deployment' || [object, oldObject].all(one, one == null || !one.metadata.?annotations[?'redis-ha.io/cluster'].hasValue() && !one.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].hasValue() && !one.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].hasValue()) && has(object.spec.template.spec.volumes) && object.spec.template.spec.volumes.size() <= 100 && (oldObject == null || object.spec.template.spec.volumes != oldObject.spec.template.spec.?volumes.orValue([])) && object.spec.template.spec.volumes.exists(one, has(one.persistentVolumeClaim) || has(one.hostPath) || has(one.nfs)) && object.spec.template.spec.containers.size() <= 100 && object.spec.template.spec.containers.exists(one, (one.name + one.?image.orValue('')).matches('redis|valkey'))
      - name: a-controller-deletes-a-master
        expression: request.operation != 'DELETE' || request.userInfo.username in ['system:serviceaccount:kube-system:replicaset-controller', 'system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager'] && oldObject.metadata.?labels[?'redis-ha.io/role'].orValue('') == 'master'
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - kube-system
            - kube-node-lease
            - redis-ha-system
        - key: redis-ha.io/injection
          operator: NotIn
          values:
            - disabled
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: Never
    sideEffects: None
    timeoutSeconds: 3
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - kube-system
            - kube-node-lease
            - redis-ha-system
        - key: redis-ha.io/injection
          operator: NotIn
          values:
            - disabled
    resourceRules:
      - apiGroups:
          - apps
        apiVersions:
          - v1
        resources:
          - deployments
          - statefulsets
        operations:
          - UPDATE
        scope: Namespaced
  matchConditions:
    - name: was-in-a-group
      expression: oldObject.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].hasValue() || oldObject.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].hasValue()
    - name: is-in-no-group-now
      expression: "!object.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].hasValue() && !object.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].hasValue()"
    - name: ran-redis
      expression: oldObject.spec.template.?metadata.?annotations[?'redis-ha.io/role'].orValue('') != 'sentinel' && oldObject.spec.template.?metadata.?labels[?'redis-ha.io/role'].orValue('') != 'sentinel'
    - name: is-not-being-deleted
      expression: "!has(object.metadata.deletionTimestamp)"
  variables:
    - name: group
      expression: oldObject.spec.template.?metadata.?annotations[?'redis-ha.io/cluster'].orValue( oldObject.spec.template.?metadata.?labels[?'redis-ha.io/cluster'].orValue(''))
    - name: before
      expression: oldObject.spec.?replicas.orValue(1)
    - name: after
      expression: object.spec.?replicas.orValue(1)
    - name: running
      expression: oldObject.?status.?updatedReplicas.orValue(0)
    - name: workload
      expression: request.kind.kind.lowerAscii() + ' ' + object.metadata.name
  validations:
    - expression: variables.running <= 1 && variables.before <= 1 && variables.after <= 1
      reason: Forbidden
      message: This change takes more than one Redis pod out of its group at once. Scale the workload to 1 replica first, then make this change again.
      messageExpression: '''this change takes the pods of '' + variables.workload + '' out of the Redis group "'' + variables.group + ''" while more than one pod runs or is wanted. '' + ''Each pod would become an independent master, and data would be lost. '' + ''To stay in the group, keep the annotation redis-ha.io/cluster='' + variables.group + '' in the pod template. '' + ''To go back to one plain Redis with its data: '' + ''(1) kubectl -n '' + request.namespace + '' scale '' + variables.workload + '' --replicas=1 '' + ''(2) wait until kubectl -n '' + request.namespace + '' get pods shows only one pod of the group '' + ''(3) make this change again, with 1 replica. '' + ''redis-ha copies the data in step 3, so redis-ha must run: kubectl get pods -A -l app.kubernetes.io/name=redis-ha. '' + ''If redis-ha was removed from this cluster, delete the ValidatingAdmissionPolicyBinding that is named above.'''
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
  validationActions:
    - Deny
---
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
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - secrets
        operations:
          - CREATE
          - UPDATE
      - apiGroups:
          - admissionregistration.k8s.io
        apiVersions:
          - v1
        resources:
          - mutatingwebhookconfigurations
        operations:
          - UPDATE
      - apiGroups:
          - coordination.k8s.io
        apiVersions:
          - v1
        resources:
          - leases
        operations:
          - CREATE
          - UPDATE
  matchConditions:
    - name: is-an-account-of-redis-ha
      expression: request.userInfo.username in ['system:serviceaccount:redis-ha-system:redis-ha', 'system:serviceaccount:redis-ha-system:redis-ha-webhook'] || request.userInfo.username.startsWith('system:serviceaccount:redis-ha-system:redis-ha-handlers-')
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
      expression: "variables.labels.size() + variables.oldLabels.size() > 4000 ? ['(over 2000 labels)'] : variables.labels.filter(key, !(key in variables.oldLabels) || variables.labels[key] != variables.oldLabels[key]) + variables.oldLabels.filter(key, !(key in variables.labels))"
    - name: changedAnnotations
      expression: "variables.annotations.size() + variables.oldAnnotations.size() > 4000 ? ['(over 2000 annotations)'] : variables.annotations.filter(key, !(key in variables.oldAnnotations) || variables.annotations[key] != variables.oldAnnotations[key]) + variables.oldAnnotations.filter(key, !(key in variables.annotations))"
    - name: allowedKeys
      expression: "namespaceObject == null || !has(namespaceObject.metadata.annotations) || !('redis-ha.io/allowed-keys' in namespaceObject.metadata.annotations) ? [] : namespaceObject.metadata.annotations['redis-ha.io/allowed-keys'].split(',').map(key, key.trim())"
    - name: isSecretOfWebhook
      expression: request.resource.resource == 'secrets' && request.userInfo.username.endsWith(':redis-ha-webhook')
    - name: foreignKeys
      expression: (variables.changedLabels.filter(key, key != 'app.kubernetes.io/managed-by' || variables.labels[?key].orValue('') != 'redis-ha') + variables.changedAnnotations).filter(key, !(key in variables.allowedKeys))
    - name: harmfulKeys
      expression: variables.foreignKeys.filter(key, key.startsWith('(') || key == 'app.kubernetes.io/managed-by' || key == 'owner' && variables.labels[?key].orValue('') == 'helm' || key == 'argocd.argoproj.io/secret-type')
  validations:
    - expression: request.resource.resource != 'secrets' || object.?type.orValue('Opaque') in ['Opaque', 'kubernetes.io/tls']
      reason: Forbidden
      message: The ServiceAccounts of redis-ha can create only Secrets of the types Opaque and kubernetes.io/tls.
    - expression: "!variables.isSecretOfWebhook || object.metadata.name == 'redis-ha-webhook-tls'"
      reason: Forbidden
      message: The webhook of redis-ha can write only the Secret of its certificates.
    - expression: "!variables.isSecretOfWebhook || variables.foreignKeys.size() == 0 || authorizer.serviceAccount('redis-ha-system', 'redis-ha').group('').resource('services').check('patch').allowed()"
      reason: Forbidden
      messageExpression: "'The webhook of redis-ha cannot write these labels or annotations: ' + variables.foreignKeys.join(', ') + '. If another webhook adds them, list them in the annotation redis-ha.io/allowed-keys of the namespace.'"
    - expression: "!variables.isSecretOfWebhook || variables.harmfulKeys.size() == 0"
      reason: Forbidden
      messageExpression: "'The webhook of redis-ha cannot write these labels or annotations: ' + variables.harmfulKeys.join(', ') + '. If another webhook adds them, list them in the annotation redis-ha.io/allowed-keys of the namespace.'"
    - expression: "!variables.isSecretOfWebhook && request.resource.resource != 'leases' || object.metadata.?finalizers.orValue([]) == (oldObject == null ? [] : oldObject.metadata.?finalizers.orValue([])) && object.metadata.?ownerReferences.orValue([]) == (oldObject == null ? [] : oldObject.metadata.?ownerReferences.orValue([]))"
      reason: Forbidden
      message: The ServiceAccounts of redis-ha cannot change owners or finalizers.
    - expression: request.resource.resource != 'leases' || request.operation == 'UPDATE' || authorizer.group('coordination.k8s.io').resource('leases').namespace(request.namespace).name(object.metadata.name) .check('update').allowed()
      reason: Forbidden
      message: The handlers of redis-ha can create only their own Lease.
    - expression: |-
        request.resource.resource != 'mutatingwebhookconfigurations' || (object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences && object.metadata.?finalizers == oldObject.metadata.?finalizers && variables.changedLabels.size() == 0 && variables.changedAnnotations.size() == 0 && object.webhooks.size() == oldObject.webhooks.size() && object.webhooks.all(now, oldObject.webhooks.exists(before,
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
  validationActions:
    - Deny
---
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
          values:
            - kube-system
            - kube-node-lease
            - redis-ha-system
    resourceRules:
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - services
          - services/status
          - secrets
          - pods/status
          - pods/eviction
          - persistentvolumeclaims
        operations:
          - CREATE
          - UPDATE
      - apiGroups:
          - networking.k8s.io
          - policy
          - rbac.authorization.k8s.io
        apiVersions:
          - v1
        resources:
          - networkpolicies
          - poddisruptionbudgets
          - rolebindings
        operations:
          - CREATE
          - UPDATE
      - apiGroups:
          - apps
        apiVersions:
          - v1
        resources:
          - deployments/scale
          - deployments/status
        operations:
          - UPDATE
  matchConditions:
    - name: is-the-account-of-the-handlers
      expression: request.userInfo.username == 'system:serviceaccount:redis-ha-system:redis-ha' || request.userInfo.username.startsWith('system:serviceaccount:redis-ha-system:redis-ha-handlers-')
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
  validationActions:
    - Deny
---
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
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - services
          - services/status
          - secrets
          - pods/status
          - pods/eviction
          - persistentvolumeclaims
        operations:
          - CREATE
          - UPDATE
      - apiGroups:
          - networking.k8s.io
          - policy
          - rbac.authorization.k8s.io
        apiVersions:
          - v1
        resources:
          - networkpolicies
          - poddisruptionbudgets
          - rolebindings
        operations:
          - CREATE
          - UPDATE
      - apiGroups:
          - apps
        apiVersions:
          - v1
        resources:
          - deployments/scale
          - deployments/status
        operations:
          - UPDATE
  matchConditions:
    - name: is-the-account-of-the-handlers
      expression: request.userInfo.username == 'system:serviceaccount:redis-ha-system:redis-ha' || request.userInfo.username.startsWith('system:serviceaccount:redis-ha-system:redis-ha-handlers-')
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
      expression: "variables.labels.size() + variables.oldLabels.size() > 4000 ? ['(over 2000 labels)'] : variables.labels.filter(key, !(key in variables.oldLabels) || variables.labels[key] != variables.oldLabels[key]) + variables.oldLabels.filter(key, !(key in variables.labels))"
    - name: changedAnnotations
      expression: "variables.annotations.size() + variables.oldAnnotations.size() > 4000 ? ['(over 2000 annotations)'] : variables.annotations.filter(key, !(key in variables.oldAnnotations) || variables.annotations[key] != variables.oldAnnotations[key]) + variables.oldAnnotations.filter(key, !(key in variables.annotations))"
    - name: allowedKeys
      expression: "namespaceObject == null || !has(namespaceObject.metadata.annotations) || !('redis-ha.io/allowed-keys' in namespaceObject.metadata.annotations) ? [] : namespaceObject.metadata.annotations['redis-ha.io/allowed-keys'].split(',').map(key, key.trim())"
    - name: isEviction
      expression: request.resource.resource == 'pods' && request.subResource == 'eviction'
    - name: ownLabels
      expression: "variables.isEviction ? ['app.kubernetes.io/managed-by'] : request.resource.resource == 'pods' ? ['redis-ha.io/role', 'redis-ha.io/sentinel-ready'] : oldObject == null && variables.labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha' ? ['redis-ha.io/cluster', 'app.kubernetes.io/managed-by'] : request.resource.resource == 'services' ? ['redis-ha.io/cluster'] : []"
    - name: ownAnnotations
      expression: "request.resource.resource == 'pods' ? ['redis-ha.io/sentinel-slot', 'redis-ha.io/claim-granted', 'redis-ha.io/group-runs', 'controller.kubernetes.io/pod-deletion-cost'] : request.resource.resource == 'persistentvolumeclaims' ? ['redis-ha.io/pool'] : request.resource.resource == 'services' ? ['redis-ha.io/status', 'redis-ha.io/sentinel-slot', 'redis-ha.io/master', 'redis-ha.io/history', 'redis-ha.io/timelines', 'redis-ha.io/passwords', 'redis-ha.io/user-record', 'redis-ha.io/halted', 'redis-ha.io/moves', 'redis-ha.io/carried', 'redis-ha.io/joined-claims', 'redis-ha.io/tuning', 'redis-ha.io/restoration', 'redis-ha.io/exposed', 'redis-ha.io/original-selector', 'redis-ha.io/first-selector', 'redis-ha.io/follows-master', 'redis-ha.io/pod-hostname', 'redis-ha.io/original-publish-not-ready', 'redis-ha.io/handover', 'redis-ha.io/promote', 'redis-ha.io/restore'] : []"
    - name: foreignKeys
      expression: (variables.changedLabels.filter(key, !(key in variables.ownLabels)) + variables.changedAnnotations.filter(key, !(key in variables.ownAnnotations) && !(key == 'service.beta.kubernetes.io/load-balancer-source-ranges' && request.resource.resource == 'services' && dyn(object).spec.type == 'ClusterIP' && !(key in variables.annotations)) && !(key == 'cloud.google.com/neg' && variables.annotations[?key].orValue('') == '{"ingress":true}'))) .filter(key, !(key in variables.allowedKeys))
    - name: harmfulKeys
      expression: variables.foreignKeys.filter(key, key.startsWith('(') || key.startsWith('redis-ha.io/') || key == 'app.kubernetes.io/managed-by' || request.resource.resource == 'deployments' && request.subResource == 'status' || request.resource.resource == 'secrets' && (key == 'owner' && variables.labels[?key].orValue('') == 'helm' || key == 'argocd.argoproj.io/secret-type') || request.resource.resource == 'services' && key.matches('load-?balancer|external-dns|metallb|kube-vip|^lbipam[.]cilium[.]io/|cilium.*/(global|shared)|^(cloud[.]google[.]com|networking[.]gke[.]io|tailscale[.]com|skupper[.]io|getambassador[.]io|k8s[.]ngrok[.]com)/|^mirror[.]linkerd[.]io/exported$') && !(key.endsWith('-internal') && variables.annotations[?key].orValue('') == 'true') && variables.annotations[?key].orValue('').lowerAscii() != 'internal')
    - name: selector
      expression: dyn(object).spec.?selector.orValue({})
    - name: oldSelector
      expression: dyn(oldObject).spec.?selector.orValue({})
    - name: changesOnlyPods
      expression: "[dyn(object).spec, dyn(oldObject).spec].all(spec, spec.all(field, field in ['selector', 'publishNotReadyAddresses'] || field in dyn(object).spec && field in dyn(oldObject).spec && dyn(object).spec[field] == dyn(oldObject).spec[field]))"
    - name: original
      expression: variables.annotations[?'redis-ha.io/original-selector'].orValue('')
    - name: oldOriginal
      expression: variables.oldAnnotations[?'redis-ha.io/original-selector'].orValue('')
    - name: recordsOldSelector
      expression: 'variables.oldSelector.size() == 0 ? variables.original == ''{}'' : variables.oldSelector.size() <= 64 && variables.original.split('','').size() == variables.oldSelector.size() && variables.oldSelector.all(key, ''"'' + key + ''":"'' + variables.oldSelector[key] + ''"'' in variables.original.replace(''{'', '''').replace(''}'', '''').split('',''))'
    - name: restoresOriginal
      expression: 'variables.selector.size() == 0 ? variables.oldOriginal == ''{}'' : variables.selector.size() <= 64 && variables.oldOriginal.split('','').size() == variables.selector.size() && variables.selector.all(key, ''"'' + key + ''":"'' + variables.selector[key] + ''"'' in variables.oldOriginal.replace('' '', '''').replace(''{'', '''').replace(''}'', '''').split('',''))'
  validations:
    - expression: request.resource.resource != 'services' || !(request.namespace == 'default' && request.name == 'kubernetes') && (object.spec.?externalIPs.orValue([]) == [] || oldObject != null && object.spec.?externalIPs == oldObject.spec.?externalIPs)
      reason: Forbidden
      message: The handlers of redis-ha cannot change the externalIPs of a Service, or the Service of the Kubernetes API.
    - expression: request.resource.resource != 'pods' || variables.isEviction || 'redis-ha.io/instance' in oldObject.metadata.?labels.orValue({})
      reason: Forbidden
      message: The handlers of redis-ha can change only pods of groups.
    - expression: "!variables.isEviction || variables.labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha'"
      reason: Forbidden
      message: An Eviction by the handlers of redis-ha must have the label app.kubernetes.io/managed-by=redis-ha.
    - expression: "request.resource.resource != 'persistentvolumeclaims' || object.metadata.name.matches('-[1-9][0-9]?-redis-ha$') && 'redis-ha.io/cluster' in variables.labels && (oldObject == null ? !['volumeName', 'selector', 'dataSource', 'dataSourceRef'].exists(field, field in dyn(object).spec) : dyn(object).spec.?volumeName == dyn(oldObject).spec.?volumeName)"
      reason: Forbidden
      message: The handlers of redis-ha can write only the PVCs of groups, and only for new, empty volumes.
    - expression: request.resource.resource != 'pods' || variables.isEviction || dyn(object).status.?conditions.orValue([]).size() + dyn(oldObject).status.?conditions.orValue([]).size() <= 4000 && [dyn(object).status, dyn(oldObject).status].all(status, status.all(field, field == 'conditions' || field in dyn(object).status && field in dyn(oldObject).status && dyn(object).status[field] == dyn(oldObject).status[field])) && dyn(object).status.?conditions.orValue([]).filter(one, !(one.type in ['redis-ha.io/in-sync', 'redis-ha.io/given-up', 'redis-ha.io/may-end'])) == dyn(oldObject).status.?conditions.orValue([]).filter(one, !(one.type in ['redis-ha.io/in-sync', 'redis-ha.io/given-up', 'redis-ha.io/may-end']))
      reason: Forbidden
      message: In the status of a pod, the handlers of redis-ha can change only the condition redis-ha.io/in-sync or redis-ha.io/given-up or redis-ha.io/may-end.
    - expression: request.resource.resource != 'services' || request.?subResource.orValue('') != 'status' || dyn(object).status.?loadBalancer == dyn(oldObject).status.?loadBalancer && dyn(object).status.?conditions.orValue([]).filter(one, !(one.type in ['redis-ha.io/Ready', 'redis-ha.io/Details'])) == dyn(oldObject).status.?conditions.orValue([]).filter(one, !(one.type in ['redis-ha.io/Ready', 'redis-ha.io/Details']))
      reason: Forbidden
      message: In the status of a Service, the handlers of redis-ha can change only their own conditions.
    - expression: "request.resource.resource != 'secrets' || object.metadata.name.matches(oldObject == null ? '-redis-ha(-key|-system|-copy)?$' : '-redis-ha-copy$')"
      reason: Forbidden
      message: The handlers of redis-ha can write only the Secrets of groups.
    - expression: request.resource.resource != 'services' || oldObject == null || [oldObject.metadata.?labels.orValue({}), oldObject.metadata.?annotations.orValue({}), oldObject.spec.?selector.orValue({})] .exists(keys, 'redis-ha.io/cluster' in keys || 'redis-ha.io/master' in keys) || oldObject.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha' || object.spec == oldObject.spec && object.metadata == oldObject.metadata || object.spec == oldObject.spec && (variables.original != '' || variables.changedAnnotations + variables.changedLabels == []) && authorizer.group('').resource('services').check('patch').allowed()
      reason: Forbidden
      message: The handlers of redis-ha can change only Services that name a group.
    - expression: "request.resource.resource in ['services', 'secrets', 'pods', 'deployments'] || (oldObject == null ? object : oldObject).metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'redis-ha'"
      reason: Forbidden
      message: The handlers of redis-ha can write only their own objects of this kind.
    - expression: request.resource.resource != 'networkpolicies' || 'redis-ha.io/cluster' in object.spec.?podSelector.?matchLabels.orValue({}) || object.spec.?podSelector.?matchExpressions.orValue([]).size() <= 64 && object.spec.?podSelector.?matchExpressions.orValue([]).exists(one, one.key == 'redis-ha.io/cluster' && one.operator == 'Exists') || object.metadata.name.endsWith('-redis-ha-plain') && object.spec.?podSelector.?matchLabels.orValue({}).size() > 0 && object.spec.?ingress.orValue([]).all(rule, has(rule.ports) && has(rule.from) && rule.from.all(peer, peer.?podSelector.?matchLabels[?'redis-ha.io/cluster'].hasValue() && !has(peer.namespaceSelector) || peer.?podSelector.?matchLabels[?'app.kubernetes.io/name'].orValue('') == 'redis-ha')) && authorizer.group('networking.k8s.io').resource('networkpolicies').check('patch').allowed()
      reason: Forbidden
      message: A NetworkPolicy of redis-ha can select only pods of groups.
    - expression: request.resource.resource != 'deployments' || request.subResource != 'scale' || (dyn(oldObject).spec.?replicas.orValue(0) == 1 && dyn(object).spec.?replicas.orValue(0) > 1 && dyn(object).spec.replicas <= 25 || dyn(oldObject).spec.?replicas.orValue(0) == 2 && dyn(object).spec.?replicas.orValue(0) == 1) && dyn(namespaceObject).metadata.?labels[?'redis-ha.io/injection'].orValue('') != 'disabled'
      reason: Forbidden
      message: The handlers of redis-ha can only scale a Deployment from one pod to at most 25, or from two back to one, in a namespace that the webhook checks.
    - expression: request.resource.resource != 'deployments' || request.subResource != 'status' || dyn(namespaceObject).metadata.?labels[?'redis-ha.io/injection'].orValue('') != 'disabled' && [dyn(object).status, dyn(oldObject).status].all(status, status.all(field, field == 'conditions' || field in dyn(object).status && field in dyn(oldObject).status && dyn(object).status[field] == dyn(oldObject).status[field])) && dyn(object).status.conditions.size() <= 16 && dyn(object).status.conditions.map(one, one.type) == dyn(oldObject).status.conditions.map(one, one.type) && dyn(object).status.conditions.all(one, dyn(oldObject).status.conditions.exists(old, one == old || one.type == 'Progressing' && timestamp(one.lastUpdateTime) > timestamp(old.lastUpdateTime) && one.size() == old.size() && one.all(field, field == 'lastUpdateTime' || field in old && one[field] == old[field])))
      reason: Forbidden
      message: In the status of a Deployment, the handlers of redis-ha can only move the time of its last progress forward.
    - expression: "request.resource.resource != 'networkpolicies' || object.spec.?policyTypes.orValue([]) == ['Ingress'] && object.spec.?egress.orValue([]) == [] || object.metadata.name.matches('-redis-ha-(members|plain)$') && has(object.spec.egress) && object.spec.egress.all(rule, has(rule.ports) && has(rule.to) && rule.to.all(peer, has(peer.ipBlock) || has(peer.namespaceSelector) ? rule.ports.all(port, has(port.port) && !has(port.endPort) && string(port.port) in (has(peer.ipBlock) ? ['53'] : ['53', '5353'])) && (has(peer.ipBlock) ? peer.ipBlock.cidr.matches('^((10|172[.](1[6-9]|2[0-9]|3[01])|192[.]168|100[.](6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7])|169[.]254|34[.]118[.]2(2[4-9]|3[0-9]))[.][0-9.]+/32|f[cd][0-9a-f]{2}:[0-9a-f:]+/128)$') : peer.namespaceSelector.?matchLabels[?'kubernetes.io/metadata.name'].orValue('') == 'openshift-dns' || peer.namespaceSelector.?matchLabels[?'kubernetes.io/metadata.name'].orValue('') == 'kube-system' && peer.?podSelector.?matchLabels[?'k8s-app'].orValue('') in ['kube-dns', 'node-local-dns']) : peer.?podSelector.?matchLabels.orValue({}).size() > 0))"
      reason: Forbidden
      message: A NetworkPolicy of redis-ha can have only rules for ingress, and for egress within its namespace or to DNS.
    - expression: request.resource.resource != 'networkpolicies' || !object.metadata.name.endsWith('-redis-ha-plain') || object.spec.?egress.orValue([]).all(rule, has(rule.to) && rule.to.all(peer, !has(peer.namespaceSelector) && peer.?podSelector.?matchLabels[?'redis-ha.io/cluster'].hasValue()))
      reason: Forbidden
      message: The NetworkPolicy of redis-ha for a plain Redis can allow egress only to the pods of a group.
    - expression: request.resource.resource != 'poddisruptionbudgets' || !has(object.spec.selector) || 'redis-ha.io/cluster' in object.spec.selector.?matchLabels.orValue({})
      reason: Forbidden
      message: A PodDisruptionBudget of redis-ha can select only pods of groups.
    - expression: request.resource.resource != 'rolebindings' || object.roleRef.kind == 'ClusterRole' && object.roleRef.name in ['redis-ha-secrets', 'redis-ha-claims'] && object.subjects.size() == 1 && object.subjects.all(one, one.kind == 'ServiceAccount' && request.userInfo.username == 'system:serviceaccount:' + one.namespace + ':' + one.name)
      reason: Forbidden
      message: The handlers of redis-ha can bind only the role redis-ha-secrets or redis-ha-claims, and only to their own account.
    - expression: "request.resource.resource != 'rolebindings' || object.metadata.name == object.subjects[0].name + (object.roleRef.name == 'redis-ha-claims' ? '-claims.' : '-secrets.') + object.subjects[0].?namespace.orValue('')"
      reason: Forbidden
      message: The RoleBinding of the handlers must have the name ACCOUNT-secrets.NAMESPACE or ACCOUNT-claims.NAMESPACE, after their ServiceAccount.
    - expression: request.resource.resource != 'services' || oldObject != null || object.spec.type == 'ClusterIP' && 'redis-ha.io/cluster' in object.spec.?selector.orValue({})
      reason: Forbidden
      message: A new Service of redis-ha must have the type ClusterIP and select pods of a group.
    - expression: request.resource.resource != 'services' || oldObject != null || object.metadata.name.matches('-(master|replicas|sentinel|discover|ha-peers)$')
      reason: Forbidden
      message: The handlers of redis-ha can create only the Services of a group.
    - expression: request.resource.resource != 'services' || variables.original == '' || oldObject != null && variables.changesOnlyPods && (variables.original == variables.oldOriginal || variables.recordsOldSelector)
      reason: Forbidden
      message: The handlers of redis-ha can record only the present selector of a Service, and can then change only its selector.
    - expression: request.resource.resource != 'services' || oldObject == null || 'redis-ha.io/cluster' in variables.selector || object.spec.type == 'ClusterIP' && object.spec.?externalIPs.orValue([]) == [] || variables.changesOnlyPods && (variables.selector == variables.oldSelector || variables.restoresOriginal)
      reason: Forbidden
      message: An exposed Service can select only pods of a group, or get its original selector back.
    - expression: "request.resource.resource != 'services' || (oldObject == null ? !has(object.spec.loadBalancerIP) : variables.changesOnlyPods || object.spec.type != 'ExternalName' && object.spec.?loadBalancerIP == oldObject.spec.?loadBalancerIP)"
      reason: Forbidden
      message: The handlers of redis-ha cannot set the externalName or the loadBalancerIP of a Service.
    - expression: request.resource.resource != 'services' || object.spec.?ports.orValue([]).size() <= 100 || oldObject != null && object.spec.?ports == oldObject.spec.?ports
      reason: Forbidden
      message: The handlers of redis-ha cannot give a Service more than 100 ports.
    - expression: variables.foreignKeys.size() == 0 || authorizer.group('').resource('services').check('patch').allowed()
      reason: Forbidden
      messageExpression: "'The handlers of redis-ha cannot write these labels or annotations: ' + variables.foreignKeys.join(', ') + '. If another webhook adds them, run: kubectl annotate namespace ' + request.namespace + ' --overwrite redis-ha.io/allowed-keys=' + (variables.allowedKeys + variables.foreignKeys).join(',')"
    - expression: variables.harmfulKeys.size() == 0
      reason: Forbidden
      messageExpression: "'The handlers of redis-ha cannot write these labels or annotations: ' + variables.harmfulKeys.join(', ') + '. If another webhook adds them, run: kubectl annotate namespace ' + request.namespace + ' --overwrite redis-ha.io/allowed-keys=' + (variables.allowedKeys + variables.harmfulKeys).join(',')"
    - expression: "(object.metadata.?finalizers.orValue([]) == (oldObject == null ? [] : oldObject.metadata.?finalizers.orValue([])) || request.resource.resource == 'persistentvolumeclaims' && oldObject == null && object.metadata.finalizers == ['kubernetes.io/pvc-protection']) && (oldObject != null ? object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) : object.metadata.?ownerReferences.orValue([]).size() <= 1 && object.metadata.?ownerReferences.orValue([]).all(owner, owner.apiVersion == 'v1' && owner.kind == 'Service' && request.resource.resource in ['networkpolicies', 'poddisruptionbudgets']))"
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
  validationActions:
    - Deny
---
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
    objectSelector:
      matchLabels:
        app.kubernetes.io/managed-by: redis-ha
    resourceRules:
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - pods/eviction
        operations:
          - CREATE
  matchConditions:
    - name: is-the-account-of-the-handlers
      expression: request.userInfo.username == 'system:serviceaccount:redis-ha-system:redis-ha' || request.userInfo.username.startsWith('system:serviceaccount:redis-ha-system:redis-ha-handlers-')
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
  validationActions:
    - Deny
  paramRef:
    parameterNotFoundAction: Allow
    selector:
      matchExpressions:
        - key: redis-ha.io/instance
          operator: DoesNotExist
---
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
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - pods
        operations:
          - CREATE
  variables:
    - name: annotations
      expression: "has(namespaceObject.metadata.annotations) ? namespaceObject.metadata.annotations : {}"
    - name: allowedAccounts
      expression: variables.annotations[?'redis-ha.io/allowed-service-accounts'].orValue('default') .split(',').map(name, name.trim()).filter(name, name.matches('^[a-z0-9.-]+$'))
    - name: allowedSecrets
      expression: variables.annotations[?'redis-ha.io/allowed-secrets'].orValue('') .split(',').map(name, name.trim()).filter(name, name.matches('^[a-z0-9.-]+$'))
    - name: allowedPullSecrets
      expression: variables.annotations[?'redis-ha.io/allowed-pull-secrets'].orValue('') .split(',').map(name, name.trim()).filter(name, name.matches('^[a-z0-9.-]+$'))
    - name: account
      expression: object.spec.?serviceAccountName.orValue('default')
    - name: containers
      expression: object.spec.containers + object.spec.?initContainers.orValue([])
    - name: volumes
      expression: object.spec.?volumes.orValue([])
    - name: isTooLarge
      expression: "[object.spec.containers.size(), object.spec.?initContainers.orValue([]).size(), variables.volumes.size(), object.spec.?tolerations.orValue([]).size(), object.spec.?imagePullSecrets.orValue([]).size(), object.metadata.?annotations.orValue({}).size(), object.spec.?affinity.?podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([]).size()].max() > 250 || variables.containers.map(container, container.?env.orValue([]).size() + container.?envFrom.orValue([]).size()).sum() + variables.volumes.map(volume, volume.?projected.?sources.orValue([]).size()).sum() > 3000"
    - name: secrets
      expression: "variables.isTooLarge ? [] : variables.containers.map(container, container.?env.orValue([]).map(one, one.?valueFrom.?secretKeyRef.?name.orValue('')) + container.?envFrom.orValue([]).map(one, one.?secretRef.?name.orValue(''))) + variables.volumes.map(volume, [volume.?secret.?secretName.orValue('')] + volume.?projected.?sources.orValue([]).map(one, one.?secret.?name.orValue('')))"
    - name: refusedSecrets
      expression: "variables.secrets.map(names, names.filter(name, name.size() > 253 || name != '' && !(name in variables.allowedSecrets) && !name.matches('^[a-z0-9-]+-redis-ha(-system|-copy)?$'))) .filter(names, names.size() > 0) .map(names, names[0].size() <= 253 && names[0].matches('^[a-z0-9.-]+$') ? names[0] : 'NAME')"
    - name: refusedPullSecrets
      expression: "variables.isTooLarge ? [] : object.spec.?imagePullSecrets.orValue([]).map(one, one.?name.orValue('')) .filter(name, name != '' && !(name in variables.allowedPullSecrets)) .map(name, name.size() <= 253 && name.matches('^[a-z0-9.-]+$') ? name : 'NAME')"
    - name: refusedFields
      expression: "variables.isTooLarge ? [] : (variables.volumes.map(volume, dyn(volume).filter(field, !(field in ['name', 'emptyDir', 'configMap', 'downwardAPI', 'secret', 'projected', 'persistentVolumeClaim', 'ephemeral', 'image'])).join(',')) + variables.volumes.map(volume, volume.?projected.?sources.orValue([]).map(one, dyn(one).filter(field, !(field in ['configMap', 'downwardAPI', 'secret', 'serviceAccountToken', 'clusterTrustBundle'])).join(',')).join(',')) + variables.containers.map(container, (container.?env.orValue([]).filter(one, has(one.valueFrom)).map(one, one.valueFrom) + container.?envFrom.orValue([])) .map(one, dyn(one).filter(field, !(field in ['fieldRef', 'resourceFieldRef', 'fileKeyRef', 'configMapKeyRef', 'secretKeyRef', 'prefix', 'configMapRef', 'secretRef'])) .join(',')).join(',')) + (has(object.spec.resourceClaims) ? ['resourceClaims'] : [])) .join(',').split(',').filter(field, field != '')"
    - name: priority
      expression: object.spec.?priority.orValue(0)
    - name: highestPriority
      expression: "variables.annotations[?'redis-ha.io/highest-priority'].orValue('').matches('^-?[0-9]{1,10}$') ? int(variables.annotations['redis-ha.io/highest-priority']) : 0"
  validations:
    - expression: "!variables.isTooLarge"
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and this pod is too large to check. Use at most 250 annotations, containers, volumes and tolerations, and at most 3000 environment variables and projected sources.
    - expression: variables.isTooLarge || variables.priority <= 1000000000 && !object.spec.?priorityClassName.orValue('').startsWith('system-') && !object.metadata.?annotations.orValue({}).exists(key, key.startsWith('kubernetes.io/config.'))
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and its pods cannot be critical pods. Use no system PriorityClass, no priority above 1000000000 and no annotation kubernetes.io/config.*.
    - expression: variables.priority <= variables.highestPriority
      reason: Forbidden
      messageExpression: "'This namespace is dedicated to redis-ha, and its pods cannot have the priority ' + string(variables.priority) + ', which can evict other pods. An administrator can allow it: kubectl annotate namespace ' + request.namespace + ' --overwrite redis-ha.io/highest-priority=' + string(variables.priority)"
    - expression: object.spec.?nodeName.orValue('') == ''
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and its pods cannot bypass the scheduler with nodeName. Use a nodeSelector.
    - expression: variables.isTooLarge || object.spec.?tolerations.orValue([]).all(one, !(one.?key.orValue('') in ['', 'node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master']))
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and its pods cannot tolerate the taint of the control plane. Give each toleration the key of another taint.
    - expression: variables.isTooLarge || object.spec.?affinity.?podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([]).all(term, !has(term.namespaceSelector) && term.?namespaces.orValue([]).join(',') in ['', request.namespace])
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and its pods cannot keep the pods of other namespaces off a node. Remove namespaces and namespaceSelector from the required podAntiAffinity.
    - expression: variables.account in variables.allowedAccounts
      reason: Forbidden
      messageExpression: "'This namespace is dedicated to redis-ha, and its pods cannot use the ServiceAccount ' + variables.account + '. An administrator can allow it: kubectl annotate namespace ' + request.namespace + ' --overwrite redis-ha.io/allowed-service-accounts=' + (variables.allowedAccounts + [variables.account]).join(',')"
    - expression: variables.refusedSecrets.size() == 0
      reason: Forbidden
      messageExpression: "'This namespace is dedicated to redis-ha, and its pods cannot use the Secret ' + variables.refusedSecrets[0] + '. An administrator can allow it: kubectl annotate namespace ' + request.namespace + ' --overwrite redis-ha.io/allowed-secrets=' + (variables.allowedSecrets + [variables.refusedSecrets[0]]).join(',')"
    - expression: variables.refusedPullSecrets.size() == 0
      reason: Forbidden
      messageExpression: "'This namespace is dedicated to redis-ha, and its pods cannot use the pull Secret ' + variables.refusedPullSecrets[0] + '. An administrator can allow it: kubectl annotate namespace ' + request.namespace + ' --overwrite redis-ha.io/allowed-pull-secrets=' + (variables.allowedPullSecrets + [variables.refusedPullSecrets[0]]).join(',')"
    - expression: variables.refusedFields.size() == 0
      reason: Forbidden
      messageExpression: "'This namespace is dedicated to redis-ha, and its pods cannot use ' + variables.refusedFields[0] + ', which could reach other credentials. Use a PersistentVolumeClaim or an allowed Secret.'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-dedicated-pods
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-dedicated-pods
  validationActions:
    - Deny
  matchResources:
    namespaceSelector:
      matchLabels:
        redis-ha.io/dedicated: "true"
---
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
      - apiGroups:
          - ""
        apiVersions:
          - v1
        resources:
          - services
        operations:
          - UPDATE
  matchConditions:
    - name: was-a-master-service
      expression: oldObject.spec.?selector[?'redis-ha.io/instance'].hasValue()
  validations:
    - expression: (object.spec.?externalIPs.orValue([]).size() == 0 || object.spec.?externalIPs == oldObject.spec.?externalIPs) && (object.spec.type != 'ExternalName' || object.spec == oldObject.spec)
      reason: Forbidden
      message: This namespace is dedicated to redis-ha, and its master Services cannot get externalIPs or an external name. They can only keep or remove all their externalIPs. Create another Service.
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
  validationActions:
    - Deny
  matchResources:
    namespaceSelector:
      matchLabels:
        redis-ha.io/dedicated: "true"
---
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
      - apiGroups:
          - apps
        apiVersions:
          - v1
        resources:
          - deployments
          - statefulsets
        operations:
          - CREATE
          - UPDATE
  validations:
    - expression: (object.spec.?replicas.orValue(1) <= 25 || oldObject != null && object.spec.replicas <= oldObject.spec.replicas) && (dyn(object).spec.?volumeClaimTemplates.orValue([]).size() <= 25 || oldObject != null && dyn(object).spec.?volumeClaimTemplates == dyn(oldObject).spec.?volumeClaimTemplates)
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
  validationActions:
    - Deny
  matchResources:
    namespaceSelector:
      matchLabels:
        redis-ha.io/dedicated: "true"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-budget-names
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups:
          - policy
        apiVersions:
          - v1
        resources:
          - poddisruptionbudgets
        operations:
          - CREATE
  validations:
    - expression: object.metadata.name.matches('^[ -~]{1,253}$')
      reason: Invalid
      message: The name of a PodDisruptionBudget can have at most 253 characters, all printable ASCII. Use another name.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-budget-names
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-budget-names
  validationActions:
    - Deny
---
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
      - apiGroups:
          - coordination.k8s.io
        apiVersions:
          - v1
        resources:
          - leases
        operations:
          - DELETE
  validations:
    - expression: oldObject.metadata.?annotations[?'redis-ha.io/in-use-by'].orValue('') == '' || has(namespaceObject.metadata.deletionTimestamp)
      reason: Forbidden
      messageExpression: "'redis-ha still has groups: ' + oldObject.metadata.annotations['redis-ha.io/in-use-by'] + '. Without it, their new pods would start as separate, empty servers. First delete their workloads, or turn them' + ' back into a plain Redis (docs/adoption.md). To uninstall all the same, give Helm --no-hooks, or skip this kubectl command.'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-in-use
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  policyName: redis-ha-in-use
  validationActions:
    - Deny
