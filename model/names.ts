/**
 * All names that redis-ha uses in a cluster: annotations, labels, ports, objects and the environment variables of the
 * boot scripts. Code imports them from here. docker/boot/lib.sh repeats some for the shell; a test compares the two.
 */

/** The prefix of all keys of redis-ha. */
export const PREFIX = "redis-ha.io/";

/** Annotations that a person writes on the pod template, or on the workload, from which the webhook copies them. */
export const ANNOTATION = {
  cluster: `${PREFIX}cluster`,
  role: `${PREFIX}role`,
  sentinel: `${PREFIX}sentinel`,
  replicas: `${PREFIX}replicas`,
  quorum: `${PREFIX}quorum`,
  downAfter: `${PREFIX}down-after`,
  guard: `${PREFIX}guard`,
  failoverTimeout: `${PREFIX}failover-timeout`,
  parallelSyncs: `${PREFIX}parallel-syncs`,
  durability: `${PREFIX}durability`,
  minReplicasToWrite: `${PREFIX}min-replicas-to-write`,
  minReplicasMaxLag: `${PREFIX}min-replicas-max-lag`,
  container: `${PREFIX}container`,
  port: `${PREFIX}port`,
  auth: `${PREFIX}auth`,
  authOptional: `${PREFIX}auth-optional`,
  users: `${PREFIX}users`,
  usersFrom: `${PREFIX}users-from`,
  masterService: `${PREFIX}master-service`,
  masterName: `${PREFIX}master-name`,
  promotion: `${PREFIX}promotion`,
  recovery: `${PREFIX}recovery`,
  recoveryWait: `${PREFIX}recovery-wait`,
  priority: `${PREFIX}priority`,
  networkPolicy: `${PREFIX}network-policy`,
  disruptionBudget: `${PREFIX}disruption-budget`,
  spread: `${PREFIX}spread`,
  injectedResources: `${PREFIX}injected-resources`,
  exporter: `${PREFIX}exporter`,
  expose: `${PREFIX}expose`,
  tls: `${PREFIX}tls`,
  adoption: `${PREFIX}adoption`,
  emptyDir: `${PREFIX}empty-dir`,
  claimPerPod: `${PREFIX}claim-per-pod`,
  claimSize: `${PREFIX}claim-size`,
  claimClass: `${PREFIX}claim-class`,
  archive: `${PREFIX}archive`,
  archiveSecret: `${PREFIX}archive-secret`,
  archiveRetention: `${PREFIX}archive-retention`,
  from: `${PREFIX}from`,
  fromSecret: `${PREFIX}from-secret`,
  fromTime: `${PREFIX}from-time`,
  fromFollow: `${PREFIX}from-follow`,
} as const;

/**
 * Annotations that a person writes on the master Service to request an action. The handlers check the request, carry it
 * out and remove the annotation.
 */
export const REQUEST = {
  handover: `${PREFIX}handover`,
  promote: `${PREFIX}promote`,
  restore: `${PREFIX}restore`,
} as const;

/** A person writes this annotation on a pod to allow one repair of its damaged files (handlers/decide/recovery/damage.ts). */
export const REPAIR = `${PREFIX}repair`;

