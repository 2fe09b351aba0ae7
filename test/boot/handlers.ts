/**
 * Runs the real reconcile loop of the handlers for the pods of a Sandbox (sandbox.ts). The servers, sentinels and boot
 * scripts are real too. The API server is an in-memory fake.
 */

import { Group } from "../../handlers/group/loop.ts";
import type { OutsiderPod } from "../../handlers/observe/servers/group-links.ts";
import { serviceFact } from "../../handlers/observe/services/service-fact.ts";
import type { GroupOptions, GroupSource, GroupView } from "../../handlers/observe/source.ts";
import { PATH } from "../../kube/paths.ts";
import type { Secret, Service } from "../../kube/types.ts";
import type { PodFact } from "../../model/facts.ts";
import { LABEL, MARK, masterServiceName, REDIS_PORT, SECRET_KEY, secretName, systemSecretName } from "../../model/names.ts";
import { parseSettings } from "../../model/settings/settings.ts";
import { silentLog } from "../../report/log.ts";
import { createMetrics } from "../../report/metrics.ts";
import { type FakeApi, startFakeApi } from "../unit/kube/fake-api.ts";
import type { Pod } from "./pod.ts";
import { runningTest } from "./running-test.ts";
import { until } from "./wait.ts";

const ID = { namespace: "default", cluster: "cache" };
const SERVICE = PATH.services(ID.namespace, masterServiceName(ID.cluster));
const SECRET = PATH.secrets(ID.namespace, secretName(ID.cluster));

export class Handlers {
  /** the pods of the group; a test may replace them */
  pods: readonly Pod[];
  /** pods with `redis-ha.io/users: separate` */
  readonly separate = new Set<Pod>();
  /** pods that are being deleted */
  readonly terminating = new Set<Pod>();
  /** what differs from the usual facts about a pod, such as its restarts */
  readonly podFacts = new Map<Pod, Partial<PodFact>>();
  /** pods of the same workload that the webhook has not injected */
  outsiders: readonly OutsiderPod[] = [];
  /** more annotations of the pods; the handlers read them at their start */
  readonly annotations: Record<string, string> = {};
  readonly api: FakeApi;
  /** `Reason: message` of every notice */
  readonly notices: string[] = [];
  /** the name of the handlers' replica that holds the Lease */
  leader = "a";
  readonly #groups = new Map<string, Group>();

  private constructor(pods: readonly Pod[], api: FakeApi) {
    this.pods = pods;
    this.api = api;
  }

  /**
   * @param separate those of the pods that have separate users. The handlers must never see such a pod without that setting:
   *   their connection would log in as the user default, and stay without rights
   */
  static async make(pods: readonly Pod[], password: string, separate: readonly Pod[] = []): Promise<Handlers> {
    const handlers = new Handlers(pods, await startFakeApi());
    for (const pod of separate) handlers.separate.add(pod);
    for (const pod of pods) handlers.register(pod);
    handlers.setPassword(password);
    handlers.start();
    return handlers;
  }

  /** Creates the pod's object in the API server. */
  register({ uid }: Pod): void {
    this.api.put(PATH.pods(ID.namespace, uid), { metadata: { name: uid, uid } });
  }

  /** The password with which redis-ha logs in to `separate` pods. It is undefined until the system Secret exists. */
  get systemPassword(): string | undefined {
    const secret = this.api.objects.get(PATH.secrets(ID.namespace, systemSecretName(ID.cluster))) as Secret | undefined;
    const value = secret?.data?.[SECRET_KEY];
    return value === undefined ? undefined : Buffer.from(value, "base64").toString("utf8");
  }

  /** Writes the password into the group's Secret, as `kubectl patch secret` does. */
  setPassword(password: string): void {
    const data = { [SECRET_KEY]: Buffer.from(password).toString("base64") };
    this.api.put(SECRET, { metadata: { name: secretName(ID.cluster) }, data } as Secret);
  }

  /** Starts a new loop for the group, as after a restart of redis-ha. Only the state in the API server is kept. */
  start(replica = "a"): void {
    const options = {
      kube: this.api.kube,
      group: ID,
      source: this.#source(replica),
      log: silentLog(),
      metrics: createMetrics(),
      reporter: {
        report: ({ reason, message }: { reason: string; message: string }) => void this.notices.push(`${reason}: ${message}`),
      },
      handlersNamespace: "redis-ha-system",
    };
    this.#groups.set(replica, new Group(options as unknown as GroupOptions));
  }

