/**
 * Takes common shapes of manifests through their life: the one command, the unchanged file again, a killed master, the
 * loss of all pods, and the way back. Clients write all the time, with their own Service and password.
 */
import { expect } from "vitest";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { buildFluxApply } from "../../scripts/cluster/build/flux.ts";
import { kubectlCommand } from "../../scripts/cluster/operate.ts";
import { run } from "../../scripts/cluster/process.ts";
import { signal } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import type { JsonObject } from "../../webhook/json.ts";
import { type Cell, PLACEHOLDER, plainWorkload, SPECIAL_CASES } from "../adoption-table.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { waitForEvent } from "./lib/events.ts";
import { type Extras, GROUP, PASSWORD, Plain, STEP_MS } from "./lib/plain.ts";
import { test } from "./lib/scenario.ts";

interface Shape extends Extras {
  readonly name: string;
  readonly cell: Cell;
  /** fields of the Redis container */
  readonly server: JsonObject;
  readonly password?: string;
  /** the name that the clients use; default: the Service `redis`, or the headless one if there is no other */
  readonly host?: string;
  /** the workload joins a group of another name, and then the first one again */
  readonly isRenamed?: boolean;
  readonly isHandMade?: boolean;
  /** how many claims the handlers make for three pods; absent: not checked */
  readonly newClaims?: number;
}

const LIMIT = { timeout: 900_000 };
const MEMORY: Cell = { kind: "Deployment", strategy: "default", pods: 1, storage: "memory" };
const ON_CLAIMS: Cell = { ...MEMORY, kind: "StatefulSet", storage: "claim templates" };
const DATA: JsonObject = { name: "data", mountPath: "/data" };
const SECRET: JsonObject = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "old" },
  stringData: { REDIS_PASSWORD: PASSWORD },
};
const REQUIREPASS: readonly string[] = ["--requirepass", "$(REDIS_PASSWORD)"];

const SHAPES: readonly Shape[] = [
  {
    name: "claim templates, key of a Secret, headless",
    cell: { ...MEMORY, kind: "StatefulSet", storage: "claim templates" },
    server: {
      args: ["--appendonly", "yes", ...REQUIREPASS],
      env: [{ name: "REDIS_PASSWORD", valueFrom: { secretKeyRef: { name: "old", key: "REDIS_PASSWORD" } } }],
    },
    objects: [SECRET],
    isHeadless: true,
    password: PASSWORD,
  },
  {
    name: "envFrom, no surge, init container",
    cell: { ...MEMORY, strategy: "no surge" },
    server: { args: REQUIREPASS, envFrom: [{ secretRef: { name: "old" } }] },
    pod: { initContainers: [{ name: "init", image: "docker.io/library/redis:7", command: ["true"] }] },
    objects: [SECRET],
    password: PASSWORD,
  },
  {
    name: "emptyDir, literal variable, shell, probe, limits, Recreate",
    cell: { ...MEMORY, strategy: "Recreate" },
    pod: { volumes: [{ name: "data", emptyDir: {} }] },
    server: {
      command: ["sh", "-c"],
      args: ['exec redis-server --requirepass "$REDIS_PASSWORD"'],
      env: [{ name: "REDIS_PASSWORD", value: PASSWORD }],
      volumeMounts: [DATA],
      readinessProbe: { tcpSocket: { port: 6379 } },
      resources: { limits: { memory: "256Mi" } },
    },
    password: PASSWORD,
  },
  {
    name: "one claim, redis.conf, Recreate",
    cell: { ...MEMORY, strategy: "Recreate", storage: "claim" },
    server: { args: ["/conf/redis.conf"], volumeMounts: [DATA, { name: "conf", mountPath: "/conf" }] },
    pod: {
      volumes: [
        { name: "data", persistentVolumeClaim: { claimName: "cache" } },
        { name: "conf", configMap: { name: "conf" } },
      ],
    },
    objects: [
      {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "conf" },
        data: { "redis.conf": `appendonly yes\nrequirepass ${PASSWORD}\n` },
      },
    ],
    password: PASSWORD,
  },
  {
    name: "one claim, subPath, snapshots, ReadWriteOncePod",
    cell: { ...MEMORY, storage: "claim" },
    server: { args: [], volumeMounts: [{ ...DATA, subPath: "redis" }] },
    claim: { accessModes: ["ReadWriteOncePod"] },
  },
  { name: "no password", cell: MEMORY, server: {} },
  {
    name: "names: the pod's, beside a cluster IP, renamed",
    cell: ON_CLAIMS,
    server: {},
    host: "cache-0.cache-pods",
    isRenamed: true,
  },
  { name: "names: the pod's, without a cluster IP", cell: ON_CLAIMS, server: {}, host: "cache-0.cache-pods", isHeadless: true },
  { name: "names: the headless Service of a Deployment", cell: { ...MEMORY, storage: "claim" }, server: {}, host: "cache-pods" },
  ...SPECIAL_CASES,
];