/** Annotations that only redis-ha writes. */
export const MARK = {
  /** The webhook writes this on a pod. The value is JSON: {version, hash, injected, at}. */
  status: `${PREFIX}status`,
  /**
   * The handlers write the sentinel's slot ("0", "1", …) on its pod. The sentinel's boot script reads the slot through
   * the downward API.
   */
  sentinelSlot: `${PREFIX}sentinel-slot`,
  /** The handlers write this on a pod whose boot script has taken a running group for a new one (docker/boot/access.sh). */
  groupRuns: `${PREFIX}group-runs`,
  /**
   * The handlers write the last confirmed master on the master Service (JSON MasterRecord). In a new group the record
   * first names a pod that is chosen but not confirmed yet (`isClaim` in reasons.ts).
   */
  master: `${PREFIX}master`,
  /** The handlers keep up to 20 master records on the master Service (JSON MasterRecord[], newest first). */
  history: `${PREFIX}history`,
  /**
   * The handlers keep the steps of recent changes of master on the master Service, newest first (model/status/timeline.ts).
   */
  timelines: `${PREFIX}timelines`,
  /**
   * The handlers keep the group's encrypted passwords on the master Service. The encryption key is in the Secret that
   * `passwordKeyName` names (docs/design/security.md).
   */
  passwords: `${PREFIX}passwords`,
  /** On the master Service: the record of the group's ACL users (model/users/user-record.ts), encrypted like the passwords. */
  userRecord: `${PREFIX}user-record`,
  /** On the master Service: why the group is halted; absent when it is not. */
  halted: `${PREFIX}halted`,
  /** On the master Service: the last evictions that were to spread the group (JSON MoveRecord, model/workloads/survival.ts). */
  moves: `${PREFIX}moves`,
  /** On the master Service: the settings that an adoption has carried over (JSON CarriedRecord, model/adoption/carried.ts). */
  carried: `${PREFIX}carried`,
  /** On the master Service: when each claim last ran beside a master (JSON, model/volumes/joined-claims.ts). */
  joined: `${PREFIX}joined-claims`,
  /** On the master Service: the settings for full syncs that redis-ha has changed (JSON Tuning, model/servers/full-syncs.ts). */
  tuning: `${PREFIX}tuning`,
  /** On the master Service: the restore that runs, or the last one (JSON Restoration, model/archive/restore.ts). */
  restoration: `${PREFIX}restoration`,
  /**
   * On the master Service: the Service type that redis-ha set because of the annotation `expose`. redis-ha changes the
   * type back to ClusterIP only if this mark exists.
   */
  exposed: `${PREFIX}exposed`,
  /** On a Service that was taken over (`master-service`): the user's own selector, as JSON. */
  originalSelector: `${PREFIX}original-selector`,
  /**
   * The webhook writes this when the user first changes `originalSelector`: its value at the takeover. Only pods that this one
   * selects can give or get the group's data, because a later selector may lead to another Redis.
   */
  firstSelector: `${PREFIX}first-selector`,
  /** On a Service that was taken over: "true" if it is not the master Service, and only follows it. */
  follows: `${PREFIX}follows-master`,
  /** On a headless Service that follows: the host name that the plain pod had in it, such as `cache-0`. */
  podHostname: `${PREFIX}pod-hostname`,
  /** On a Service that was taken over: "true" if the original Service had publishNotReadyAddresses. */
  originalPublish: `${PREFIX}original-publish-not-ready`,
} as const;

/**
 * A saved selector (MARK.originalSelector) with more labels than this is ignored, to limit memory use. The memory
 * budget counts only the annotation's text, and the parsed selector is ten times as large.
 */
export const MAX_ORIGINAL_LABELS = 64;

/** With this annotation, the owner of a Service says whether it is to follow the master, or to keep all pods. */
export const LEADS_TO = { key: `${PREFIX}leads-to`, master: "master", allPods: "all-pods" } as const;

/** The webhook writes this on a workload that ran a plain Redis (webhook/workload/adoption-record.ts). */
export const ADOPTED = `${PREFIX}adopted`;
/** On a workload with `auth-optional`: what its pods had before, "none" or "required". The webhook writes it. */
export const AUTH_BEFORE = `${PREFIX}auth-before`;

/** The keys of a pool of claims (model/volumes/pool.ts). */
export const POOL = {
  /** The webhook writes this annotation on a pod: the claim that it has got. */
  claim: `${PREFIX}claim`,
  /** The handlers write this annotation on a pod once no other pod has its claim. The boot container waits for it. */
  granted: `${PREFIX}claim-granted`,
  /** The scheduling gate of a placeholder: a pod for which no claim was on offer. It is never removed. */
  gate: `${PREFIX}claim`,
  /** The handlers write this annotation on the claims that they have made (JSON PoolRecord). */
  record: `${PREFIX}pool`,
} as const;

