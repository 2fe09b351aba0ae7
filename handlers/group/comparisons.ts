/** Reads the two servers of an adoption or a release, and their pods, and has them compared (decide/adoption/compare-servers.ts). */

import { pagesOf } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import type { Comparison, ComparisonResult, ServerStart } from "../../model/adoption/comparison.ts";
import type { GroupFacts } from "../../model/facts.ts";
import { sizeOf } from "../../model/limits/size.ts";
import type { ComparedServer } from "../../model/plan.ts";
import { messageOf } from "../../model/text/error.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { compareServers, mayHaveUsersInFile } from "../decide/adoption/compare-servers.ts";
import { type CopyPair, copyPair } from "../decide/adoption/server-pair.ts";
import { isManagedUser } from "../decide/rules/managed-users.ts";
import { mayHaveEditedFiles } from "../observe/lookups/edited-files.ts";
import { attemptsAt } from "../observe/servers/carry-attempts.ts";
import type { GroupLinks } from "../observe/servers/group-links.ts";
import { readProfile } from "../observe/servers/server-profile.ts";
import type { GroupOptions } from "../observe/source.ts";
import { serverStart } from "../observe/watch/server-start.ts";

/** How long a round waits for the API server. A release cannot wait longer, because its old pod is being deleted. */
const PODS_MS = 2000;

interface Starts {
  /** the UIDs of the two pods */
  readonly pair: string;
  readonly old: ServerStart | undefined;
  readonly next: ServerStart | undefined;
  /** as in `ServerPair`; absent until a comparison needs it */
  mayHaveEditedFiles?: boolean;
}

export class Comparisons {
  readonly #options: Pick<GroupOptions, "kube" | "group">;
  readonly #links: GroupLinks;
  readonly #notifier: GroupNotifier;
  /** The containers of a pod never change, so the pods are read once. */
  #starts: Starts | undefined;

  constructor(options: Pick<GroupOptions, "kube" | "group">, links: GroupLinks, notifier: GroupNotifier) {
    this.#options = options;
    this.#links = links;
    this.#notifier = notifier;
  }

  /** Returns undefined unless a server of the group and a plain Redis copy from each other. Never rejects. */
  async read(facts: GroupFacts): Promise<Comparison | undefined> {
    const pair = copyPair(facts);
    if (pair === undefined) return undefined;
    return { from: pair.from.uid, to: pair.to.uid, result: await this.#compare(facts, pair) };
  }

  async #compare(facts: GroupFacts, pair: CopyPair): Promise<ComparisonResult | undefined> {
    const { from, to, isRelease } = pair;
    const [source, target] = [this.#links.anyLinkAt(from.address), this.#links.anyLinkAt(to.address)];
    // A loading server refuses some settings, which must not count as a refusal for good.
    if (source === undefined || target === undefined || to.redis.loading) return undefined;
    if (!isRelease && facts.secretUsers?.state === "outdated") return undefined;
    const starts = await this.#readStarts(pair, facts.settings.container);
    if (starts === undefined) return undefined;
    const tuning = facts.masterService?.tuning ?? [];
    const [old, next] = await Promise.all([readProfile(source, from.redis, tuning), readProfile(target, to.redis, tuning)]);
    if (old === undefined || next === undefined) return undefined;
    if (!isRelease && old.changed.users && mayHaveUsersInFile(old) && !(await this.#readEdits(starts))) return undefined;
    const attempts = attemptsAt(target, to.redis.runId);
    const result = compareServers({
      old: { ...old, start: starts.old },
      next: { ...next, start: starts.next },
      isRelease,
      mayHaveEditedFiles: starts.mayHaveEditedFiles === true,
      // A plain pod does not get the users of the annotation `users-from` by itself.
      isManagedUser: (name) => isManagedUser(isRelease ? { members: facts.members } : facts, name),
      attemptOf: (difference) => attempts.of(difference),
    });
    const outsider = isRelease ? target : source;
    return outsider.reserveFacts("redis", sizeOf([result.differences, [...(result.users ?? [])]])) ? result : undefined;
  }

  async #readStarts({ from, to, isRelease }: CopyPair, container: string | undefined): Promise<Starts | undefined> {
    const pair = `${from.uid} ${to.uid}`;
    if (this.#starts?.pair === pair) return this.#starts;
    try {
      const [old, next] = await Promise.all([this.#readStart(from, container), this.#readStart(to, container)]);
      this.#starts = { pair, old, next };
    } catch (error) {
      this.#notifier.logFailure(`the pods ${from.name} and ${to.name} could not be read`, { err: messageOf(error) });
      this.#starts = isRelease ? { pair, old: undefined, next: undefined } : undefined;
    }
    return this.#starts;
  }

  /** Returns false if the API server has not answered. */
  async #readEdits(starts: Starts): Promise<boolean> {
    const { kube, group } = this.#options;
    try {
      starts.mayHaveEditedFiles ??=
        starts.old === undefined || (await mayHaveEditedFiles(kube, group.namespace, starts.old, PODS_MS));
      return true;
    } catch (error) {
      this.#notifier.logFailure("the ConfigMaps and Secrets of the plain Redis could not be read", { err: messageOf(error) });
      return false;
    }
  }

  /** The watch keeps no arguments of a pod, and the handlers may list pods but not get one. */
  async #readStart({ name, uid }: ComparedServer, container: string | undefined): Promise<ServerStart | undefined> {
    const { kube, group } = this.#options;
    let start: ServerStart | undefined;
    const visit = (pod: Pod): void => {
      if (pod.metadata?.uid === uid) start = serverStart(pod, container);
    };
    const options = { query: { fieldSelector: `metadata.name=${name}` }, timeoutMs: PODS_MS };
    for await (const _ of pagesOf(kube, PATH.pods(group.namespace), 1, options, visit));
    return start;
  }
}
