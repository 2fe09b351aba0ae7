/** The set-ups in which a plain Redis can run, and what the annotation does to each. Unit and cluster tests share them. */
import type { JsonObject } from "../webhook/json.ts";

const rolling = (rollingUpdate: JsonObject): JsonObject => ({ type: "RollingUpdate", rollingUpdate });

/** Fields of the workload's spec. `default` has the values that the API server fills in. */
const STRATEGIES: Readonly<Record<Cell["kind"], Readonly<Record<string, JsonObject>>>> = {
  Deployment: {
    default: { strategy: rolling({ maxSurge: "25%", maxUnavailable: "25%" }) },
    maxUnavailable: { strategy: rolling({ maxSurge: 1, maxUnavailable: 1 }) },
    "no surge": { strategy: rolling({ maxSurge: 0, maxUnavailable: "25%" }) },
    Recreate: { strategy: { type: "Recreate" } },
  },
  StatefulSet: {
    default: { updateStrategy: rolling({ partition: 0 }) },
    Parallel: { updateStrategy: rolling({ partition: 0 }), podManagementPolicy: "Parallel" },
    partition: { updateStrategy: rolling({ partition: 3 }) },
    OnDelete: { updateStrategy: { type: "OnDelete" } },
  },
};

export interface Cell {
  readonly kind: "Deployment" | "StatefulSet";
  readonly strategy: string;
  /** The pods of a StatefulSet replicate from its first pod, unless they share a claim. Other pods are independent. */
  readonly pods: number;
  readonly storage: "memory" | "claim" | "claim templates";
}

export type Outcome = "copy" | "restart" | "refused";

const ROWS: readonly (readonly [Cell["kind"], Cell["storage"], number, Outcome])[] = [
  ["Deployment", "memory", 1, "copy"],
  ["Deployment", "memory", 3, "refused"],
  // Without a pool of claims. With one it is a copy.
  ["Deployment", "claim", 1, "restart"],
  ["Deployment", "claim", 3, "refused"],
  ["StatefulSet", "memory", 1, "copy"],
  ["StatefulSet", "memory", 3, "copy"],
  ["StatefulSet", "claim", 1, "restart"],
  ["StatefulSet", "claim", 3, "refused"],
  ["StatefulSet", "claim templates", 1, "copy"],
  ["StatefulSet", "claim templates", 2, "copy"],
  ["StatefulSet", "claim templates", 3, "copy"],
];

export const CELLS: readonly (Cell & { readonly outcome: Outcome })[] = ROWS.flatMap(([kind, storage, pods, outcome]) =>
  Object.keys(STRATEGIES[kind]).map((strategy) => ({ kind, strategy, pods, storage, outcome })),
);

export const titleOf = ({ kind, strategy, pods, storage }: Cell): string => `${kind} of ${pods}, ${storage}, ${strategy}`;

export const replicates = ({ kind, pods, storage }: Cell): boolean => kind === "StatefulSet" && pods > 1 && storage !== "claim";

export const CLAIM_SPEC: JsonObject = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };

/**
 * The workload `cache` of a cell, without redis-ha. It needs the claim `cache` and the headless Service `cache-pods`.
 * @param server fields to replace in the Redis container
 * @param pod fields to replace in the pod's spec
 */
export function plainWorkload(cell: Cell, server: JsonObject = {}, pod: JsonObject = {}): JsonObject {
  const { kind, strategy, pods, storage } = cell;
  // Several servers cannot share an append-only file.
  const appends = storage === "claim templates" || (storage === "claim" && pods === 1);
  const args = appends ? ["--appendonly", "yes"] : ["--save", ""];
  const script = '[ "$(hostname)" = cache-0 ] || set -- "$@" --replicaof cache-0.cache-pods 6379; exec redis-server "$@"';
  const container = {
    name: "redis",
    image: "docker.io/library/redis:7",
    imagePullPolicy: "IfNotPresent",
    ...(replicates(cell) ? { command: ["sh", "-c", script, "sh", "--protected-mode", "no"] } : {}),
    args,
    ...(storage === "memory" ? {} : { volumeMounts: [{ name: "data", mountPath: "/data" }] }),
    ...server,
  };
  const volumes = storage === "claim" ? { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "cache" } }] } : {};
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name: "cache" },
    spec: {
      replicas: pods,
      ...STRATEGIES[kind][strategy],
      ...(kind === "StatefulSet" ? { serviceName: "cache-pods" } : {}),
      ...(storage === "claim templates" ? { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM_SPEC }] } : {}),
      selector: { matchLabels: { app: "cache" } },
      template: { metadata: { labels: { app: "cache" } }, spec: { containers: [container], ...volumes, ...pod } },
    },
  };
}

