/**
 * All Redis containers crash and keep their emptyDir. The server with the oldest data restarts long before the others.
 */
import { expect } from "vitest";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { countOf, seed } from "./lib/data.ts";
import { test } from "./lib/scenario.ts";

const THREE = { replicas: 2, sentinels: 3 };
const KEYS = 1000;

/**
 * If /data/slow exists, Redis starts 12 s late. This exceeds the short time for which a recovery normally waits for a
 * pod without a volume (`RECOVERY.pendingMs` in model/timing.ts).
 */
const MANIFEST = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: cache }
spec:
  replicas: 3
  selector: { matchLabels: { app: cache } }
  template:
    metadata:
      labels: { app: cache }
      annotations: { redis-ha.io/cluster: cache }
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          command: [sh, -c, "if [ -e /data/slow ]; then sleep 12; fi; exec redis-server --dir /data --appendonly yes --appendfsync always"]
          ports: [{ containerPort: 6379 }]
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, emptyDir: {} }]
`;

test("the group waits for the crashed containers that have the newest files", { timeout: 240_000 }, async ({ k8s, space }) => {
  const group = space.group();
  await space.apply({ yaml: MANIFEST });
  const { master } = await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(THREE));
  const [stale = "", fresh = ""] = (await group.redises()).map(({ pod }) => pod).filter((pod) => pod !== master);
  for (const pod of [master, fresh])
    await k8s.kubectl(["-n", space.namespace, "exec", pod, "-c", "redis", "--", "touch", "/data/slow"]);
  await seed(group, "old", KEYS, "kept", 2);
  await signal(k8s, space.namespace, stale, "redis", "SIGSTOP");
  await seed(group, "late", KEYS, "kept", 1);

  // Kill the fresh replica first, so that it cannot be promoted. Kill the master before the stale replica, so that the
  // stale replica cannot copy the master's data.
  for (const pod of [fresh, master, stale]) await signal(k8s, space.namespace, pod, "redis", "SIGKILL");
  await waitUntil("a whole group again", WHOLE_MS, async () => await group.whole(THREE));
  expect(await countOf(group, "old", KEYS, "kept")).toBe(KEYS);
  expect(await countOf(group, "late", KEYS, "kept")).toBe(KEYS);
});
