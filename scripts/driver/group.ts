/**
 * Inspects a group through its Kubernetes objects, its Redis servers and its sentinels. This file sends no requests to
 * the handlers.
 */
import { PATH } from "../../kube/paths.ts";
import type { Pod, Secret, Service } from "../../kube/types.ts";
import {
  LABEL,
  MARK,
  masterName,
  masterServiceName,
  REDIS_PORT,
  SECRET_KEY,
  SENTINEL_PORT,
  secretName,
} from "../../model/names.ts";
import { type Timeline, unpackTimelines } from "../../model/status/timeline.ts";
import type { ClientPod, Target } from "./client-pod.ts";
import {
  type Answered,
  checkLists,
  checkReady,
  checkWhole,
  type Expected,
  type Question,
  REDIS,
  type RedisSeen,
  redisSeen,
  require_,
  type Seen,
  type SentinelSeen,
  sentinelSeen,
} from "./group-answers.ts";
import type { K8s } from "./k8s.ts";

export type { Expected, RedisSeen, SentinelSeen } from "./group-answers.ts";

/**
 * Tests retry `Group.whole` for up to this time, in ms. The limit is long because a sentinel that stalls for 2 s enters
 * TILT mode, and then takes no action for 30 s.
 */
export const WHOLE_MS = 90_000;

export class Group {
  readonly k8s: K8s;
  readonly client: ClientPod;
  readonly namespace: string;
  readonly cluster: string;
  /** for a group with TLS: the CA that its clients trust (PEM) */
  authority: string | undefined;
  /** Set this if the test brings its own Service and password. `password` is undefined if the servers need none. */
  own: { readonly service: string; readonly password: string | undefined } | undefined;
  /** the value of the annotation `master-name`, if the group has it */
  chosenMasterName: string | undefined;
  /** the user name that is sent with the password; a server whose password is optional needs one */
  user: string | undefined;
  #password: string | undefined;

  constructor(k8s: K8s, client: ClientPod, namespace: string, cluster = "cache") {
    this.k8s = k8s;
    this.client = client;
    this.namespace = namespace;
    this.cluster = cluster;
  }

  /** The pods of the group. Pods that are being deleted are included only with `terminating: true`. */
  async pods(options: { terminating?: boolean } = {}): Promise<Pod[]> {
    const { items } = await this.k8s.kube.list<Pod>(PATH.pods(this.namespace), {
      query: { labelSelector: `${LABEL.cluster}=${this.cluster}` },
    });
    return options.terminating === true ? items : items.filter((pod) => pod.metadata?.deletionTimestamp === undefined);
  }

  async service(): Promise<Service> {
    return await this.k8s.kube.get<Service>(PATH.services(this.namespace, this.#serviceName));
  }

  /** The pod that the master Service selects. */
  async master(): Promise<{ name: string; ip: string; pod: Pod }> {
    const selector = (await this.service()).spec?.selector ?? {};
    const labelSelector = Object.entries(selector)
      .map(([key, value]) => `${key}=${value}`)
      .join(",");
    const { items } = await this.k8s.kube.list<Pod>(PATH.pods(this.namespace), { query: { labelSelector } });
    const [pod] = items;
    const name = pod?.metadata?.name;
    const ip = pod?.status?.podIP;
    if (items.length !== 1 || pod === undefined || name === undefined || ip === undefined) {
      throw new Error(`the selector of the master Service (${labelSelector}) names ${items.length} pods with an address`);
    }
    return { name, ip, pod };
  }

  /** The former masters, from the history on the Service. */
  async history(): Promise<{ pod: string; reason: string; epoch: number }[]> {
    return JSON.parse((await this.service()).metadata?.annotations?.[MARK.history] ?? "[]") as never;
  }

  /** The timelines on the Service, newest first. A timeline lists the steps of one change of master. */
  async timelines(): Promise<Timeline[]> {
    return unpackTimelines((await this.service()).metadata?.annotations?.[MARK.timelines]);
  }

  /** The reason of the current master record on the Service. */
  async reason(): Promise<string> {
    const record: { reason?: string } = JSON.parse((await this.service()).metadata?.annotations?.[MARK.master] ?? "{}");
    return record.reason ?? "";
  }

  get #serviceName(): string {
    return this.own?.service ?? masterServiceName(this.cluster);
  }

  async #login(): Promise<Pick<Target, "user" | "password">> {
    const password = this.own === undefined ? await this.password() : this.own.password;
    return password === undefined ? {} : { password, ...(this.user !== undefined && { user: this.user }) };
  }

  async password(): Promise<string> {
    if (this.#password === undefined) {
      const secret = await this.k8s.kube.get<Secret>(PATH.secrets(this.namespace, secretName(this.cluster)));
      this.#password = Buffer.from(secret.data?.[SECRET_KEY] ?? "", "base64").toString();
    }
    return this.#password;
  }

