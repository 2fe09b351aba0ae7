/** How old the answer of each lookup may get before it is read again (handlers/observe/lookups/). Workloads are not watched. */
export const LOOKUP_MS = {
  /** The Deployment of a master that is its only pod. */
  mastersDeployment: 2500,
  /** A Deployment of one pod that rolls out, or waits for more pods. */
  growingDeployment: 1000,
  /** Any other Deployment of one pod. */
  singlePodDeployment: 60_000,
  /** A Deployment whose pod works on its data. Work that is shorter than this causes no request. */
  deploymentAtWork: 5000,
  /** The workloads of a group whose last master's volume has no pod. */
  scaleInOutage: 5000,
  /** The workloads of a group with too few pods. */
  scale: 30_000,
  /** A workload whose pods declare different ACL users. */
  currentRevision: 10_000,
  /** The workloads of a group whose password is optional, or that refuses logins after that. */
  passwordWorkloads: 30_000,
  /** The plain Redis of a group that redis-ha cannot manage. */
  stillServing: 10_000,
  /** The pods behind replicas that are not in the group. A hostile server can list new addresses in each answer. */
  foreignReplicas: 10_000,
  /** The Events of Argo CD, and the objects of a group in which redis-ha overrides a field that Argo CD tracks. */
  argoApplications: 30_000,
  /** The objects of any other group, in a cluster with Argo CD. */
  argoBystander: 600_000,
} as const;

export const ARGO_CD_MS = {
  /** Each commit makes an Application OutOfSync for a moment. It counts as stuck after this long. */
  outOfSync: 20_000,
  /** A sync has not helped either if the Application is OutOfSync again within this time. */
  afterSync: 5000,
  /** A group waits this long before it reports, so that the Events were read again after the end of its rollout. */
  drift: LOOKUP_MS.argoApplications + 5000,
} as const;

/** When a write to a Deployment is planned again although the Deployment has not changed, because the write has failed. */
export const WRITE_AGAIN_MS = { growth: 60_000, progressDeadline: 30_000 } as const;
