{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
# Runs the admission webhook. A separate Deployment, redis-ha-handlers, manages the groups, so that a fault in one
# Deployment does not stop the other (docs/design/kubernetes.md).
apiVersion: apps/v1
kind: Deployment
{{- $port := (.Values.webhook).port | default 8443 | int }}
{{- $hostNetwork := (.Values.webhook).hostNetwork | default false }}
{{- $adminPort := ternary (add1 $port | int) 8080 $hostNetwork }}
{{- if eq $port $adminPort }}
{{- fail "webhook.port: 8080 is the admin port of the webhook's pods" }}
{{- end }}
{{- if $hostNetwork }}
{{- $taken := list 10248 10249 10250 10255 10256 }}
{{- if or (has $port $taken) (has $adminPort $taken) }}
{{- fail (printf "webhook.port: in the host network the webhook needs the ports %d and %d, but each node uses %v" $port $adminPort $taken) }}
{{- end }}
{{- if ne "privileged" (dig "metadata" "labels" "pod-security.kubernetes.io/enforce" "privileged" (lookup "v1" "Namespace" "" .Release.Namespace)) }}
{{- fail (printf "webhook.hostNetwork needs: kubectl label namespace %s pod-security.kubernetes.io/enforce=privileged --overwrite" .Release.Namespace) }}
{{- end }}
{{- end }}
metadata:
  name: redis-ha
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: server
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: server
  strategy:
    type: RollingUpdate
    rollingUpdate:
      # The webhook must answer during an update.
      maxSurge: 1
      maxUnavailable: {{ ternary 1 0 $hostNetwork }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: redis-ha
        app.kubernetes.io/component: server
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        {{- if not (hasKey (.Values.podAnnotations | default dict) "prometheus.io/scrape") }}
        prometheus.io/scrape: "true"
        {{- end }}
        {{- if not (hasKey (.Values.podAnnotations | default dict) "prometheus.io/port") }}
        prometheus.io/port: "{{ $adminPort }}"
        {{- end }}
        {{- if not (hasKey (.Values.podAnnotations | default dict) "kubectl.kubernetes.io/default-container") }}
        kubectl.kubernetes.io/default-container: redis-ha
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: redis-ha-webhook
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
      {{- if $hostNetwork }}
      hostNetwork: true
      {{- end }}
      # This period covers 5 s of preStop, 2 s of answering after SIGTERM (--drain-ms), and the requests in progress.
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
            - --no-handlers
            {{- if ne $port 8443 }}
            - --webhook-port={{ $port }}
            {{- end }}
            {{- if $hostNetwork }}
            - --admin-port={{ $adminPort }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            # This variable is first because kustomize moves it there. With the same order, all installation methods
            # create identical pods.
            - name: REDIS_HA_BOOT_IMAGE
              value: {{ print .Values.bootImage.repository ":" (.Values.bootImage.tag | default .Chart.AppVersion) | quote }}
            {{- if ne (print .Values.image.repository "-boot:" .Values.image.tag) (print .Values.bootImage.repository ":" .Values.bootImage.tag) }}
            - name: REDIS_HA_ARCHIVER_IMAGE
              value: {{ print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) | quote }}
            {{- end }}
            {{- $exporterRepository := (.Values.exporterImage).repository | default "docker.io/oliver006/redis_exporter" }}
            {{- $exporterImage := print $exporterRepository ":" ((.Values.exporterImage).tag | default "v1.88.0") }}
            {{- if ne $exporterImage "docker.io/oliver006/redis_exporter:v1.88.0" }}
            - name: REDIS_HA_EXPORTER_IMAGE
              value: {{ $exporterImage | quote }}
            {{- end }}
            {{- with .Values.bootImage.pullPolicy }}
            - name: REDIS_HA_BOOT_IMAGE_PULL_POLICY
              value: {{ . }}
            {{- end }}
            {{- with .Values.bootImage.pullSecrets }}
            - name: REDIS_HA_BOOT_PULL_SECRETS
              value: {{ join "," . | quote }}
            {{- end }}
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
            # These settings keep the memory below the limit. In a benchmark without them, large AdmissionReviews raised
            # the memory use to 310 MiB permanently (docs/design/security.md).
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
              containerPort: {{ $port }}
            - name: admin
              containerPort: {{ $adminPort }}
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
              # Keep answering until the API servers and kube-proxy know that this pod ends. The image has no shell, so
              # the hook uses the kubelet's sleep action.
              sleep:
                seconds: 5
          resources:
            # No CPU limit, because a throttled webhook delays the creation of pods.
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
              app.kubernetes.io/component: server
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
                    app.kubernetes.io/component: server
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