/** Labels that redis-ha writes or reads. */
export const LABEL = {
  cluster: `${PREFIX}cluster`,
  /** Random and unique for each pod. The master Service selects the master by this label. */
  instance: `${PREFIX}instance`,
  /**
   * "master" or "replica". The handlers write this label on running pods, for people and for the -replicas Service. In
   * a pod template, a person may write the label instead of the annotation `role`.
   */
  role: `${PREFIX}role`,
  /** "true" on every pod with a sentinel. The -ha-peers Service selects it. */
  sentinel: `${PREFIX}has-sentinel`,
  /** "true" once the pod's sentinel has named the master. The handlers write it, and the -sentinel Service selects it. */
  sentinelReady: `${PREFIX}sentinel-ready`,
  /** "true" on every injected pod with a Redis. */
  redis: `${PREFIX}has-redis`,
  /** On a namespace: "disabled" excludes it from the webhook. */
  injection: `${PREFIX}injection`,
  /** On client pods: the group to which they may connect. Only a group with `network-policy: labelled` requires it. */
  client: `${PREFIX}client`,
  managedBy: "app.kubernetes.io/managed-by",
  /** On the pods of redis-ha. */
  appName: "app.kubernetes.io/name",
} as const;

export const MANAGED_BY = "redis-ha";

/** The label with which a namespace enforces a Pod Security standard, and the levels that forbid privileged pods. */
export const POD_SECURITY = { label: "pod-security.kubernetes.io/enforce", levels: ["baseline", "restricted"] } as const;
/** With the value `true`, this label of a namespace applies manifests/base/dedicated-policy.yaml to its pods. */
export const DEDICATED_LABEL = `${PREFIX}dedicated`;

/** The default namespace of redis-ha. */
export const SYSTEM_NAMESPACE = "redis-ha-system";
/** The Deployments of redis-ha. */
export const DEPLOYMENT = { webhook: "redis-ha", handlers: "redis-ha-handlers" } as const;
/** The ServiceAccount of the handlers, with the rights on groups. */
export const HANDLERS_ACCOUNT = "redis-ha";
/** The label of all pods of redis-ha itself. */
export const OWN_LABELS = { "app.kubernetes.io/name": "redis-ha" } as const;
/** The labels of the pods that manage the groups. */
export const HANDLERS_LABELS = { ...OWN_LABELS, "app.kubernetes.io/component": "handlers" } as const;
/** The DaemonSet of the node agent, its port on each node, and the labels of its pods. */
export const NODE_AGENT = {
  /** how the report of an agent begins that leaves no connection out */
  endsAll: "ends connections to a lost pod, direct or through any Service",
  name: "redis-ha-node-agent",
  port: 26380,
  labels: { ...OWN_LABELS, "app.kubernetes.io/component": "node-agent" },
} as const;
/** The Lease of the handlers: only its holder changes Redis and Sentinel. */
export const LEASE = "redis-ha-handlers";
/** The label of a handlers Deployment that manages only one namespace. The value is that namespace (docs/design/security.md). */
export const HANDLERS_FOR = `${PREFIX}handlers-for`;
/** The name of the handlers' Deployment and Lease. Pass a namespace for handlers that manage only that namespace. */
export const handlersName = (namespace: string | undefined): string =>
  namespace === undefined ? LEASE : `${LEASE}-${namespace}`;
/** The name of the Lease that exists while these handlers have groups (handlers/in-use.ts). No namespace has a dot in its name. */
export const inUseLeaseName = (namespace: string | undefined): string => `${handlersName(namespace)}.groups`;
/** The annotation of that Lease which names the groups. */
export const IN_USE_BY = `${PREFIX}in-use-by`;
/** The name of the handlers' ServiceAccount. Pass a namespace for handlers that manage only that namespace. */
export const handlersAccount = (namespace: string | undefined): string =>
  namespace === undefined ? HANDLERS_ACCOUNT : handlersName(namespace);
