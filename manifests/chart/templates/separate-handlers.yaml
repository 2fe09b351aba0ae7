{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
{{- if .Values.separateHandlers }}
{{- if not .Values.onlyNamespaces }}{{ fail "separateHandlers needs onlyNamespaces" }}{{ end }}
{{- range $namespace := .Values.onlyNamespaces }}
{{- with $ }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-ha-handlers-{{ $namespace }}
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-ha-handlers-{{ $namespace }}
  namespace: {{ .Release.Namespace }}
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
    verbs:
      - get
      - list
      - watch
      - update
    resourceNames:
      - redis-ha-handlers-{{ $namespace }}
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - get
      - update
      - delete
    resourceNames:
      - redis-ha-handlers-{{ $namespace }}.groups
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha-handlers-{{ $namespace }}
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-ha-handlers-{{ $namespace }}
subjects:
  - kind: ServiceAccount
    name: redis-ha-handlers-{{ $namespace }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-handlers-{{ $namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
rules:
  - apiGroups:
      - ""
    resources:
      - nodes
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha-handlers-{{ $namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-handlers-{{ $namespace }}
subjects:
  - kind: ServiceAccount
    name: redis-ha-handlers-{{ $namespace }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha-handlers-{{ $namespace }}-watch
  namespace: "{{ $namespace }}"
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha
subjects:
  - kind: ServiceAccount
    name: redis-ha-handlers-{{ $namespace }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-ha-handlers-{{ $namespace }}-groups
  namespace: "{{ $namespace }}"
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-groups
subjects:
  - kind: ServiceAccount
    name: redis-ha-handlers-{{ $namespace }}
    namespace: {{ .Release.Namespace }}
---
# Manages the groups. One replica holds the Lease and acts. The other replica watches the groups, ready to take over.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis-ha-handlers-{{ $namespace }}
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: handlers
    redis-ha.io/handlers-for: {{ $namespace | quote }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: handlers
      redis-ha.io/handlers-for: {{ $namespace | quote }}
  strategy:
    type: RollingUpdate
    rollingUpdate:
      # At least one pod must manage the groups during an update.
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: redis-ha
        app.kubernetes.io/component: handlers
        redis-ha.io/handlers-for: {{ $namespace | quote }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        {{- if not (hasKey (.Values.podAnnotations | default dict) "prometheus.io/scrape") }}
        prometheus.io/scrape: "true"
        {{- end }}
        {{- if not (hasKey (.Values.podAnnotations | default dict) "prometheus.io/port") }}
        prometheus.io/port: "8080"
        {{- end }}
        {{- if not (hasKey (.Values.podAnnotations | default dict) "kubectl.kubernetes.io/default-container") }}
        kubectl.kubernetes.io/default-container: redis-ha
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: redis-ha-handlers-{{ $namespace }}
      # The usual token is renewed only after 48 minutes. It is invalid until then if the ServiceAccount is made again.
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
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      # Service links would add an environment variable for each Service, such as REDIS_HA_WEBHOOK_PORT.
      enableServiceLinks: false
      # This period covers 5 s of preStop and the actions in progress.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: redis-ha
          image: {{ print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - serve
            - --no-webhook
            - --handlers-for={{ $namespace }}
            {{- if eq (toString .Values.rebalance) "false" }}
            - --no-rebalance
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            {{- with .Values.logLevel }}
            - name: REDIS_HA_LOG_LEVEL
              value: {{ . }}
            {{- end }}
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # These settings keep the memory below the limit, as in deployment.yaml. The heap size is a percentage of
            # the memory limit. To manage more groups, raise only that limit.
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
            # Restart only after two minutes of failures: on a busy node a restart would only add work (docs/design/kubernetes.md).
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
              # Delay the shutdown, so that the groups stay managed while the replacement pods start. The delay also
              # applies if a rollback deletes this whole Deployment.
              sleep:
                seconds: 5
          resources:
            # No CPU limit, because a throttled process delays a failover.
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      # Spreading is only preferred, so that redis-ha also runs in a cluster with one node.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: redis-ha
              app.kubernetes.io/component: handlers
              redis-ha.io/handlers-for: {{ $namespace | quote }}
          matchLabelKeys: [pod-template-hash]
      # Spread over zones with anti-affinity, not with a second topology spread constraint. In a cluster without zones,
      # a zone constraint would make the scheduler ignore the hostname constraint too (docs/design/kubernetes.md).
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (.Values.affinity).podAntiAffinity }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: redis-ha
                    app.kubernetes.io/component: handlers
                    redis-ha.io/handlers-for: {{ $namespace | quote }}
                matchLabelKeys: [pod-template-hash]
        {{- end }}
      # Replace a replica on a lost node after 30 s instead of 5 minutes. A shorter time is unsafe: during a brief
      # outage of the control plane all nodes look lost, and both replicas would be evicted.
      tolerations:
        {{- with .Values.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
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
  name: redis-ha-handlers-{{ $namespace }}
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  maxUnavailable: 1
  # An unhealthy pod must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: handlers
      redis-ha.io/handlers-for: {{ $namespace | quote }}
{{- end }}
{{- end }}
{{- end }}
