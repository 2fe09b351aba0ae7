/** One of two workloads that differ only in redis-ha, with the steps that a user takes and what that user sees. */
import { expect } from "vitest";
import { PATH } from "../../../kube/paths.ts";
import type { CoreEvent, Pod } from "../../../kube/types.ts";
import { ANNOTATION, masterServiceName, REDIS_PORT } from "../../../model/names.ts";
import type { Target } from "../../../scripts/driver/client-pod.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { CLAIM_SPEC } from "../../adoption-table.ts";
import { Cache, type Manifest, nameOf, ON_CLAIMS, onVolume } from "../../advice/cache.ts";
import { script } from "./data.ts";
import type { Space } from "./scenario.ts";

export type Kind = "deployment" | "statefulset";

type Probe = "readinessProbe" | "startupProbe";

export interface SetUp {
  /** which probe runs the script */
  readonly probe?: Probe;
  /** the group begins as a plain Redis, and gets its annotation with the first release */
  readonly isAdopted?: boolean;
}

/** What a release changes in the server's container. Its arguments are added to the usual ones. */
export interface Release {
  readonly args?: readonly string[];
  readonly image?: string;
  readonly imagePullPolicy?: string;
}

/** What the application and `kubectl rollout status` see after a step. */
export interface Seen {
  readonly isRolledOut: boolean;
  /** the pods that have got a release which does not work */
  readonly brokenPods: number;
  /** undefined: the application gets errors */
  readonly keys: number | undefined;
  /** how long the application has waited for its first write */
  readonly waitedMs: number;
}

export const KEYS = 2000;
const STEP_MS = 120_000;
const LOAD_MS = 5000;
/** A load of this length outlasts each wait of a test, which ends it itself. */
const ENDLESS_LOAD_MS = 2 * STEP_MS;
const delayFor = (loadMs: number): string => String((loadMs * 1000) / KEYS);
/** Each value is larger than this interval, so a server answers while it loads, as it does with gigabytes. */
const ANSWERS_WHILE_LOADING = ["--rdbcompression", "no", "--loading-process-events-interval-bytes", "1024"];
const FILL = `for i = 1, ${KEYS} do redis.call('set', i, string.rep('x', 1100)) end`;
const WORK = `redis.call('incr', 'writes') local n = 0 for i = 1, ${KEYS} do n = n + redis.call('exists', i) end return n`;
/** It runs a script, as the application does. Like the default probe, it keeps a success for half a minute. */
const PROBE = {
  exec: { command: ["sh", "-c", "redis-cli eval 'return 1' 0 | grep -x 1"] },
  periodSeconds: 2,
  timeoutSeconds: 5,
  failureThreshold: 15,
};

export class Twin {
  readonly #space: Space;
  readonly #cache: Cache;
  readonly #isGroup: boolean;
  readonly #size: number;
  readonly #service: Target;
  readonly #probe: Probe;
  #hasClaim = false;
  #isAnnotated: boolean;

  constructor(
    k8s: K8s,
    space: Space,
    kind: Kind,
    name: "plain" | "cache",
    { probe = "readinessProbe", isAdopted = false }: SetUp = {},
  ) {
    this.#probe = probe;
    this.#isAnnotated = name === "cache" && !isAdopted;
    this.#space = space;
    this.#cache = new Cache(k8s, space.namespace, kind, name);
    this.#isGroup = name === "cache";
    this.#size = this.#isAnnotated ? 3 : 1;
    this.#service = { host: this.#isAnnotated ? masterServiceName(name) : name, port: REDIS_PORT };
  }