  /** Returns the first notice with this reason as `Reason: message`. Waits for it if there is none yet. */
  async untilNotice(reason: string): Promise<string> {
    return await until(`the Event ${reason}`, async () => this.notices.find((text) => text.startsWith(`${reason}: `)), 60_000);
  }

  stop(): void {
    for (const group of this.#groups.values()) group.stop();
    this.#groups.clear();
  }

  async close(): Promise<void> {
    const lastRound = JSON.stringify(this.view()?.facts?.members, undefined, 1);
    const log = [...this.notices, `the members in the last round: ${lastRound}`].join("\n");
    runningTest.getStore()?.logs.set(`handlers-${this.pods[0]?.ip}.log`, Buffer.from(log));
    this.stop();
    await this.api.close();
  }

  /** whether the handlers have saved the group's encrypted passwords in an annotation of the master Service */
  get keptPasswords(): boolean {
    return this.#service()?.metadata?.annotations?.[MARK.passwords] !== undefined;
  }

  /** the encrypted record of the group's users */
  get keptUsers(): string | undefined {
    return this.#service()?.metadata?.annotations?.[MARK.userRecord];
  }

  get state(): string | undefined {
    return this.stateOf(this.leader);
  }

  /** The group as the leader sees it. */
  view(): GroupView | undefined {
    return this.#groups.get(this.leader)?.view();
  }

  /** Returns the state of the group, as the given replica of the handlers sees it. */
  stateOf(replica: string): string | undefined {
    return this.#groups.get(replica)?.view().plan?.state;
  }

  /** The pod that the master Service selects. */
  get master(): Pod | undefined {
    const instance = this.#service()?.spec?.selector?.[LABEL.instance];
    return this.pods.find(({ uid }) => uid === instance);
  }

  #service(): Service | undefined {
    return this.api.objects.get(SERVICE) as Service | undefined;
  }

  #source(replica: string): GroupSource {
    const { settings } = parseSettings({ [LABEL.cluster]: ID.cluster, "redis-ha.io/down-after": "2s", ...this.annotations });
    if (settings === undefined) throw new Error("no settings");
    const factOf = (pod: Pod): PodFact => ({
      name: pod.uid,
      uid: pod.uid,
      ip: pod.ip,
      port: REDIS_PORT,
      node: undefined,
      instance: pod.uid,
      role: "auto",
      hasRedis: true,
      hasSentinel: true,
      createdAt: 0,
      revision: "",
      terminating: this.terminating.has(pod),
      graceMs: 30_000,
      ended: false,
      orphan: false,
      started: pod.started,
      containerEnded: false,
      restarts: 0,
      nodeGoing: false,
      slot: pod.slot,
      roleLabel: undefined,
      hasReadinessGate: false,
      inSync: undefined,
      volume: undefined,
      settings: this.separate.has(pod) ? { ...settings, users: "separate" } : settings,
      settingErrors: [],
      ...this.podFacts.get(pod),
    });
    const selected = (): Pod[] => (this.master === undefined ? [] : [this.master]);
    return {
      pods: () => this.pods.map(factOf),
      addressState: () => "held",
      masterService: () => {
        const service = this.#service();
        return service === undefined ? undefined : serviceFact(service);
      },
      service: (name) => this.api.objects.get(PATH.services(ID.namespace, name)) as Service | undefined,
      formerMasterServices: () => [],
      rivals: () => [],
      selectsPod: () => false,
      networkPolicies: () => ({ managed: undefined, taken: false, isolated: () => true }),
      learnService: () => undefined,
      claims: async () => [],
      outsiders: async () => ({ pods: [...this.outsiders], selector: undefined }),
      settings: () => settings,
      leading: () => this.leader === replica,
      term: () => 1,
      endpoints: {
        addresses: () => new Set(selected().map(({ ip }) => ip)),
        pods: () => selected().map(({ uid }) => uid),
        until: async () => true,
      },
      askEndpoints: () => undefined,
      budgets: () => [],
      proxiesFreeInMs: () => 0,
      involved: () => [{ apiVersion: "apps/v1", kind: "Deployment", namespace: ID.namespace, name: "cache" }],
      masterServiceName: () => masterServiceName(ID.cluster),
      timelines: () => [],
    };
  }
}
