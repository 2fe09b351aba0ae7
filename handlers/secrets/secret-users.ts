/**
 * Finds out which users come from the Secret of the annotation `users-from`. Each pod sets these by itself, at a time
 * that its kubelet chooses. So they must not be copied from the master, which may be the last to learn of a change.
 */
import { lacksRight, undefinedIfNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { readPart } from "../../kube/read-part.ts";
import type { Secret } from "../../kube/types.ts";
import { steadyNow } from "../../model/clock.ts";
import type { MemberFact } from "../../model/facts.ts";
import { ownRedis } from "../../model/members.ts";
import { USERS_FILE } from "../../model/names.ts";
import { copyOf } from "../../model/text/short.ts";
import { MAX_USERS, type SecretUsers, type UserRules } from "../../model/users/acl-users.ts";
import type { GroupOptions } from "../observe/source.ts";

/** The pause after a read, in ms. The first one limits what a server that changes its users all the time can cause. */
const PAUSE_MS = { done: 500, failed: 5000, forbidden: 60_000 } as const;
/** A roll-out that changes the annotation has two Secrets. */
const MAX_SECRETS = 2;

function namesIn({ data }: Secret): string[] {
  const file = Buffer.from(data?.[USERS_FILE] ?? "", "base64").toString("utf8");
  const lines = file.matchAll(/^[ \t]{0,64}user[ \t]{1,64}(\S{1,256})/gm);
  return [...lines].slice(0, MAX_USERS.count).map(([, name = ""]) => copyOf(name));
}

export class SecretUsersReader {
  readonly #options: Pick<GroupOptions, "kube" | "group">;
  readonly #wake: () => void;
  #known: SecretUsers = { names: new Set(), state: "outdated" };
  /** the users that the servers had when the last successful read began */
  #readFor = new WeakSet<UserRules>();
  #notBefore = Number.NEGATIVE_INFINITY;

  constructor(options: Pick<GroupOptions, "kube" | "group">, wake: () => void) {
    this.#options = options;
    this.#wake = wake;
  }

  /**
   * Returns undefined if no pod has the annotation. Reads the Secret in the background, and only when the users of a
   * server have changed: a user is in the Secret before a server can have it from there.
   */
  of(members: readonly MemberFact[]): SecretUsers | undefined {
    const secrets = [...new Set(members.flatMap(({ pod }) => pod.settings.usersFromSecret ?? []))];
    if (secrets.length === 0) return undefined;
    const lists = members.flatMap((member) => {
      const users = ownRedis(member)?.users;
      return typeof users === "object" ? [users.rules] : [];
    });
    if (this.#known.state === "current" && lists.every((list) => this.#readFor.has(list))) return this.#known;
    if (steadyNow() >= this.#notBefore)
      this.#read(secrets.slice(0, MAX_SECRETS), lists).catch((error: unknown) => this.#noteFailure(error));
    return this.#known.state === "forbidden" ? this.#known : { ...this.#known, state: "outdated" };
  }

  async #read(secrets: readonly string[], lists: readonly UserRules[]): Promise<void> {
    const { kube, group } = this.#options;
    this.#notBefore = Number.POSITIVE_INFINITY;
    const read = async (name: string): Promise<string[]> =>
      (await readPart(kube, PATH.secrets(group.namespace, name), namesIn).catch(undefinedIfNotFound)) ?? [];
    const listed = (await Promise.all(secrets.map(read))).flat();
    // A user that was removed from the Secret stays the Secret's until no server has it any more.
    const lingering = [...this.#known.names].filter((name) => lists.some((list) => list.has(name)));
    this.#known = { names: new Set([...listed, ...lingering]), state: "current" };
    this.#readFor = new WeakSet(lists);
    this.#notBefore = steadyNow() + PAUSE_MS.done;
    this.#wake();
  }

  #noteFailure(error: unknown): void {
    const isForbidden = lacksRight(error);
    this.#known = { ...this.#known, state: isForbidden ? "forbidden" : "outdated" };
    this.#notBefore = steadyNow() + (isForbidden ? PAUSE_MS.forbidden : PAUSE_MS.failed);
  }
}