export const PASSWORD = "an-old-password";
/** A cluster test replaces these words by its own namespace, and by the name of a node. */
export const PLACEHOLDER = { namespace: "test-namespace", node: "test-node" } as const;

/** A manifest of one pod that needs more than its cell says. It is adopted by a copy. */
export interface SpecialCase {
  readonly name: string;
  readonly cell: Cell;
  /** fields to replace in the Redis container, and in the pod's spec */
  readonly server: JsonObject;
  readonly pod?: JsonObject;
  /** further objects of the manifest */
  readonly objects?: readonly JsonObject[];
  readonly password?: string;
  /** no provisioner has made the volume of its claim */
  readonly isHandMade?: boolean;
  /** the annotations that the webhook derives besides `adoption`, without their prefix */
  readonly derived: Readonly<Record<string, string>>;
  /** how many claims three pods get. With any, the data survives the loss of all pods */
  readonly newClaims: number;
}

const ONE_POD: Cell = { kind: "Deployment", strategy: "default", pods: 1, storage: "memory" };
const ONE_OF_SET: Cell = { ...ONE_POD, kind: "StatefulSet" };
const IMAGE: JsonObject = { image: "docker.io/library/redis:7", imagePullPolicy: "IfNotPresent" };
const ON_HOST_PATH: JsonObject = {
  args: ["--appendonly", "yes"],
  volumeMounts: [{ name: "data", mountPath: "/data" }],
  resources: { limits: { memory: "256Mi" } },
};
const hostPath = (name: string): JsonObject[] => [
  { name: "data", hostPath: { path: `/tmp/${PLACEHOLDER.namespace}-${name}`, type: "DirectoryOrCreate" } },
];
const MADE: JsonObject = { name: "made", mountPath: "/made" };

export const SPECIAL_CASES: readonly SpecialCase[] = [
  {
    name: "a Deployment on a hand-made volume",
    cell: { ...ONE_POD, storage: "claim" },
    server: {},
    isHandMade: true,
    derived: { auth: "none" },
    newClaims: 2,
  },
  {
    name: "a Deployment on a hostPath",
    cell: ONE_POD,
    server: ON_HOST_PATH,
    pod: { volumes: hostPath("deployment") },
    derived: { auth: "none", "claim-per-pod": "data", "claim-size": "1Gi" },
    newClaims: 3,
  },
  {
    name: "a StatefulSet that names a claim",
    cell: { ...ONE_OF_SET, storage: "claim" },
    server: {},
    derived: { auth: "none", "claim-per-pod": "data" },
    newClaims: 2,
  },
  {
    name: "a StatefulSet on the hostPath of one node",
    cell: ONE_OF_SET,
    server: ON_HOST_PATH,
    pod: { volumes: hostPath("statefulset"), nodeSelector: { "kubernetes.io/hostname": PLACEHOLDER.node } },
    derived: { auth: "none", "claim-per-pod": "data", "claim-size": "1Gi" },
    newClaims: 2,
  },
  {
    name: "a server beside a stand-in for an exporter",
    cell: ONE_POD,
    server: { name: "sessions" },
    pod: {
      containers: [
        { ...IMAGE, name: "exporter", command: ["sh", "-c", "trap exit TERM; sleep infinity & wait"] },
        { ...IMAGE, name: "sessions", ports: [{ containerPort: 6379 }] },
      ],
    },
    derived: { auth: "none" },
    newClaims: 0,
  },
  {
    name: "a password that an init container writes",
    cell: ONE_POD,
    server: { args: ["/made/server.conf"], volumeMounts: [MADE] },
    pod: {
      initContainers: [
        {
          ...IMAGE,
          name: "make",
          command: ["sh", "-c", 'sed "s/^/requirepass /" /login/word > /made/server.conf'],
          volumeMounts: [MADE, { name: "login", mountPath: "/login" }],
        },
      ],
      volumes: [
        { name: "made", emptyDir: {} },
        { name: "login", secret: { secretName: "login" } },
      ],
    },
    objects: [{ apiVersion: "v1", kind: "Secret", metadata: { name: "login" }, stringData: { word: PASSWORD } }],
    password: PASSWORD,
    derived: { auth: "container" },
    newClaims: 0,
  },
];
