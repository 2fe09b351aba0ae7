# Ends the connections to lost pods of groups, on each node (docs/install.md#the-node-agent). docs/security.md explains its privileges.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-ha-node-agent
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: node-agent
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: redis-ha-node-agent
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: node-agent
rules:
  # In all namespaces, because any pod can get the address of a lost pod.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # A network without conntrack entries shows only the address of the master's Service.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: redis-ha-node-agent
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: node-agent
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: redis-ha-node-agent
subjects:
  - kind: ServiceAccount
    name: redis-ha-node-agent
    namespace: redis-ha-system
---
# The agent stays on a node that runs short, and is first in line for free room. But it never takes the room of another
# pod, which could be a Redis with its data in memory. The class redis-ha does preempt, and that field cannot be changed.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: redis-ha-node-agent
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: node-agent
value: 1000000000
preemptionPolicy: Never
globalDefault: false
description: The node agent of redis-ha.
---
# Kubernetes lets every user name any class. With this one, a tenant's pods could not be preempted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: redis-ha-node-agent
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: node-agent
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        operations: [CREATE]
  matchConditions:
    - name: names-the-class
      expression: object.spec.?priorityClassName.orValue('') == 'redis-ha-node-agent'
  validations:
    - expression: request.namespace == 'redis-ha-system'
      reason: Forbidden
      message: The PriorityClass redis-ha-node-agent is only for the pods of redis-ha itself. Use another one.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: redis-ha-node-agent
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: node-agent
spec:
  policyName: redis-ha-node-agent
  validationActions: [Deny]
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: redis-ha-node-agent
  namespace: redis-ha-system
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: node-agent
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
      app.kubernetes.io/component: node-agent
  updateStrategy:
    rollingUpdate:
      # All at once, because no connection depends on a running agent. Each dead or full node counts as unavailable, so
      # a lower number or any percentage can stop the update on the other nodes.
      maxUnavailable: 5000
  template:
    metadata:
      labels:
        app.kubernetes.io/name: redis-ha
        app.kubernetes.io/component: node-agent
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "26380"
    spec:
      serviceAccountName: redis-ha-node-agent
      priorityClassName: redis-ha-node-agent
      enableServiceLinks: false
      # The conntrack entries are in the node's network.
      hostNetwork: true
      nodeSelector:
        kubernetes.io/os: linux
      # Fargate and virtual kubelets run no DaemonSets, so a pod for such a node would stay Pending.
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - { key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate] }
                  - { key: type, operator: NotIn, values: [virtual-kubelet] }
      # Clients can run on any node. This also tolerates the taint of a dead node: see docs/gitops.md before you wait for
      # this DaemonSet.
      tolerations:
        - operator: Exists
      containers:
        - name: node-agent
          image: redis-ha
          imagePullPolicy: IfNotPresent
          args: [node-agent, --node=$(NODE_NAME), --address=$(NODE_IP), --port=26380, --netns-folder=/netns]
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: NODE_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: NODE_OPTIONS
              value: --max-semi-space-size=2
            - name: MALLOC_ARENA_MAX
              value: "1"
          ports:
            - name: admin
              containerPort: 26380
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              # Small, so that it also fits on a tightly packed node.
              cpu: 10m
              memory: 48Mi
            limits:
              memory: 256Mi
          securityContext:
            # Kubernetes gives added capabilities only to root.
            runAsUser: 0
            readOnlyRootFilesystem: true
            seccompProfile:
              type: RuntimeDefault
            capabilities:
              drop: [ALL]
              # NET_ADMIN ends sockets and conntrack entries. SYS_ADMIN enters the network namespaces of pods.
              add: [NET_ADMIN, SYS_ADMIN]
          volumeMounts:
            - name: netns
              mountPath: /netns
              readOnly: true
              # Shows the namespaces of pods that start later.
              mountPropagation: HostToContainer
      volumes:
        - name: netns
          hostPath:
            path: /var/run/netns
            type: DirectoryOrCreate