/** The ClusterRole with the handlers' rights in a namespace with groups. */
export const GROUPS_ROLE = "redis-ha-groups";
/** The MutatingWebhookConfiguration of redis-ha. */
export const WEBHOOK_CONFIGURATION = "redis-ha";
/** The webhook that protects the selectors of master Services. Its failurePolicy is Ignore. */
export const SERVICES_WEBHOOK = "services.redis-ha.io";
/** The webhook that checks `kubectl scale` and autoscalers. Its failurePolicy is Ignore. */
export const SCALE_WEBHOOK = "scale.redis-ha.io";
/** The ClusterRole that lets the webhook read the workload that is scaled, and the claims of a pool. */
export const SCALE_ROLE = "redis-ha-scale";
/** The plain HTTP port of redis-ha's pods: probes, metrics, and the state of the groups. */
export const ADMIN_PORT = 8080;

/**
 * The readiness gate. It is true for the master and for replicas that are in sync. A pod with a volume also passes the
 * gate while it waits for a master. Otherwise a StatefulSet might never start its next pod.
 */
export const IN_SYNC_GATE = `${PREFIX}in-sync`;

/**
 * The condition of a pod that the handlers have given up as lost. The node agent acts on it. It is in the pod's status,
 * which tenants cannot write.
 */
export const GIVEN_UP = `${PREFIX}given-up`;

/**
 * The condition of a master whose Deployment has left the group: whether its successor has the data. Until then the webhook
 * refuses the pod's deletion by its ReplicaSet.
 */
export const MAY_END = `${PREFIX}may-end`;

/** The containers, volumes and paths that the webhook injects. */
export const INJECTED = {
  bootContainer: "redis-ha-boot",
  sentinelContainer: "redis-ha-sentinel",
  /** emptyDir: scripts in bin/, files written at run time in redis/ and sentinel/ */
  volume: "redis-ha",
  mountPath: "/redis-ha",
  /** downwardAPI volume: the file `slot` has the annotation MARK.sentinelSlot, and `repair` has REPAIR */
  podInfoVolume: "redis-ha-pod",
  podInfoMountPath: "/redis-ha-pod",
  /** secret volume, only with TLS: the files in TLS_FILES; the kubelet replaces all of them at once */
  tlsVolume: "redis-ha-tls",
  tlsMountPath: "/redis-ha-tls",
  /** secret volume, only with `users-from`: the file USERS_FILE */
  usersVolume: "redis-ha-users",
  usersMountPath: "/redis-ha-users",
  /** the shell and the tools of the boot scripts; pods of earlier releases do not have it */
  busybox: "/redis-ha/bin/busybox",
  redisCommand: "/redis-ha/bin/redis",
  sentinelCommand: "/redis-ha/bin/sentinel",
  preStopCommand: "/redis-ha/bin/prestop",
  /**
   * `alive PORT [COMMAND…]` exits with 0 if the server replies. It is the probe of groups with TLS. It also wraps the
   * user's own startup and liveness probes.
   */
  aliveCommand: "/redis-ha/bin/alive",
  /** `ready COMMAND…` wraps the user's own readiness probe, which does not count while the server awaits its first master. */
  readyCommand: "/redis-ha/bin/ready",
} as const;