  /** @param needsVolume gives a Deployment a PVC. A StatefulSet always has them */
  async create(needsVolume: boolean): Promise<void> {
    const { name, kind } = this.#cache.workload;
    this.#hasClaim = needsVolume && kind === "deployment";
    if (this.#hasClaim) await this.#cache.applyObject("v1", "PersistentVolumeClaim", name, CLAIM_SPEC);
    if (!this.#isAnnotated)
      await this.#cache.applyObject("v1", "Service", name, { selector: { app: name }, ports: [{ port: REDIS_PORT }] });
    await this.#cache.rollOut(this.#manifest({}), this.#size);
    await waitUntil(`the keys of ${name}`, STEP_MS, () => script(this.#space.client, this.#service, FILL));
  }

  /** Applies a release that does not work, and looks when the kubelet has complained and a full sync could have ended. */
  async release(release: Release): Promise<Seen> {
    const old = new Set((await this.#cache.pods()).map(uidOf));
    const newPods = async (): Promise<Pod[]> => (await this.#cache.pods()).filter((pod) => !old.has(uidOf(pod)));
    this.#isAnnotated = this.#isGroup;
    await this.#cache.apply(this.#manifest(release));
    await waitUntil(`a Warning about a new pod of ${this.#cache.workload.name}`, STEP_MS, async () => {
      const query = { fieldSelector: "type=Warning,source=kubelet" };
      const { items } = await this.#cache.k8s.kube.list<CoreEvent>(PATH.events(this.#space.namespace), { query });
      const warned = items.map(({ involvedObject }) => involvedObject.uid);
      expect((await newPods()).filter((pod) => warned.includes(uidOf(pod)))).not.toEqual([]);
    });
    const isRolledOut = await this.#isRolledOut(2 * LOAD_MS);
    const keys = await this.#work().catch(() => undefined);
    return { isRolledOut, brokenPods: (await newPods()).length, keys, waitedMs: 0 };
  }

  /** Crashes the server that the application uses. It saves first, so that a plain Redis with a volume keeps its keys. */
  async crash(): Promise<Seen> {
    await this.#space.client.command(this.#service, "SHUTDOWN", "SAVE").catch(() => undefined);
    const began = performance.now();
    const keys = await waitUntil(`a write to ${this.#service.host}`, STEP_MS, () => this.#work());
    const waitedMs = performance.now() - began;
    return { isRolledOut: await this.#isRolledOut(1000), brokenPods: 0, keys, waitedMs };
  }

  async undo(): Promise<Seen> {
    await this.#cache.change("rollout undo");
    if (this.#cache.workload.kind === "statefulset") await this.#deleteStuckPod();
    return await this.#untilWell();
  }

  /** Scales to 0 and back. No load ends before each pod has begun its own, so pods that load in turn never take a write. */
  async stopAndStart(): Promise<Seen> {
    await this.#cache.scale(0);
    await this.#cache.apply(this.#manifest({ args: ["--key-load-delay", delayFor(ENDLESS_LOAD_MS)] }));
    const servers = await waitUntil(`all pods of ${this.#cache.workload.name} to load at once`, STEP_MS, async () => {
      const all = (await this.#cache.pods()).map(({ status }) => ({ host: status?.podIP ?? "", port: REDIS_PORT }));
      expect(all).toHaveLength(this.#size);
      for (const server of all) expect(await this.#space.client.command(server, "INFO", "persistence")).toMatch(/^loading:1/m);
      return all;
    });
    for (const server of servers)
      await waitUntil("a faster load", STEP_MS, () =>
        this.#space.client.command(server, "CONFIG", "SET", "key-load-delay", delayFor(LOAD_MS)),
      );
    return await this.#untilWell();
  }

  /** Kubernetes' manual asks for this after a rollback ("Forced rollback"). */
  async #deleteStuckPod(): Promise<void> {
    await waitUntil("the rollback", STEP_MS, async () => {
      const versions = await this.#cache.change("get", "-o", "jsonpath={.metadata.generation} {.status.observedGeneration}");
      expect(new Set(versions.split(" ")).size).toBe(1);
    });
    const last = (await this.#cache.pods()).at(-1);
    await this.#cache.kubectl("delete", "pod", nameOf(last), "--wait=false");
  }

  async #untilWell(): Promise<Seen> {
    const began = performance.now();
    const keys = await waitUntil(`a write to ${this.#service.host}`, STEP_MS, () => this.#work());
    const waitedMs = performance.now() - began;
    return { isRolledOut: await this.#isRolledOut(STEP_MS), brokenPods: 0, keys, waitedMs };
  }

  async #work(): Promise<number> {
    return Number(await script(this.#space.client, this.#service, WORK));
  }

  #isRolledOut(withinMs: number): Promise<boolean> {
    return this.#cache.change("rollout status", `--timeout=${withinMs}ms`).then(
      () => true,
      () => false,
    );
  }

  #manifest({ args = [], ...changes }: Release): Manifest {
    const { name, kind } = this.#cache.workload;
    const ofClaim: Manifest = this.#hasClaim ? onVolume({ persistentVolumeClaim: { claimName: name } }) : {};
    const ofSet: Manifest = { spec: { volumeClaimTemplates: ON_CLAIMS.spec.volumeClaimTemplates }, server: ON_CLAIMS.server };
    const { spec, pod = {}, server } = kind === "statefulset" ? ofSet : ofClaim;
    const ofGroup = {
      [ANNOTATION.cluster]: name,
      [ANNOTATION.auth]: "none",
      ...(this.#hasClaim && { [ANNOTATION.claimPerPod]: "data" }),
    };
    const allArgs = [...ANSWERS_WHILE_LOADING, "--key-load-delay", delayFor(LOAD_MS), ...args];
    return {
      spec: { ...spec, replicas: this.#size },
      annotations: this.#isAnnotated ? ofGroup : {},
      pod,
      server: { ...server, ...changes, args: allArgs, [this.#probe]: PROBE },
    };
  }
}

const uidOf = ({ metadata }: Pod): string | undefined => metadata?.uid;