test.concurrent.for(SHAPES.map((shape) => [shape.name, shape] as const))("%s", LIMIT, async ([, shape], { k8s, space }) => {
  const { name, cell, server, password, isHeadless, host = isHeadless ? "cache-pods" : "redis" } = shape;
  const plain = new Plain(k8s, space, cell, { ...(password && { password }), host });
  const kubectl = async (...words: string[]): Promise<string> => (await k8s.kubectl(["-n", space.namespace, ...words])).stdout;
  const node = await kubectl("get", "nodes", "-o", "jsonpath={.items[-1].metadata.name}");
  const pod = JSON.stringify(shape.pod ?? {})
    .replaceAll(PLACEHOLDER.namespace, space.namespace)
    .replaceAll(PLACEHOLDER.node, node);
  const file = await plain.start(server, { ...shape, pod: JSON.parse(pod) });
  // A stand-in for a hand-made volume: these annotations are the only sign of a provisioner on a claim.
  if (shape.isHandMade)
    await kubectl(
      "annotate",
      "pvc",
      "cache",
      ...["volume", "volume.beta"].map((group) => `${group}.kubernetes.io/storage-provisioner-`),
    );
  const isDurable = shape.newClaims === undefined ? cell.storage !== "memory" : shape.newClaims > 0;
  const uids = async (): Promise<unknown[]> => (await plain.pods()).map(({ metadata }) => metadata?.uid);

  await plain.losesNothingIn(async () => {
    expect(await plain.change("annotate", GROUP, `${ANNOTATION.replicas}=3`)).toBe("");
    await plain.untilGroup(3);
    say(`${name}: three pods`);
    const made = await kubectl("get", "pvc", "-l", `${LABEL.cluster}=cache`, "-o", "name");
    if (shape.newClaims !== undefined) expect(made.match(/-redis-ha$/gm) ?? []).toHaveLength(shape.newClaims);
    const spec = await plain.spec();
    // Claim templates are an atomic list with defaults, so kubectl's change to server-side apply conflicts in any StatefulSet.
    const serverSide = ["--server-side", ...(cell.storage === "claim templates" ? ["--force-conflicts"] : [])];
    for (const flags of [[], serverSide, ["--force"]]) {
      await k8s.kubectl(["-n", space.namespace, "apply", ...flags, "-f", "-"], { input: file });
      expect(await plain.spec()).toMatchObject({ replicas: 3, template: spec?.template });
    }
    await plain.untilGroup(3);
  });

  const master = async (): Promise<string | undefined> =>
    (await plain.pods()).find(({ metadata }) => metadata?.labels?.[LABEL.role] === "master")?.metadata?.name;
  const addresses = async (): Promise<string[]> => {
    const path = "jsonpath={.items[*].endpoints[*].addresses[*]}";
    return (await kubectl("get", "endpointslices", "-l", "kubernetes.io/service-name=cache-pods", "-o", path)).split(" ");
  };
  await waitUntil("the master alone", STEP_MS, async () => {
    const masters = (await plain.pods()).filter(({ metadata }) => metadata?.labels?.[LABEL.role] === "master");
    expect(await addresses()).toEqual(masters.map(({ status }) => status?.podIP));
  });
  if (shape.host !== undefined)
    await plain.losesNothingIn(async () => {
      expect(await commandLine(ownCluster()).run("switchover", "--yes", `${space.namespace}/cache`)).toMatchObject({ code: 0 });
      await plain.untilGroup(3);
      say(`${name}: handed over`);
    });

  const killed = (await master()) ?? "";
  await signal(k8s, space.namespace, killed, String(server.name ?? "redis"), "SIGKILL");
  await waitUntil("another master", STEP_MS, async () => expect((await master()) ?? killed).not.toBe(killed));
  await plain.untilGroup(3);
  say(`${name}: applied again, and failed over`);

  if (isDurable)
    await plain.keepsWritesOver(async () => {
      await k8s.kubectl(["-n", space.namespace, "delete", "pods", "-l", "app=cache", "--grace-period=1"]);
      await plain.untilGroup(3);
    });

  await plain.losesNothingIn(async () => {
    expect(await plain.change("scale", "--replicas=1")).toBe("");
    await waitUntil("one pod", STEP_MS, async () => expect(await uids()).toHaveLength(1));
    for (const group of shape.isRenamed ? ["renamed", "cache"] : []) {
      expect(await plain.change("scale", "--replicas=0")).toBe("");
      await waitUntil("no pod", STEP_MS, async () => expect(await uids()).toHaveLength(0));
      expect(await plain.change("annotate", "--overwrite", `${ANNOTATION.cluster}=${group}`)).toBe("");
      expect(await plain.change("scale", "--replicas=1")).toBe("");
      await waitUntil(`writes to the group ${group}`, STEP_MS, async () => {
        for (const one of [host, "redis", `${group}-master`])
          await space.client.command({ ...plain.target, host: one }, "SET", "k", "v");
      });
      say(`${name}: in the group ${group}`);
    }
    expect(await plain.change("annotate", `${ANNOTATION.cluster}-`, `${ANNOTATION.replicas}-`)).toBe("");
    await plain.untilPlain();
  });
  await waitUntil("the headless Service as it was", STEP_MS, async () => {
    expect(await addresses()).toEqual((await plain.pods()).map(({ status }) => status?.podIP));
    expect(await kubectl("get", "service", "cache-pods", "-o", "json")).not.toContain("redis-ha.io/");
  });
  // A plain pod on a hostPath may restart on another node.
  if (isDurable && cell.storage === "claim") await plain.keepsWritesOver(() => plain.restart(1, () => plain.untilPlain()));
});