  /** The address and password that an application uses: the Service's DNS name and the value in the Secret. */
  async throughService(): Promise<Target> {
    const name = this.#serviceName;
    const host = this.client.namespace === this.namespace ? name : `${name}.${this.namespace}`;
    return { host, port: REDIS_PORT, ...(await this.#login()), ...this.#tls(name) };
  }

  async at(ip: string, port = REDIS_PORT): Promise<Target> {
    // The certificate has only the names of Services, so verify it against a Service name and not the pod's address.
    return { host: ip, port, ...(await this.#login()), ...this.#tls(this.#serviceName) };
  }

  #tls(servername: string): Pick<Target, "tls"> {
    return this.authority === undefined ? {} : { tls: { ca: this.authority, servername } };
  }

  /** The server's current and previous replication IDs. After a promotion, `before` is the ID of the former master. */
  async replicationIds(target: Target): Promise<{ now: string; before: string }> {
    const info = String(await this.client.command(target, "INFO", "replication"));
    const field = (name: string): string => new RegExp(`^${name}:(\\w+)`, "m").exec(info)?.[1] ?? "";
    return { now: field("master_replid"), before: field("master_replid2") };
  }

  async redises(): Promise<RedisSeen[]> {
    return (await this.#ask(await this.pods(), [REDIS])).map(redisSeen);
  }

  async sentinels(): Promise<SentinelSeen[]> {
    return (await this.#ask(await this.pods(), [this.#sentinel])).map(sentinelSeen);
  }

  /** The pods whose sentinel is in TILT mode. */
  async inTilt(): Promise<string[]> {
    return (await this.sentinels()).filter(({ tilt }) => tilt).map(({ pod }) => pod);
  }

  /**
   * Throws unless the group can be used: writable through the Service, replicas connected, and CKQUORUM ok on every
   * sentinel.
   */
  async ready(expected: Expected): Promise<{ master: string }> {
    return await this.#check(await this.pods(), (seen) => checkReady(seen, expected));
  }

  /**
   * Throws unless `ready` succeeds, all pods are Ready, and all servers and sentinels have the same master.
   * `lists: false` ignores the sentinels' lists of replicas and peers, which Sentinel updates seconds later.
   */
  async whole(expected: Expected, { lists = true }: { lists?: boolean } = {}): Promise<{ master: string }> {
    const pods = await this.pods();
    const unready = pods.filter((pod) => !isReady(pod)).map((pod) => pod.metadata?.name);
    require_(unready.length === 0, `not Ready: ${unready.join(", ")}`);
    return await this.#check(pods, (seen) => {
      checkWhole(seen, expected);
      if (lists) checkLists(seen, expected);
      checkReady(seen, expected);
    });
  }

  async #check(pods: readonly Pod[], check: (seen: Seen) => void): Promise<{ master: string }> {
    const [answers, master] = await Promise.all([this.#ask(pods, [REDIS, this.#sentinel]), this.master()]);
    const of = (port: number): Answered[] => answers.filter((one) => one.port === port);
    check({ redises: of(REDIS_PORT).map(redisSeen), sentinels: of(SENTINEL_PORT).map(sentinelSeen), master });
    await this.client.command(await this.throughService(), "SET", "e2e:writable", "yes");
    return { master: master.name };
  }

  get #sentinel(): Question {
    const name = this.chosenMasterName ?? masterName(this.namespace, this.cluster);
    const commands = [
      ["SENTINEL", "CKQUORUM", name],
      ["SENTINEL", "MASTER", name],
      ["INFO", "sentinel"],
    ];
    return { label: LABEL.sentinel, port: SENTINEL_PORT, commands };
  }

  /** Queries all servers of these pods in one request to the client pod, to reduce the load on the API server. */
  async #ask(pods: readonly Pod[], questions: readonly Question[]): Promise<Answered[]> {
    const asked = questions.flatMap(({ label, port, commands }) =>
      pods
        .filter((pod) => pod.metadata?.labels?.[label] === "true")
        .map((pod) => ({ pod: pod.metadata?.name ?? "", ip: pod.status?.podIP ?? "", port, commands })),
    );
    const started = asked.filter(({ ip }) => ip !== "");
    const answers = await this.client.askAll(
      await Promise.all(started.map(async ({ ip, port, commands }) => ({ ...(await this.at(ip, port)), commands }))),
    );
    return asked.map((one) => ({ ...one, answer: answers[started.indexOf(one)] ?? "no address yet" }));
  }
}

export function isReady(pod: Pod): boolean {
  return pod.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false;
}
