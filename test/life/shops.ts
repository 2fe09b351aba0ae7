/** The shops of the journeys. Each pair of workload kind, storage, login, TLS and server occurs in one of them. */
import { PAUSE_IMAGE } from "../../scripts/cluster/versions.ts";
import { type Application, DATA_MOUNT, PVC_SPEC, passwordFrom, secret, service, TLS_ARGS, workload } from "./applications.ts";

const IMAGES = {
  "Redis 7": ["docker.io/library/redis:7", "docker.io/library/redis:7.0"],
  "Redis 8": ["docker.io/library/redis:8.8", "docker.io/library/redis:8.8-alpine"],
  Valkey: ["docker.io/valkey/valkey:9.1.0", "docker.io/valkey/valkey:9"],
} as const;
const STORAGE_ARGS = { "no volume": ["--save", ""], snapshots: [], "append-only": ["--appendonly", "yes"] };

const SECURITY = {
  restricted: {
    pod: { runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999, seccompProfile: { type: "RuntimeDefault" } },
    server: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } },
  },
  // The entrypoint starts as root, but cannot read a folder that only the server's user may read. With an append-only
  // file there is such a folder, so a plain Redis would not restart either.
  "three capabilities": {
    pod: undefined,
    server: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"], add: ["CHOWN", "SETGID", "SETUID"] } },
  },
};

export type Shape = readonly [
  kind: Application["kind"],
  storage: keyof typeof STORAGE_ARGS,
  login: "no login" | "password" | "ACL",
  transport: "TCP" | "TLS",
  server: keyof typeof IMAGES,
];

interface Extras {
  readonly security?: keyof typeof SECURITY;
  readonly hasExporter?: true;
  readonly hasArchive?: true;
  readonly isWatched?: true;
  /** a database shares the file, which goes through `redis-ha inject` */
  readonly hasDatabase?: true;
}

const NAME = "shop";
const ADMIN_PASSWORD = "for-the-admin";
const usersWith = (password) => `requirepass ${ADMIN_PASSWORD}\nuser app on >${password} ~* &* +@all -@admin\n`;

export const DATABASE = "database";
/** A stand-in for PostgreSQL, with its name and port. */
const DATABASE_OBJECTS = [
  service(DATABASE, DATABASE, { ports: [{ port: 5432 }] }),
  workload(
    { name: DATABASE, kind: "Deployment" },
    { server: { name: "postgres", image: PAUSE_IMAGE, ports: [{ containerPort: 5432 }] } },
  ),
];

function objectsOf([kind, storage, login, transport]: Shape, extras: Extras, { image, password, isBad }): object[] {
  const secretName = `${NAME}-${password}`;
  const claim = storage === "no volume" ? undefined : { metadata: { name: "data" }, spec: PVC_SPEC };
  const secretVolumes = [
    ...(login === "ACL" ? [{ name: "conf", secret: { secretName } }] : []),
    ...(transport === "TLS" ? [{ name: "tls", secret: { secretName: `${NAME}-tls` } }] : []),
  ];
  const server = {
    image,
    args: [
      ...{ "no login": [], password: ["--requirepass", "$(PASSWORD)"], ACL: ["/conf/server.conf"] }[login],
      ...STORAGE_ARGS[storage],
      ...(transport === "TLS" ? TLS_ARGS : []),
      ...(isBad ? ["--maxmemory", "plenty"] : []),
    ],
    env: login === "password" ? passwordFrom(secretName) : undefined,
    securityContext: SECURITY[extras.security]?.server,
    volumeMounts: [...(claim ? [DATA_MOUNT] : []), ...secretVolumes.map(({ name }) => ({ name, mountPath: `/${name}` }))],
  };
  const common = { server, volumes: secretVolumes, securityContext: SECURITY[extras.security]?.pod };
  const statefulSet = () => [
    service(`${NAME}-headless`, NAME, { clusterIP: "None" }),
    workload(
      { name: NAME, kind },
      { ...common, spec: { serviceName: `${NAME}-headless`, volumeClaimTemplates: claim && [claim] } },
    ),
  ];
  const deploymentOnVolume = () => [
    { apiVersion: "v1", kind: "PersistentVolumeClaim", ...claim },
    workload(
      { name: NAME, kind },
      {
        ...common,
        spec: { strategy: { type: "Recreate" } },
        volumes: [...secretVolumes, { name: "data", persistentVolumeClaim: { claimName: "data" } }],
      },
    ),
  ];
  return [
    ...(login === "no login" ? [] : [secret(secretName, { password, "server.conf": usersWith(password) })]),
    service(NAME, NAME),
    ...(kind === "StatefulSet" ? statefulSet() : claim ? deploymentOnVolume() : [workload({ name: NAME, kind }, common)]),
    ...(extras.hasDatabase ? DATABASE_OBJECTS : []),
  ];
}

function shop(shape: Shape, extras: Extras = {}): Application & { readonly shape: Shape } {
  const [kind, storage, login, transport, server] = shape;
  const host = (namespace) => `${NAME}.${namespace}.svc`;
  return {
    shape,
    title: shape.join(", "),
    name: NAME,
    work: "shop",
    kind,
    images: IMAGES[server],
    deployedBy: extras.hasDatabase ? "inject" : "kubectl",
    hasVolumes: storage !== "no volume",
    hasExporter: extras.hasExporter,
    hasArchive: extras.hasArchive,
    isWatched: extras.isWatched,
    isRestricted: extras.security === "restricted",
    tls: transport === "TLS" ? { secret: `${NAME}-tls`, names: (namespace) => [host(namespace)] } : undefined,
    login: (namespace, { password }) => ({
      host: host(namespace),
      username: login === "ACL" ? "app" : undefined,
      password: login === "no login" ? undefined : password,
    }),
    objects: (release) => objectsOf(shape, extras, release),
  };
}

/** By the journey that they take. */
export const SHOPS = {
  releases: [shop(["Deployment", "append-only", "ACL", "TCP", "Redis 8"])],
  otherReleases: [shop(["StatefulSet", "snapshots", "password", "TCP", "Valkey"])],
  files: [shop(["Deployment", "append-only", "password", "TLS", "Redis 7"])],
  otherFiles: [shop(["StatefulSet", "append-only", "no login", "TCP", "Valkey"])],
  scaling: [
    shop(["StatefulSet", "snapshots", "ACL", "TLS", "Redis 7"], { security: "three capabilities" }),
    shop(["Deployment", "snapshots", "no login", "TLS", "Redis 8"], { security: "restricted" }),
  ],
  memory: [shop(["Deployment", "no volume", "ACL", "TLS", "Valkey"])],
  undo: [shop(["StatefulSet", "snapshots", "password", "TLS", "Redis 8"], { security: "restricted", hasArchive: true })],
  nodes: [shop(["Deployment", "no volume", "no login", "TCP", "Redis 7"], { hasDatabase: true, isWatched: true })],
  otherNodes: [shop(["StatefulSet", "no volume", "password", "TCP", "Redis 8"], { hasExporter: true })],
};