/** Environment variables for the boot scripts, on Redis and sentinel containers. */
export const ENV = {
  cluster: "REDIS_HA_CLUSTER",
  role: "REDIS_HA_ROLE",
  /** host name of the headless Service that lists all sentinels */
  sentinelHost: "REDIS_HA_SENTINEL_HOST",
  sentinelPort: "REDIS_HA_SENTINEL_PORT",
  /** the default name of the group in Sentinel, see masterName() */
  masterName: "REDIS_HA_MASTER_NAME",
  /** the name from the annotation `master-name`, which replaces the default name; absent or empty: there is none */
  chosenMasterName: "REDIS_HA_CHOSEN_MASTER_NAME",
  port: "REDIS_HA_PORT",
  podIp: "REDIS_HA_POD_IP",
  podName: "REDIS_HA_POD_NAME",
  podUid: "REDIS_HA_POD_UID",
  instance: "REDIS_HA_INSTANCE",
  /** absent with auth: none */
  password: "REDIS_HA_PASSWORD",
  /** "yes": the servers have the password, but do not demand it */
  passwordOptional: "REDIS_HA_PASSWORD_OPTIONAL",
  /** with auth: container: where the password was found */
  passwordSource: "REDIS_HA_PASSWORD_SOURCE",
  /** the password of redis-ha's own users; absent or empty: the group has only the user `default` */
  systemPassword: "REDIS_HA_SYSTEM_PASSWORD",
  quorum: "REDIS_HA_QUORUM",
  downAfterMs: "REDIS_HA_DOWN_AFTER_MS",
  /** set only if the pod has a guard */
  guardPort: "REDIS_HA_GUARD_PORT",
  failoverTimeoutMs: "REDIS_HA_FAILOVER_TIMEOUT_MS",
  parallelSyncs: "REDIS_HA_PARALLEL_SYNCS",
  minReplicasToWrite: "REDIS_HA_MIN_REPLICAS_TO_WRITE",
  /** set if `minReplicasToWrite` is only a lower bound */
  minReplicasMayRise: "REDIS_HA_MIN_REPLICAS_MAY_RISE",
  minReplicasMaxLag: "REDIS_HA_MIN_REPLICAS_MAX_LAG",
  priority: "REDIS_HA_PRIORITY",
  /** the directory of TLS_FILES; absent or empty: the group does not use TLS */
  tlsFolder: "REDIS_HA_TLS_FOLDER",
  /** set in an adopted group with TLS: a server that had TLS before keeps its default of `tls-auth-clients` */
  tlsAdopted: "REDIS_HA_TLS_ADOPTED",
  /** the directory of USERS_FILE; absent or empty: the group has no `users-from` */
  usersFolder: "REDIS_HA_USERS_FOLDER",
  /** the largest repl-backlog-size that the boot script may choose, in bytes; absent or empty: the pod has no Redis */
  backlog: "REDIS_HA_BACKLOG",
  /** set if the group has an archive */
  hasArchive: "REDIS_HA_HAS_ARCHIVE",
  /** "yes": the user's container had a `command`, which runs instead of the image's entrypoint */
  commandGiven: "REDIS_HA_COMMAND_GIVEN",
  /** "yes": the server locks its data folder, because its claim goes from pod to pod */
  locksFolder: "REDIS_HA_LOCKS_FOLDER",
  /** where the server's container mounts claims, separated by colons; files below these paths outlast the pod */
  claimPaths: "REDIS_HA_CLAIM_PATHS",
  /** the pod's grace period in seconds, which limits the preStop hook */
  graceS: "REDIS_HA_GRACE_S",
} as const;

export const REDIS_PORT = 6379;
export const SENTINEL_PORT = 26379;
/** The guards of a group connect to each other on this port (docker/guard/guard.c). */
export const GUARD_PORT = 26378;

/**
 * Keys of a TLS Secret (type kubernetes.io/tls; cert-manager adds the CA), and the names of the files made from them.
 */
export const TLS_FILES = { certificate: "tls.crt", key: "tls.key", authority: "ca.crt" } as const;

/** The key in the Secret of the annotation `users-from`, and the name of the mounted file. It is a Redis ACL file. */
export const USERS_FILE = "users.acl";

/** The key of the password in the group's Secret. */
export const SECRET_KEY = "password";

/** The name of the Service that selects the master. */
export const masterServiceName = (cluster: string): string => `${cluster}-master`;
/** The name of the Service that selects the pods whose role label is "replica". */
export const replicasServiceName = (cluster: string): string => `${cluster}-replicas`;
/** The name of the Service by which clients reach a sentinel. */
export const sentinelServiceName = (cluster: string): string => `${cluster}-sentinel`;
/**
 * Kubernetes gives each new pod variables such as NAME_PORT=tcp://… for each Service with a cluster IP, and many applications
 * read REDIS_SENTINEL_PORT or the like as a number. So the sentinel Service of a group with such a name is headless.
 */
