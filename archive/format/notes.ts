/** Empty objects whose names say something about a history. They belong to no chain (docs/archive-format.md). Pure. */

import type { GroupId } from "../../model/facts.ts";
import { type Entry, parseKey, prefixOf } from "./names.ts";

const GROUP = /^v1\/([\w.-]+)\/0{13}_group_([-a-z0-9]+)_([\w.-]+)$/;
const LOST = /^(v1\/[\w.-]+\/\d{13}_)lost_(.*)$/;
const PREFIX = /v1\/[\w.-]+\/\d{13}_/;

export const groupNote = (history: string, { namespace, cluster }: GroupId): string =>
  `${prefixOf(history, 0)}_group_${namespace}_${cluster}`;

/** The note with which a user gives up this damaged object. */
export const damageNote = (key: string): string => key.replace(PREFIX, "$&lost_");
/** The note with which a user gives up the missing object that this message names. */
export const missingNote = (message: string): string => `${PREFIX.exec(message)?.[0]}lost_`;

export class Notes {
  readonly groups = new Map<string, GroupId>();
  /** the damaged objects that were given up. Their names still tell which time is lost */
  readonly givenUp: Entry[] = [];
  /** the keys of the objects that were given up, and their prefixes */
  readonly #lost = new Set<string>();

  constructor(keys: readonly string[]) {
    for (const key of keys) {
      const [, history, namespace = "", cluster = ""] = GROUP.exec(key) ?? [];
      if (history !== undefined) this.groups.set(history, { namespace, cluster });
      const [, prefix, rest] = LOST.exec(key) ?? [];
      if (prefix === undefined) continue;
      const lostKey = `${prefix}${rest}`;
      this.#lost.add(prefix).add(lostKey);
      const entry = parseKey(lostKey, 0);
      if (entry !== undefined) this.givenUp.push(entry);
    }
  }

  isLost(key: string): boolean {
    return this.#lost.has(key);
  }

  /** Whether a user has given up the missing object that this message names. */
  accepts(message: string): boolean {
    return this.#lost.has(PREFIX.exec(message)?.[0] ?? "");
  }
}
