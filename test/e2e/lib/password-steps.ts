/** Takes a group through the steps of docs/password.md while clients of both kinds write. */
import { expect } from "vitest";
import type { Pod } from "../../../kube/types.ts";
import { ANNOTATION, ENV, REDIS_PORT } from "../../../model/names.ts";
import { ClientPod, gapText, noticedIn, type Target } from "../../../scripts/driver/client-pod.ts";
import { type Expected, type Group, isReady } from "../../../scripts/driver/group.ts";
import { say, waitUntil } from "../../../scripts/driver/wait.ts";
import { STEP_MS } from "../../advice/printed.ts";

export type Stage = "none" | "optional" | "required";

/** The annotations that lead to each stage from the one before it. */
export const ANNOTATIONS_OF: Readonly<Record<Stage, Readonly<Record<string, string | null>>>> = {
  optional: { [ANNOTATION.auth]: "generated", [ANNOTATION.authOptional]: "true" },
  required: { [ANNOTATION.authOptional]: null },
  none: { [ANNOTATION.auth]: "none", [ANNOTATION.authOptional]: null },
};

export function stageOf({ spec }: Pod): Stage {
  const names = spec?.containers.flatMap(({ env = [] }) => env.map(({ name }) => name)) ?? [];
  if (names.includes(ENV.passwordOptional)) return "optional";
  return names.includes(ENV.password) ? "required" : "none";
}

const ERROR_CODE = /^[A-Z]+$/;
/** Each switchover closes the connections. A client with a command under way sees that as one of these. */
const CLOSED = ["ECONNRESET", "EPIPE"];

export class Clients {
  readonly #group: Group;
  readonly #anonymous: Target;
  readonly #pods = new Map<"old" | "new", ClientPod>();
  readonly #writing = new Set<"old" | "new">();
  readonly #options: { waitFor?: number };

  /** The group's own checks send no password until the new client starts. */
  constructor(group: Group, options: { waitFor?: number } = {}, service = "cache-master") {
    this.#anonymous = { host: service, port: REDIS_PORT };
    this.#group = group;
    this.#options = options;
    this.#pods.set("old", group.client);
    group.user = "default";
    group.own = { service: this.#anonymous.host, password: undefined };
  }

  /** The old client sends no password. The new one sends the user `default` with the password. */
  async start(kind: "old" | "new"): Promise<void> {
    const { k8s, namespace } = this.#group;
    if (kind === "new") this.#group.own = { service: this.#anonymous.host, password: await this.#group.password() };
    const pod = this.#pods.get(kind) ?? (await ClientPod.start(k8s, namespace, "new-client"));
    this.#pods.set(kind, pod);
    await pod.startWriters(kind === "old" ? this.#anonymous : await this.#group.throughService(), {
      writers: 2,
      pauseMs: 20,
      ...this.#options,
    });
    await this.#untilWritten(pod);
    this.#writing.add(kind);
  }

  /** Checks that the master has each write that this client was told is stored. */
  async stop(kind: "old" | "new"): Promise<void> {
    const pod = this.#pods.get(kind);
    this.#writing.delete(kind);
    await pod?.stopWriters();
    expect(await pod?.verify(await this.#group.throughService()), `the ${kind} client`).toMatchObject({ missing: 0 });
  }

  /** Waits for the end of a rollout, and returns the error replies that the clients have got since the last call. */
  async untilStage(stage: Stage, expected: Expected): Promise<string[]> {
    await waitUntil(`a whole group with the password ${stage}`, STEP_MS, async () => {
      const pods = await this.#group.pods({ terminating: true });
      expect(pods.filter((pod) => stageOf(pod) !== stage || !isReady(pod)).map(({ metadata }) => metadata?.name)).toEqual([]);
      await this.#group.whole(expected, { lists: false });
    });
    const errors: string[] = [];
    for (const [kind, pod] of this.#pods) {
      if (!this.#writing.has(kind)) continue;
      await this.#untilWritten(pod);
      const window = await pod.window(true);
      say(`to ${stage}, ${kind} client: ${gapText(window)}, ${window.acked} writes, errors ${JSON.stringify(window.errors)}`);
      errors.push(...noticedIn(window).filter((error) => ERROR_CODE.test(error) && !CLOSED.includes(error)));
    }
    return errors;
  }

  async #untilWritten(pod: ClientPod): Promise<void> {
    const { acked } = await pod.window();
    await waitUntil("the next write", 30_000, async () => {
      const window = await pod.window();
      expect(window.acked, JSON.stringify(window.errors)).toBeGreaterThan(acked);
    });
  }
}
