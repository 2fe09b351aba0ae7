/** The manifests of `bench:size`. All set-ups get the same image, arguments and kind of volume. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";

export interface Server {
  readonly image: string;
  readonly password: string;
  /** further arguments of redis-server */
  readonly args: readonly string[];
}

const SENTINEL_STACK = join(import.meta.dirname, "..", "failover", "sentinel-stack", "manifest.yaml");

/** One plain Redis on one claim. redis-ha adopts this very manifest. */
export function plainManifest({ image, password, args }: Server): string {
  return `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 20Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: cache }
spec: { selector: { app: redis }, ports: [{ port: 6379 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: cache }
spec:
  strategy: { type: Recreate }
  selector: { matchLabels: { app: redis } }
  template:
    metadata: { labels: { app: redis } }
    spec:
      containers:
        - name: redis
          image: ${image}
          imagePullPolicy: IfNotPresent
          args: ${JSON.stringify(["--appendonly", "yes", "--requirepass", password, ...args])}
          ports: [{ containerPort: 6379 }]
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
`;
}

/** Without this probe, a roll-out would end the next pod while the last one still copies. */
const HAS_DATA = {
  periodSeconds: 2,
  timeoutSeconds: 5,
  exec: {
    command: [
      "sh",
      "-c",
      'export REDISCLI_AUTH="$PASSWORD"; redis-cli role | grep -qx -e master -e connected && redis-cli ping | grep -q PONG',
    ],
  },
};

/**
 * The replication of `bench:failover`, without HAProxy and without its tuning: with gigabytes, a server can be silent for
 * longer than that `down-after`. It begins with one pod, which takes writes alone.
 */
export function bareManifest({ image, password, args }: Server): string {
  const text = readFileSync(SENTINEL_STACK, "utf8")
    .replaceAll("PASSWORD_VALUE", password)
    .replaceAll("image: IMAGE", `image: ${image}`)
    .replace("mymaster 1500", "mymaster 5000")
    .replaceAll(/^ +lifecycle: .*\n/gm, "")
    .replace("--min-replicas-to-write 1", args.join(" "));
  const documents = parseAllDocuments(text).filter((document) => document.getIn(["metadata", "name"]) !== "haproxy");
  const workload = documents.find((document) => document.get("kind") === "StatefulSet");
  workload?.setIn(["spec", "replicas"], 1);
  workload?.setIn(["spec", "template", "spec", "containers", 0, "readinessProbe"], HAS_DATA);
  return documents.map((document) => stringify(document.toJS(), { version: "1.1" })).join("---\n");
}