test.concurrent("Flux adopts a Redis by one change, and then finds no drift", LIMIT, async ({ k8s, space }) => {
  const program = await buildFluxApply();
  const { KUBECONFIG = "" } = (await kubectlCommand([], { name: ownCluster() })).env;
  const flux = async (input: string): Promise<string[]> =>
    (await run(program, [KUBECONFIG, space.namespace], { input })).stdout.match(/\w+$/gm) ?? [];
  const cell: Cell = { ...MEMORY, strategy: "Recreate" };
  const plain = new Plain(k8s, space, cell);
  const file = await plain.start({}, { apply: flux });
  const metadata = { name: "cache", annotations: { [ANNOTATION.cluster]: "cache" } };
  const commit = file.replace(
    JSON.stringify(plainWorkload(cell)),
    JSON.stringify({ ...plainWorkload({ ...cell, pods: 3 }), metadata }),
  );

  await plain.losesNothingIn(async () => {
    expect(await flux(commit)).toEqual(["unchanged", "unchanged", "configured"]);
    // Any annotation raises the generation of a Deployment, which must not end its wish for three pods.
    expect(await plain.change("annotate", "example.com/owner=shop")).toBe("");
    await plain.untilGroup(3);
    expect(await flux(commit)).toEqual(["unchanged", "unchanged", "unchanged"]);
  });
  await waitForEvent(k8s, space.namespace, "group", "cache", REASON.ScaledUp);
});
