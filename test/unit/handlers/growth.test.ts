/** From a Deployment to its growth, its renewed deadline and its leaving: lookup, policy and action. The API server is a stand-in. */
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { act } from "../../../handlers/act/actions.ts";
import type { ActContext } from "../../../handlers/act/context.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { leavingMaster } from "../../../handlers/decide/workloads/leaving.ts";
import { groupLookups, type LookupOptions } from "../../../handlers/observe/lookups/index.ts";
import { workloadFact } from "../../../handlers/observe/lookups/workloads.ts";
import { errorFromAnswer } from "../../../kube/error.ts";
import type { Deployment } from "../../../kube/types.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import { ADOPTED, ANNOTATION } from "../../../model/names.ts";
import { silentLog } from "../../../report/log.ts";
import { recordText } from "../../../webhook/workload/adoption-record.ts";
import { expand } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

const PATH = "/apis/apps/v1/namespaces/shop/deployments/cache";
const scaling = (resourceVersion: string) => [`${PATH}/scale`, { metadata: { resourceVersion }, spec: { replicas: 3 } }];

function deployment({ pods = 1, generation = 2, resourceVersion = "7", isInGroup = true } = {}): Deployment {
  const annotations = { [ADOPTED]: recordText({ settings: {}, pods: 1 }, { replicas: 3, generation: 2 }) };
  const template = { metadata: { annotations: isInGroup ? { [ANNOTATION.cluster]: "cache" } : {} } };
  return {
    metadata: { generation, resourceVersion, annotations },
    spec: { replicas: 1, selector: {}, template },
    status: { observedGeneration: generation, replicas: pods, updatedReplicas: 1 },
  };
}

class Rounds {
  deployment: Deployment;
  /** the status with which the API server refuses a patch */
  refusal: number | undefined;
  more: Partial<GroupFacts> = {};
  facts: GroupFacts | undefined;
  reads = 0;
  readonly sent: unknown[] = [];
  readonly said: string[] = [];
  readonly #redis: Record<string, string>;
  readonly #context: ActContext;
  readonly #withLookups;
  #memory = freshMemory(START);
  #seconds = 0;

