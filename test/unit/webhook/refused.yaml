# Pods that the webhook refuses, each with all errors that the user sees in one answer.
- name: a wrong value names the annotation, the value and what is allowed
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache, redis-ha.io/down-after: 500ms } }
    spec: { containers: [{ name: redis, image: redis }] }
  errors:
    - 'redis-ha.io/down-after: "500ms" is not allowed; use a duration of at least 2s, such as 2500ms, 5s or 2m, or bare milliseconds (below 2s stock Sentinel takes a new, healthy master for down and fails over again and again)'

- name: two containers and no choice
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache } }
    spec: { containers: [{ name: server, image: redis }, { name: queue, image: redis }] }
  errors:
    - "redis-ha.io/container is missing: this pod has several containers, so say which one runs Redis; use one of: server, queue"

- name: redis and valkey in one pod
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache } }
    spec: { containers: [{ name: redis, image: redis }, { name: valkey, image: valkey }] }
  errors:
    - "redis-ha.io/container is missing: this pod has several containers, so say which one runs Redis; use one of: redis, valkey"

- name: a container that is not there
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache, redis-ha.io/container: server } }
    spec: { containers: [{ name: redis, image: redis }] }
  errors:
    - 'redis-ha.io/container: "server" is not a container of this pod; use one of: redis'

- name: a cluster name that is no DNS label
  pod:
    metadata: { annotations: { redis-ha.io/cluster: My_Cache } }
    spec: { containers: [{ name: redis, image: redis }] }
  errors:
    - 'redis-ha.io/cluster: "My_Cache" is not allowed; use a DNS label: lower-case letters, digits and ''-'', starting with a letter, at most 40 characters'

- name: the cluster is missing
  pod:
    metadata: { annotations: { redis-ha.io/role: sentinel } }
    spec: { containers: [{ name: redis, image: redis }] }
  errors:
    - "redis-ha.io/cluster is missing: other annotations of redis-ha mean nothing without it; use a DNS label: lower-case letters, digits and '-', starting with a letter, at most 40 characters"

- name: the host's network
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache } }
    spec: { hostNetwork: true, containers: [{ name: redis, image: redis }] }
  errors:
    - "spec.hostNetwork: true is not allowed: pods of one node would share an address, and Sentinel identifies servers only by their address; use the pod network"

- name: windows
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache } }
    spec: { os: { name: windows }, containers: [{ name: redis, image: redis }] }
  errors:
    - "spec.os.name: windows is not allowed: the scripts that are injected need Linux"

- name: the sentinel's port is taken
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache } }
    spec:
      containers:
        - { name: redis, image: redis }
        - { name: own-sentinel, image: redis, ports: [{ containerPort: 26379 }] }
        - { name: other, image: proxy, ports: [{ containerPort: 26379 }] }
  errors:
    - 'container "own-sentinel" runs its own Sentinel, but redis-ha adds one; remove it, or move a running Redis as in docs/from-sentinel.md'
    - 'container "other": port 26379 is needed by the sentinel of this pod; use another port, or set redis-ha.io/sentinel to none'

- name: the sentinel's port is taken beside a pod with the role sentinel
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache, redis-ha.io/role: sentinel } }
    spec:
      containers:
        - { name: sentinel, image: redis, ports: [{ containerPort: 26379 }] }
        - { name: other, image: redis, ports: [{ containerPort: 26379 }] }
  errors:
    - 'container "other": port 26379 is needed by the sentinel of this pod; use another port'

- name: the guard's port is taken
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache } }
    spec:
      containers:
        - { name: redis, image: redis }
        - { name: other, image: redis, ports: [{ containerPort: 26378 }] }
  errors:
    - 'container "other": port 26378 is needed by the guard of this pod; use another port, or set redis-ha.io/guard to disabled'

- name: our names are taken
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache } }
    spec:
      containers:
        - { name: redis, image: redis, volumeMounts: [{ name: mine, mountPath: /redis-ha }] }
        - { name: redis-ha-boot, image: busybox }
      volumes: [{ name: redis-ha, configMap: { name: x } }]
  errors:
    - 'container "redis-ha-boot": the name is reserved for an init container of redis-ha; use another name'
    - 'volume "redis-ha": the name is reserved for redis-ha; use another name'
    - 'container "redis": the path /redis-ha is reserved for redis-ha; mount your volume elsewhere'

- name: everything at once
  pod:
    metadata:
      labels: { redis-ha.io/cluster: queue }
      annotations: { redis-ha.io/cluster: cache, redis-ha.io/quorum: many, redis-ha.io/auth: hunter2 }
    spec: { hostNetwork: true, containers: [{ name: a, image: redis }, { name: b, image: redis }] }
  errors:
    - 'redis-ha.io/cluster: the annotation says "cache", the label of the same name "queue"; remove one of the two'
    - 'redis-ha.io/auth: "hunter2" is not allowed; use generated, none, container, or secret:NAME/KEY (a Secret of the same namespace)'
    - 'redis-ha.io/quorum: "many" is not allowed; use a whole number from 1 to 1000'
    - "redis-ha.io/container is missing: this pod has several containers, so say which one runs Redis; use one of: a, b"
    - "spec.hostNetwork: true is not allowed: pods of one node would share an address, and Sentinel identifies servers only by their address; use the pod network"

- name: no containers at all
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache } }
    spec: {}
  errors:
    - "spec.containers: the pod has no container"

- name: names and paths that TLS needs
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache, redis-ha.io/tls: "secret:cache-tls" } }
    spec:
      volumes: [{ name: redis-ha-tls, emptyDir: {} }, { name: mine, secret: { secretName: mine } }]
      containers: [{ name: redis, image: redis, volumeMounts: [{ name: mine, mountPath: /redis-ha-tls }] }]
  errors:
    - 'volume "redis-ha-tls": the name is reserved for redis-ha; use another name'
    - 'container "redis": the path /redis-ha-tls is reserved for redis-ha; mount your volume elsewhere'

- name: TLS without a Secret
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache, redis-ha.io/tls: "true" } }
    spec: { containers: [{ name: redis, image: redis }] }
  errors:
    - 'redis-ha.io/tls: "true" is not allowed; use secret:NAME (a Secret of the same namespace with the keys tls.crt, tls.key and ca.crt, as cert-manager makes it)'

- name: separate users in a group without a password
  pod:
    metadata: { annotations: { redis-ha.io/cluster: cache, redis-ha.io/auth: none, redis-ha.io/users: separate } }
    spec: { containers: [{ name: redis, image: redis }] }
  errors:
    - 'redis-ha.io/users: "separate" does not go with redis-ha.io/auth: none: without a password any client can log in; use generated, or secret:NAME/KEY'
