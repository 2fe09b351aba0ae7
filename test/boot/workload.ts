/**
 * A workload on loopback, for tests of the adoption and the way back: a plain Redis, the pods of a group, and the real
 * handlers. The pod objects that the handlers read are written here, as the webhook would leave them.
 */
import { join } from "node:path";
import { PATH } from "../../kube/paths.ts";
import type { Pod as PodObject } from "../../kube/types.ts";
import { INJECTED, REDIS_PORT } from "../../model/names.ts";
import { serverBinary } from "../servers/supported.ts";
import { Handlers } from "./handlers.ts";
import type { Pod } from "./pod.ts";
import { Running, type Variables } from "./running.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

export const GROUP_PASSWORD = "group-password";

export interface Manifest {
  readonly args?: readonly string[];
  /** the folder at which the pod has a claim */
  readonly volume?: string;
  /** the name of a Secret among the pod's volumes */
  readonly secret?: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

interface MemberOptions {
  readonly env?: Variables;
  /** prepares the pod's files */
  readonly before?: ((pod: Pod) => Promise<void>) | undefined;
}

export class Workload {
  readonly sandbox: Sandbox;
  readonly handlers: Handlers;
  readonly #plain = new Map<Pod, Running>();

  private constructor(sandbox: Sandbox, handlers: Handlers) {
    this.sandbox = sandbox;
    this.handlers = handlers;
  }

  /** Runs `test` with a new workload of this server, and ends all its processes afterwards. */
  static async run(version: string, test: (workload: Workload) => Promise<void>): Promise<void> {
    const sandbox = await Sandbox.make(await serverBinary(version), version === "valkey 8.1" ? "ash" : "dash", GROUP_PASSWORD);
    const workload = new Workload(sandbox, await Handlers.make([], GROUP_PASSWORD));
    try {
      await test(workload);
    } catch (error) {
      // The summary of a run shows only the first lines.
      const events = workload.handlers.notices.toReversed();
      throw new Error([String(error), await workload.#describe(), "Events, newest first:", ...events].join("\n"), {
        cause: error,
      });
    } finally {
      for (const server of workload.#plain.values()) server.kill();
      await workload.handlers.close();
      await sandbox.close();
    }
  }

  /**
   * Starts a pod without redis-ha.
   * @param options `imageArgs` stand for the CMD of an image: the server gets them, but the manifest does not show them
   */
  async startPlain(manifest: Manifest = {}, options: { imageArgs?: readonly string[]; version?: string } = {}): Promise<Pod> {
    const pod = await this.sandbox.pod();
    const { server } = options.version === undefined ? this.sandbox.binary : await serverBinary(options.version);
    const own = ["--bind", pod.ip, "--requirepass", GROUP_PASSWORD];
    const words = [...(options.imageArgs ?? []), ...(manifest.args ?? []), ...own];
    this.#plain.set(pod, new Running(server, words, pod.data, {}, join(pod.home, "plain.log")));
    await until("the plain Redis", async () => (await pod.role()) === "master");
    this.#register(pod, manifest, []);
    const address = { ip: pod.ip, port: REDIS_PORT };
    this.handlers.outsiders = [{ pod: pod.uid, uid: pod.uid, address, createdAt: Date.now(), terminating: false }];
    return pod;
  }

  /** Starts a pod of the group. */
  async startMember(manifest: Manifest = {}, { env = {}, before }: MemberOptions = {}): Promise<Pod> {
    const pod = await this.sandbox.pod();
    await before?.(pod);
    await pod.giveSlot(String(pod.slot));
    this.#register(pod, manifest, [INJECTED.redisCommand]);
    this.handlers.pods = [...this.handlers.pods, pod];
    await this.sandbox.publish(this.handlers.pods);
    pod.startSentinel();
    pod.startRedis(manifest.args ?? [], { env });
    await pod.up();
    return pod;
  }

  async remove(pod: Pod): Promise<void> {
    pod.kill();
    this.#plain.get(pod)?.kill();
    this.handlers.pods = this.handlers.pods.filter((one) => one !== pod);
    this.handlers.outsiders = this.handlers.outsiders.filter(({ uid }) => uid !== pod.uid);
    await this.sandbox.publish(this.handlers.pods);
  }

  /** Adopts the plain Redis with one new pod, ends the plain pod, and returns the new master. */
  async adopt(plain: Pod, manifest: Manifest = {}): Promise<Pod> {
    const pod = await this.startMember(manifest);
    await this.handlers.untilNotice("Adopted");
    await this.remove(plain);
    return pod;
  }

  /** Takes the way back from the group's only pod, and returns the plain pod. */
  async release(master: Pod, manifest: Manifest = {}): Promise<Pod> {
    await this.whole();
    const plain = await this.startPlain(manifest);
    this.handlers.terminating.add(master);
    await this.handlers.untilNotice("ServiceGivenBack");
    return plain;
  }

  /** Waits until every pod follows one master, and returns that master. */
  async whole(): Promise<Pod> {
    const { handlers } = this;
    const isWhole = async (): Promise<Pod | undefined> => {
      const { master } = handlers;
      const roles = await Promise.all(handlers.pods.filter((pod) => pod !== master).map((pod) => pod.role()));
      const allFollow = roles.every((role) => role === `slave ${master?.ip} ${REDIS_PORT} connected`);
      return handlers.state === "ok" && allFollow ? master : undefined;
    };
    return await until("a whole group", isWhole, 60_000);
  }

  /** The group's state, and a line for each pod. */
  async #describe(): Promise<string> {
    const { pods, state, master } = this.handlers;
    const describePod = async (pod: Pod): Promise<string> => {
      const lastLine = (await pod.redis.log()).trim().split("\n").at(-1);
      const exits = `exit codes of redis and sentinel: ${pod.redis.code ?? "none"}, ${pod.sentinel.code ?? "none"}`;
      return `${pod.uid} (${await pod.role()}); its sentinel names ${(await pod.monitored()).ip}; ${exits}; ${lastLine}`;
    };
    return [`The group is ${state}, with the master ${master?.uid}`, ...(await Promise.all(pods.map(describePod)))].join("\n");
  }

  #register({ uid }: Pod, { args = [], volume, secret, annotations = {} }: Manifest, command: string[]): void {
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "cache-1a", uid: "set", controller: true }];
    const volumeMounts = volume === undefined ? [] : [{ name: "disk", mountPath: volume }];
    const pod: PodObject = {
      metadata: { name: uid, uid, annotations, labels: { "pod-template-hash": "1a" }, ownerReferences },
      spec: {
        containers: [{ name: "redis", image: "redis", command, args: [...args], volumeMounts }],
        volumes: [
          { name: "disk", persistentVolumeClaim: { claimName: "disk" } },
          ...(secret === undefined ? [] : [{ name: "files", secret: { secretName: secret } }]),
        ],
      },
      status: { startTime: new Date().toISOString() },
    };
    this.handlers.api.put(PATH.pods("default", uid), pod);
  }
}

/** Whether this user can log in to the pod's server. */
export async function canLogIn(pod: Pod, username: string, password: string): Promise<boolean> {
  const [reply] = await pod.call("auth", username, password);
  return reply === "OK";
}

/** Every setting of the pod's server. */
export const allSettings = async (pod: Pod): Promise<Map<string, string>> =>
  new Map(Object.entries(await pod.config("*")).map(([name, value]) => [name, value ?? ""]));