  constructor(given: Deployment, redis: Record<string, string> = { a: "master 9" }) {
    this.deployment = given;
    this.#redis = redis;
    const kube = {
      get: async () => {
        this.reads += 1;
        return this.deployment;
      },
      mergePatch: async (path: string, body: unknown) => {
        // The rehearsal of a failover patches the Service.
        if (!path.startsWith(PATH)) return;
        this.sent.push([path, body]);
        if (this.refusal !== undefined) throw errorFromAnswer(path, this.refusal, "", undefined);
      },
    };
    const common = { kube, group: { namespace: "shop", cluster: "cache" }, log: silentLog() };
    this.#withLookups = groupLookups({
      ...common,
      links: { wasLate: () => false },
      source: { involved: () => [] },
    } as unknown as LookupOptions);
    const say = (reason: string, message: string): void => void this.said.push(`${reason} ${message}`);
    this.#context = { ...common, say } as unknown as ActContext;
  }

  /** Plays one round in each second. */
  async run(seconds: number): Promise<this> {
    for (const last = this.#seconds + seconds; this.#seconds < last; this.#seconds += 1) {
      const service = { selects: "a", record: "a epoch 7" };
      const plain = expand({ at: `${this.#seconds}s`, redis: this.#redis, sentinels: { a: "a 7" }, service });
      const ofPod = { workload: { kind: "deployment", name: "cache" }, owner: "uid-of-replica-set", started: true } as const;
      const members = plain.members.map((one) => ({
        ...one,
        pod: { ...one.pod, ...ofPod, roleLabel: one.pod.name === "a" ? "master" : "replica" },
      }));
      this.facts = this.#withLookups({ ...plain, members, ...this.more }, this.#memory);
      const { actions, memory } = decide({ ...this.facts, ...this.more }, this.#memory);
      this.#memory = memory;
      for (const action of actions) if ("deployment" in action) await act(this.#context, action);
      await setImmediate();
      vi.advanceTimersByTime(1001);
    }
    return this;
  }

  get leaving(): string | undefined {
    return leavingMaster(this.facts?.members.map(({ pod }) => pod) ?? [], this.facts?.mastersDeployment);
  }
}

test("a Deployment that asked for three pods waits for the plain pod, and grows once after its roll-out", async () => {
  const rounds = await new Rounds(deployment({ pods: 2 })).run(10);
  expect(rounds.sent).toEqual([]);
  rounds.deployment = deployment({ resourceVersion: "8" });
  expect((await rounds.run(2)).sent).toEqual([scaling("8")]);
  expect((await rounds.run(10)).sent).toEqual([scaling("8")]);
  expect(rounds.said).toEqual([expect.stringMatching(/^ScaledUp/)]);
});

test("a Deployment stays at one pod after a later scaling", async () => {
  expect((await new Rounds(deployment({ generation: 4 })).run(10)).sent).toEqual([]);
});

test("after a conflict the growth is tried with the next version, without a warning", async () => {
  const rounds = new Rounds(deployment());
  rounds.refusal = 409;
  await rounds.run(2);
  rounds.deployment = deployment({ resourceVersion: "8" });
  expect((await rounds.run(2)).sent).toEqual([scaling("7"), scaling("8")]);
  expect(rounds.said).toEqual([]);
});

test("after a refusal the user gets the command, and the growth is tried again after a minute", async () => {
  const rounds = new Rounds(deployment());
  rounds.refusal = 403;
  expect((await rounds.run(60)).said).toEqual([expect.stringMatching(/^Stalled.*scale deployment cache --replicas=3/)]);
  expect((await rounds.run(2)).sent).toEqual([scaling("7"), scaling("7")]);
});

test("a replica of the handlers that does not lead reads no Deployment", async () => {
  const rounds = new Rounds(deployment());
  rounds.more = { leading: false };
  expect([(await rounds.run(10)).reads, rounds.sent]).toEqual([0, []]);
});

test("a calm group of several pods reads no Deployment", async () => {
  const rounds = new Rounds(deployment(), { a: "master 9", b: "replica a 9", c: "replica a 9" });
  expect((await rounds.run(120)).reads).toBe(0);
});

test("a calm group of one pod reads its Deployment in each third round, and once more in a minute", async () => {
  expect((await new Rounds(deployment({ generation: 4 })).run(60)).reads).toBe(60 / 3 + 1);
});

test("the master is leaving while the template of its Deployment is in no group", async () => {
  const rounds = await new Rounds(deployment({ generation: 4 })).run(4);
  expect(rounds.leaving).toBeUndefined();
  rounds.deployment = deployment({ generation: 5, isInGroup: false });
  expect((await rounds.run(4)).leaving).toBe("uid-a");
  rounds.deployment = deployment({ generation: 6 });
  expect((await rounds.run(4)).leaving).toBeUndefined();
});

test("a deadline is renewed once for each version of the Deployment", async () => {
  const progressing = { type: "Progressing", status: "True", lastUpdateTime: new Date(START - 200_000).toISOString() };
  const spec = { selector: {}, template: {}, progressDeadlineSeconds: 600 };
  const object = { metadata: { resourceVersion: "7" }, spec, status: { conditions: [progressing] } };
  const rounds = new Rounds(deployment({ generation: 4 }));
  rounds.more = { deploymentsAtWork: [workloadFact({ kind: "Deployment", name: "cache" }, object)] };
  const conditions = [{ ...progressing, lastUpdateTime: new Date(START).toISOString() }];
  expect((await rounds.run(10)).sent).toEqual([
    [`${PATH}/status`, { metadata: { resourceVersion: "7" }, status: { conditions } }],
  ]);
  expect(rounds.said).toEqual([expect.stringMatching(/^DeadlineRenewed/)]);
});
