# Runs the admission webhook. A separate Deployment, redis-ha-handlers, manages the groups, so that a fault in one
# Deployment does not stop the other (docs/design/kubernetes.md).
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
      # The webhook must answer during an update.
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
      # Service links would add an environment variable for each Service, such as REDIS_HA_WEBHOOK_PORT.
      enableServiceLinks: false
      # This period covers 5 s of preStop, 2 s of answering after SIGTERM (--drain-ms), and the requests in progress.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: redis-ha
          image: redis-ha
          imagePullPolicy: IfNotPresent
          args: [serve, --no-handlers]
          env:
            # This variable is first because kustomize moves it there. With the same order, all installation methods
            # create identical pods.
            - name: REDIS_HA_BOOT_IMAGE
              value: redis-ha-boot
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
              containerPort: 8443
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
              # Keep answering until the API servers and kube-proxy know that this pod ends. The image has no shell, so
              # the hook uses the kubelet's sleep action.
              sleep:
                seconds: 5
          resources:
            # No CPU limit, because a throttled webhook delays the creation of pods.
            requests:
              cpu: 200m
              memory: 96Mi
            limits:
              memory: 256Mi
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
      # Replace a replica on a lost node after 30 s instead of 5 minutes. A shorter time is unsafe: during a brief
      # outage of the control plane all nodes look lost, and both replicas would be evicted.
      tolerations:
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