export const hasDiscoverService = (cluster: string): boolean => /redis|valkey/.test(cluster);
/** The name of the Service that leads to the sentinels of such a group through a cluster IP. */
export const discoverServiceName = (cluster: string): string => `${cluster}-discover`;
/** The name of the headless Service that selects all pods with a sentinel, even before they are Ready. */
export const peersServiceName = (cluster: string): string => `${cluster}-ha-peers`;
/** The names of a group's Services besides the master Service. */
export const otherServiceNames = (cluster: string): string[] => [
  ...[replicasServiceName, sentinelServiceName, peersServiceName].map((nameOf) => nameOf(cluster)),
  ...(hasDiscoverService(cluster) ? [discoverServiceName(cluster)] : []),
];
/** The name of the Secret that holds the generated password. */
export const secretName = (cluster: string): string => `${cluster}-redis-ha`;

/** The name of the Secret that holds the encryption key for the annotations MARK.passwords and MARK.userRecord. */
export const passwordKeyName = (cluster: string): string => `${cluster}-redis-ha-key`;

/** The name of the Secret that holds the password of redis-ha's own users (`users: separate`). */
export const systemSecretName = (cluster: string): string => `${cluster}-redis-ha-system`;

/** The name of the Secret into which the handlers copy the container's own password (`auth: container`). */
export const passwordCopyName = (cluster: string): string => `${cluster}-redis-ha-copy`;
/** The key of that Secret that says where the password was found. */
export const SOURCE_KEY = "source";
/** The key of that Secret that names the likelier place, if the plain Redis of the adoption has refused its password. */
export const INSTEAD_OF_KEY = "instead-of";

/** The name of the optional NetworkPolicy that limits who may connect to the group's pods. */
export const networkPolicyName = (cluster: string): string => `${cluster}-redis-ha`;

/**
 * The host names that a TLS client may expect in the group's certificate, which all servers share. These are DNS names
 * of the Service, because pod names change. redis-ha accepts any of the names, and sends the first as SNI.
 */
export const tlsHostNames = (namespace: string, service: string): readonly [string, ...string[]] => [
  `${service}.${namespace}.svc`,
  `${service}.${namespace}`,
  `${service}.${namespace}.svc.cluster.local`,
];
/** An adopted group has both its user's Service and the default one, and its certificate may be for either. */
export const certificateNames = (namespace: string, cluster: string, service: string): readonly [string, ...string[]] => [
  ...tlsHostNames(namespace, service),
  ...(service === masterServiceName(cluster) ? [] : tlsHostNames(namespace, masterServiceName(cluster))),
];
/** The name of the PodDisruptionBudget for the Redis pods. */
export const budgetName = (cluster: string): string => `${cluster}-redis-ha`;
/** The name of the PodDisruptionBudget for the pods with the role `sentinel`. */
export const sentinelBudgetName = (cluster: string): string => `${cluster}-redis-ha-sentinel`;

/**
 * The default name of the group in Sentinel. The name must be unique in the Kubernetes cluster: two groups with the
 * same name could merge when a pod of one group gets a former IP address of the other group.
 */
export const masterName = (namespace: string, cluster: string): string => `${namespace}.${cluster}`;

/**
 * The address of a dummy master, which a Redis follows while it has no real master. A process keeps the port open,
 * because Redis would log three lines a second about a closed port (docs/design/data.md). That process is stopped with SIGSTOP, so
 * it never answers.
 */
export const PLACEHOLDER = { host: "127.0.0.1", port: 6378 } as const;

/** The Redis parameter that turns on TLS for the outgoing connections of replicas and sentinels. */
export const TLS_REPLICATION = "tls-replication";
/** The Redis parameter of the port with TLS. A server of a group without TLS may have it as a second port. */
export const TLS_PORT = "tls-port";
/** The user as which a replica logs in to its master. */
export const MASTER_USER = "masteruser";

/**
 * The Redis parameter that carries the boot report (model/servers/boot-report.ts). This parameter takes any text, has no effect
 * unless syslog is on, and can be read with CONFIG GET. The boot script sets it at every start of the process.
 */
export const BOOT_REPORT_PARAMETER = "syslog-ident";

/** The maximum length of a name in Kubernetes (a DNS subdomain). */
export const MAX_NAME_LENGTH = 253;

/** The value of MARK.sentinelSlot on a pod that its group has written off, whether or not it has a sentinel. */
export const LOST_SLOT = "lost";

/** How many former masters the master Service stores. */
export const HISTORY_LENGTH = 20;
