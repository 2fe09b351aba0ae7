# The number of pods in each Deployment (webhook and handlers). With two, one can be replaced while the other works.
replicas: 2

# The image of redis-ha. registry.invalid is a placeholder: replace it with your registry (docs/install.md). An empty tag
# means the version of the chart. To pin a digest, write the tag as "0.9.0@sha256:…".
image:
  repository: registry.invalid/redis-ha
  tag: ""
  pullPolicy: IfNotPresent
  # Names of pull Secrets in the namespace of the Helm release.
  pullSecrets: []

# The image of the init container that redis-ha injects into Redis and Sentinel pods.
bootImage:
  repository: registry.invalid/redis-ha-boot
  tag: ""
  # Empty means IfNotPresent.
  pullPolicy: ""
  # Names of pull Secrets in the namespaces of the groups. A group with an archive also pulls `image` with them.
  pullSecrets: []

# The image that the annotation redis-ha.io/exporter adds (docs/monitoring.md). It is pulled with bootImage.pullSecrets.
exporterImage:
  repository: docker.io/oliver006/redis_exporter
  # Empty means the version that this release is tested with. Use v1.83.0 or newer.
  tag: ""

# false: redis-ha can read Secrets, write objects and inject pods only in the namespaces where you bind the ClusterRole
# redis-ha-groups (docs/tenants.md).
allNamespaces: true
# Binds redis-ha-groups in these namespaces instead of cluster-wide. The namespaces must exist.
onlyNamespaces: []
# true: each of onlyNamespaces gets its own Deployment of the handlers, so a tenant can disturb only its own handlers.
separateHandlers: false
# true: groups can run only in namespaces that enforce the Pod Security standard baseline or restricted.
requirePodSecurity: false
# true: redis-ha can read only the Secrets that you grant by name (docs/tenants.md).
onlyNamedSecrets: false

# false: redis-ha never evicts a pod to spread its group over nodes and zones. It only warns.
rebalance: true

# trace, debug, info, warn or error. Empty means info.
logLevel: ""

# More flags of `redis-ha serve`, for both Deployments, for example --sentinel-user=platform on OpenShift.
extraArgs: []

# The resources of each pod of the webhook and the handlers.
resources:
  # No CPU limit, because a throttled process delays a failover.
  requests:
    cpu: 200m
    memory: 96Mi
  limits:
    memory: 256Mi

# These three choose the nodes of the webhook and the handlers.
nodeSelector: {}
# In addition to the built-in ones, which replace a pod on a lost node after 30 s.
tolerations: []
# A podAntiAffinity replaces the built-in one, which prefers separate zones.
affinity: {}

# For all pods of redis-ha, including the node agent. The pods of your groups do not get them.
podLabels: {}
podAnnotations: {}

# Lets clients without timeouts leave a dead node (docs/install.md#the-node-agent).
nodeAgent:
  # Recommended. The namespace must allow the Pod Security level privileged.
  enabled: false
  # The port of its metrics on each node.
  port: 26380
  # The nodes' folder of network namespaces. With cri-dockerd it is /var/run/docker/netns.
  netnsFolder: /var/run/netns
  # The default tolerates every taint, because clients can run anywhere. That includes the taint of a dead node, for
  # whose agent `helm --wait` then waits in vain. With --wait, list your nodes' taints instead (docs/gitops.md).
  tolerations:
    - operator: Exists
  # In addition to kubernetes.io/os: linux.
  nodeSelector: {}
  # The agent preempts no pod. On a node that has less room than this, it stays Pending.
  resources:
    requests:
      cpu: 10m
      memory: 48Mi
    limits:
      memory: 256Mi

# For control planes that cannot reach the webhook otherwise (docs/install.md#managed-clusters).
webhook:
  # The port of the webhook's pods. Private GKE clusters allow 10250.
  port: 8443
  # true: the pods use this port and the next one on their nodes. For EKS with an overlay network. Each replica needs
  # its own node, and the namespace must allow the Pod Security level privileged.
  hostNetwork: false

# Limits who can connect to redis-ha itself (docs/tenants.md). Without addresses there is no NetworkPolicy.
networkPolicy:
  # The addresses of the API server, for example [10.0.0.10/32].
  apiServer: []

# Creates PodMonitors for redis-ha and for the exporters, and a PrometheusRule. Needs the Prometheus Operator.
monitoring:
  enabled: false
  # Labels of these objects. By default, kube-prometheus-stack reads only those with release: NAME-OF-ITS-RELEASE.
  labels: {}
  # The address of the folder that contains docs/, for the runbook links of the alerts. Example:
  # https://git.example.org/redis-ha/blob/main/
  docs: ""
