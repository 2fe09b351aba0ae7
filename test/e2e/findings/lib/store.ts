/** Sets up the group for test/e2e/findings: a StatefulSet in which Redis does not start while the file HOLD exists. */
import { expect } from "vitest";
import { ANNOTATION, LABEL, masterServiceName, REQUEST } from "../../../../model/names.ts";
import { type Group, WHOLE_MS } from "../../../../scripts/driver/group.ts";
import { waitUntil } from "../../../../scripts/driver/wait.ts";
import { masters } from "../../lib/outage.ts";
import type { Space } from "../../lib/scenario.ts";
import { untilSettled } from "../../lib/settled.ts";

/** The pod names. Pod `A` is the master when a test begins. */
export const [A, B, C] = ["store-0", "store-1", "store-2"] as const;
export const SERVICE = masterServiceName("store");
export const HOLD = "/data/hold";
export const GRACE_S = 120;
export const THREE = { replicas: 2, sentinels: 3 };

/** The server's options for data files. `snapshot` saves only after an hour, so no periodic save runs during a test. */
const FILES = { snapshot: "--save 3600 1", aof: "--appendonly yes --appendfsync always", none: "--save ''" };

export interface Store {
  readonly pods?: number;
  readonly files?: keyof typeof FILES;
  /** true: /data is a persistent volume; false: an emptyDir */
  readonly volumes?: boolean;
  /** true: a shell runs as PID 1 and ignores SIGTERM, so a deleted pod runs until its grace period is over */
  readonly endsSlowly?: boolean;
  readonly annotations?: Readonly<Record<string, string>>;
}

function manifest({ pods = 3, files = "snapshot", volumes = false, endsSlowly = false, annotations }: Store): string {
  const server = `redis-server --dir /data ${FILES[files]}`;
  const container = {
    name: "redis",
    image: "docker.io/library/redis:7",
    imagePullPolicy: "IfNotPresent",
    command: ["sh", "-c", `while [ -e ${HOLD} ]; do sleep 0.2; done; ${endsSlowly ? `${server} & wait` : `exec ${server}`}`],
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  const labels = { app: "store" };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const template = {
    // Disable the guard, which detects a lost master early. Otherwise a stopped or cut-off master would be replaced
    // before the test has set up its fault.
    metadata: { labels, annotations: { [ANNOTATION.cluster]: "store", [ANNOTATION.guard]: "disabled", ...annotations } },
    spec: {
      terminationGracePeriodSeconds: GRACE_S,
      containers: [container],
      volumes: volumes ? [] : [{ name: "data", emptyDir: {} }],
    },
  };
  const spec = {
    replicas: pods,
    podManagementPolicy: "Parallel",
    selector: { matchLabels: labels },
    template,
    volumeClaimTemplates: volumes ? [{ metadata: { name: "data" }, spec: claim }] : [],
  };
  return JSON.stringify({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "store" }, spec });
}

/** Starts the group, and waits until it is whole and A is its master. */
export async function startStore(space: Space, store: Store = {}): Promise<Group> {
  const group = space.group("store");
  const expected = { replicas: (store.pods ?? 3) - 1, sentinels: store.pods ?? 3 };
  await space.apply({ yaml: manifest(store) });
  await untilSettled(group, expected);
  if ((await group.master()).name !== A) {
    await handOver(group, A);
    await untilSettled(group, expected);
  }
  return group;
}

export async function request({ k8s, namespace }: Group, kind: keyof typeof REQUEST, pod: string): Promise<void> {
  await k8s.kubectl(["-n", namespace, "annotate", "--overwrite", "service", SERVICE, `${REQUEST[kind]}=${pod}`]);
}

/** Returns when the hand-over is complete: the former master is demoted, and a later round has labelled it. */
export async function handOver(group: Group, pod: string): Promise<void> {
  await request(group, "handover", pod);
  await waitUntil(`${pod} to be the master`, 30_000, async () => {
    expect((await group.master()).name).toBe(pod);
    expect((await group.service()).metadata?.annotations).not.toHaveProperty([REQUEST.handover]);
    expect(await masters(group)).toEqual([pod]);
    const labelled = (await group.pods()).filter(({ metadata }) => metadata?.labels?.[LABEL.role] === "master");
    expect(labelled.map(({ metadata }) => metadata?.name)).toEqual([pod]);
  });
}

/** Waits until the group of three is whole, and returns the pod of its master. */
export async function untilWhole(group: Group): Promise<string> {
  return (await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(THREE, { lists: false }))).master;
}

/** Waits until the master Service selects a pod other than `former`, and returns the new pod's name. */
export async function untilReplaced(group: Group, former: string): Promise<string> {
  return await waitUntil(`another master than ${former}`, 45_000, async () => {
    const { name } = await group.master();
    expect(name).not.toBe(former);
    return name;
  });
}
