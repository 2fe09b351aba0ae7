/** Counts the objects of several watches against one memory limit, by group (docs/design/security.md). */

import { type Holding, MemoryRoom } from "../../model/limits/memory-room.ts";
import { BYTES, sizeOf } from "../../model/limits/size.ts";
import { type KubeObject, keyOf } from "../types.ts";

/**
 * A group is refused if one of its objects does not fit into the budget. At most this many refused groups are
 * remembered for each namespace. Beyond that, the entry ALL marks every group of the namespace as refused.
 */
const MAX_REFUSED = 1000;
const ALL = "*";

/** The part of the budget that one watch uses. */
export interface MemoryAccount {
  /**
   * Charges an object to the budget, replacing the charge for its former version. Returns false if the object does not
   * fit. Its group then counts as incomplete.
   */
  admit(object: KubeObject): boolean;
  release(key: string): void;
  /**
   * The watch calls this before a list request. After it has stored the response, it calls the returned function with
   * all objects that it keeps. That function frees the memory of deleted objects. It returns true if the watch should
   * send another list request, because a refused object may fit now.
   */
  beginList(): (kept: ReadonlyMap<string, unknown>) => boolean;
}

/** What an object costs, in bytes. */
export interface Cost {
  readonly bytes: number;
  /** the group to charge; default: "", which stands for all objects of the namespace that have no group */
  readonly group?: string;
  /** the bytes to reserve for the group, even if its objects need fewer; default 0 */
  readonly least?: number;
}

export interface MemoryOptions {
  readonly bytes: number;
  /** Returns the cost of an object. By default, an object costs its size and belongs to no group. */
  readonly costOf?: (object: KubeObject, size: number) => Cost;
  /**
   * Whether the handlers manage the group. A managed group keeps its reserved memory, and may use more than is
   * reserved. Default: false.
   */
  readonly isRunning?: (namespace: string, group: string) => boolean;
  /** called for each object that does not fit into the budget */
  readonly onRefused?: (namespace: string, group: string) => void;
  /** called when a new list request has stored objects that did not fit before */
  readonly onRoom?: () => void;
}

interface Held extends Holding {
  readonly group: string;
  least: number;
}

export class MemoryBudget {
  readonly room: MemoryRoom;
  readonly #options: MemoryOptions;
  /** by `namespace/group` */
  readonly #held = new Map<string, Held>();
  /**
   * The refused groups of each watch: namespace → group → request number. Each watch numbers its list requests, and a
   * refusal stores the current number. A later list request clears the refusal, unless the group is refused again.
   */
  readonly #refusals: Map<string, Map<string, number>>[] = [];

  constructor(options: MemoryOptions) {
    this.#options = options;
    this.room = new MemoryRoom(options.bytes);
  }

  /** Whether the watches certainly have all objects of the group. */
  isComplete(namespace: string, group = ""): boolean {
    return !this.#refusals.some((refused) => [group, ALL].some((name) => refused.get(namespace)?.has(name)));
  }

  /** The namespaces in which an object did not fit into the budget. */
  incomplete(): Set<string> {
    return new Set(this.#refusals.flatMap((refused) => [...refused.keys()]));
  }

  /** Frees the reserved memory of a group that the handlers no longer manage. */
  stopped(namespace: string, group: string): void {
    const held = this.#held.get(`${namespace}/${group}`);
    if (held !== undefined) this.#add(held, 0, 0);
  }

  /** Opens the account of a watch. */
  account(): MemoryAccount {
    const counted = new Map<string, { readonly held: Held; readonly bytes: number }>();
    const refused = new Map<string, Map<string, number>>();
    this.#refusals.push(refused);
    let lists = 0;
    const release = (key: string): void => {
      const former = counted.get(key);
      if (former !== undefined) this.#add(former.held, -former.bytes);
      counted.delete(key);
    };
    const refuse = ({ namespace, group }: Held): void => {
      const groups = refused.get(namespace) ?? new Map<string, number>();
      refused.set(namespace, groups.set(groups.has(group) || groups.size < MAX_REFUSED ? group : ALL, lists));
      this.#options.onRefused?.(namespace, group);
    };
    const admit = (object: KubeObject): boolean => {
      const [namespace, key] = [object.metadata?.namespace ?? "", keyOf(object)];
      const size = sizeOf(object) + BYTES.object + BYTES.key + sizeOf(key);
      const { bytes, group = "", least } = this.#options.costOf?.(object, size) ?? { bytes: size };
      const held = this.#held.get(`${namespace}/${group}`) ?? { namespace, group, used: 0, reserved: 0, least: 0 };
      const former = counted.get(key);
      if (!this.#add(held, bytes - (former?.held === held ? former.bytes : 0), least)) {
        // If the object has moved to another group, its old version stays in the former group. Refuse both groups.
        for (const one of new Set([held, former?.held ?? held])) refuse(one);
        return false;
      }
      if (former?.held !== held) release(key);
      counted.set(key, { held, bytes });
      return true;
    };
    const beginList: MemoryAccount["beginList"] = () => {
      const list = ++lists;
      return (kept) => {
        const gone = [...counted].filter(([key]) => !kept.has(key));
        for (const [key] of gone) release(key);
        if (forgetBefore(refused, list)) this.#options.onRoom?.();
        return gone.some(([, { held }]) => refused.has(held.namespace));
      };
    };
    return { admit, release, beginList };
  }

  #add(held: Held, bytes: number, least = held.least): boolean {
    const { namespace, group } = held;
    const used = held.used + bytes;
    if (!this.room.resize(held, used, this.#options.isRunning?.(namespace, group), used === 0 ? 0 : least)) return false;
    held.least = least;
    if (used + held.reserved === 0) this.#held.delete(`${namespace}/${group}`);
    else this.#held.set(`${namespace}/${group}`, held);
    return true;
  }
}

/** Forgets the refusals that happened before the list request with this number. Returns whether there were any. */
function forgetBefore(refused: Map<string, Map<string, number>>, list: number): boolean {
  let found = false;
  for (const [namespace, groups] of refused) {
    for (const [group, last] of groups) if (last < list) found = groups.delete(group);
    if (groups.size === 0) refused.delete(namespace);
  }
  return found;
}
