/**
 * Runs the test client (scripts/writer) as a pod. Requests go through the API server, so the client works in any cluster.
 */
import { join } from "node:path";
import { buildSync } from "esbuild";
import { PATH } from "../../kube/paths.ts";
import type { Held } from "../writer/holders.ts";
import type { Where } from "../writer/locate.ts";
import type { Target } from "../writer/resp.ts";
import type { Verdict, Window } from "../writer/writers.ts";
import { type K8s, PROJECT, serverImage } from "./k8s.ts";
import { waitUntil } from "./wait.ts";

export type { Held, Target, Verdict, Where, Window };

const MAIN = join(PROJECT, "scripts", "writer", "main.ts");
const PORT = 8099;
const START_MS = 60_000;
const CALM_MS = 2000;
const CALM_GAP_MS = 500;

/** The client as JavaScript, which starts faster than TypeScript. It is built at the first use. */
let program: string | undefined;

/** The result of one command: the reply, or the text of the error reply. */
export type Answer = { readonly reply: unknown } | { readonly error: string };

interface Failure {
  readonly failed: string;
  readonly kind: string;
}

/** Thrown if the test client cannot connect to a server, times out, or has a wrong password. */
export class ClientFailed extends Error {
  readonly kind: string;

  constructor(kind: string, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** The kinds of errors that the client saw. Timeouts are left out, because a busy machine causes them too. */
export const noticedIn = ({ errors }: Window): string[] => Object.keys(errors).filter((kind) => !kind.endsWith("-timeout"));

/** The longest time without an acknowledged write, in ms, not counting a stall of the client's own process. */
export const servedGapMs = ({ gapMs, gapStallMs }: Window): number => gapMs - gapStallMs;

/** The gap in writes as text. The text mentions a stall of the client's own process if it was longer than 100 ms. */
export const gapText = ({ gapMs, gapStallMs }: Window): string =>
  `gap ${gapMs} ms${gapStallMs > 100 ? ` (the client itself did not run for ${gapStallMs} ms of it)` : ""}`;

export class ClientPod {
  readonly #k8s: K8s;
  readonly namespace: string;
  readonly #name: string;
  /** resolves when the pod answers; undefined before the first request */
  #started: Promise<unknown> | undefined;

  private constructor(k8s: K8s, namespace: string, name: string) {
    this.#k8s = k8s;
    this.namespace = namespace;
    this.#name = name;
  }

  /** Starts the client pod and waits until it answers. Without `node`, the scheduler chooses the node. */
  static async start(k8s: K8s, namespace: string, name = "client", node?: string): Promise<ClientPod> {
    const client = await ClientPod.create(k8s, namespace, name, node);
    await client.untilStarted();
    return client;
  }

  /** Creates the client pod without waiting for it to start. The first request waits until the pod answers. */
  static async create(k8s: K8s, namespace: string, name = "client", node?: string): Promise<ClientPod> {
    program ??= buildSync({ entryPoints: [MAIN], bundle: true, platform: "node", write: false }).outputFiles[0]?.text;
    await k8s.kube.create(`/api/v1/namespaces/${namespace}/configmaps`, {
      metadata: { name },
      data: { "main.cjs": program },
    });
    await k8s.kube.create(PATH.pods(namespace), manifest(name, await serverImage(k8s), node));
    return new ClientPod(k8s, namespace, name);
  }

  /** Waits until the pod has answered for the first time. Throws after START_MS. */
  async untilStarted(): Promise<void> {
    const ping = async (): Promise<unknown> => await this.#send("/ping", {}, 2000);
    this.#started ??= waitUntil(`the client pod ${this.namespace}/${this.#name}`, START_MS, ping);
    await this.#started;
  }

  /** Sends commands one after the other on one connection, each with the time limit `timeoutMs`. */
  async commands(target: Target, commands: readonly (readonly string[])[], timeoutMs = 1000): Promise<Answer[]> {
    return await this.#post<Answer[]>("/commands", { ...target, commands, timeoutMs });
  }

  /**
   * Sends commands to many servers at once, and returns one entry for each server. The entry is the list of replies, or
   * a string with the kind of failure, for example after a timeout.
   */
  async askAll(questions: readonly (Target & { commands: readonly (readonly string[])[] })[]): Promise<(Answer[] | string)[]> {
    const answers = await this.#post<(Answer[] | Failure)[]>("/ask-all", questions);
    return answers.map((answer) => ("failed" in answer ? answer.kind : answer));
  }

  /** Sends one command. Throws if the reply is an error. */
  async command(target: Target, ...words: readonly string[]): Promise<unknown> {
    const [answer] = await this.commands(target, [words]);
    if (answer === undefined || "error" in answer) throw new Error(`${words.join(" ")}: ${answer?.error ?? "no answer"}`);
    return answer.reply;
  }

  async startWriters(where: Where, options: { writers?: number; pauseMs?: number; waitFor?: number } = {}): Promise<void> {
    await this.#post("/writers/start", { ...where, writers: 4, pauseMs: 5, timeoutMs: 1000, ...options });
  }

  /** Returns the write statistics since the last reset. If `reset` is true, also resets them. */
  async window(reset = false): Promise<Window> {
    return await this.#post<Window>("/writers/window", { reset });
  }

  /**
   * Waits until writes have succeeded for 2 s, with no error and no gap over 0.5 s. Call it before a fault. kube-proxy
   * syncs at most once a second. Without this wait, a recent change of a Service could delay the switch to the new
   * master.
   */
  async calm(withinMs = 20_000): Promise<void> {
    await this.window(true);
    await waitUntil("two seconds of calm traffic", withinMs, async () => {
      const { ms, acked, gapMs, errors } = await this.window();
      if (gapMs > CALM_GAP_MS || Object.keys(errors).length > 0) {
        await this.window(true);
        throw new Error(`a gap of ${gapMs} ms, errors ${JSON.stringify(errors)}`);
      }
      if (ms < CALM_MS || acked === 0) throw new Error(`${acked} acknowledged writes in ${ms} ms`);
    });
  }

  async stopWriters(): Promise<Window> {
    return await this.#post<Window>("/writers/stop", {});
  }

  /**
   * Keeps idle, reading and subscribed connections open, and reconnects them if they close (scripts/writer/holders.ts).
   * @param each the number of connections of each kind
   */
  async startHolders(where: Where, each: number): Promise<void> {
    await this.#post("/holders/start", { ...where, each });
  }

  async holders(): Promise<Held[]> {
    return await this.#post<Held[]>("/holders", {});
  }

  async verify(where: Where): Promise<Verdict> {
    return await this.#post<Verdict>("/writers/verify", where, 60_000);
  }

  async #post<T>(path: string, body: unknown, timeoutMs = 15_000): Promise<T> {
    await this.untilStarted();
    return await this.#send<T>(path, body, timeoutMs);
  }

  async #send<T>(path: string, body: unknown, timeoutMs: number): Promise<T> {
    const proxy = `/api/v1/namespaces/${this.namespace}/pods/${this.#name}:${PORT}/proxy${path}`;
    const answer = await this.#k8s.kube.request<T | Failure>({
      method: "POST",
      path: proxy,
      body,
      timeoutMs,
    });
    if (typeof answer === "object" && answer !== null && "failed" in answer) throw new ClientFailed(answer.kind, answer.failed);
    return answer as T;
  }
}

function manifest(name: string, image: string, node: string | undefined): object {
  return {
    metadata: { name, labels: { app: name } },
    spec: {
      ...(node === undefined ? {} : { nodeName: node }),
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
      enableServiceLinks: false,
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: "RuntimeDefault" } },
      containers: [
        {
          name: "client",
          image,
          imagePullPolicy: "IfNotPresent",
          command: ["/usr/local/bin/node", "/client/main.cjs", String(PORT)],
          ports: [{ containerPort: PORT }],
          resources: { requests: { cpu: "50m", memory: "64Mi" } },
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] }, readOnlyRootFilesystem: true },
          volumeMounts: [{ name: "client", mountPath: "/client", readOnly: true }],
        },
      ],
      volumes: [{ name: "client", configMap: { name } }],
    },
  };
}
