/** Limits the memory that the watched objects of one namespace take, in all watches together (ADR 0083). */
import { getHeapStatistics } from "node:v8";
import { type KubeObject, keyOf } from "./types.ts";

/**
 * Watched objects may take `ofHeap` of the heap. One namespace may take `ofRest` of what the others leave, so that
 * several large namespaces cannot fill the heap either. It may always take `bytes`, enough for about 20 groups.
 */
const ROOM = { ofHeap: 0.5, ofRest: 0.6, bytes: 1024 * 1024 } as const;

/** What V8 needs at most, in bytes. The names of fields are shared by all objects, but not the keys of MAPS. */
const BYTES = { object: 64, value: 32, key: 64 } as const;
const MAPS: ReadonlySet<string> = new Set(["labels", "annotations", "selector", "matchLabels"]);

/** Estimates the memory of a parsed JSON value, in bytes. */
export function sizeOf(value: unknown, isMap = false): number {
  if (typeof value === "string") return BYTES.value + value.length * (/[\u0100-\uffff]/.test(value) ? 2 : 1);
  if (typeof value !== "object" || value === null) return BYTES.value;
  let size: number = BYTES.object;
  if (Array.isArray(value)) for (const one of value) size += sizeOf(one);
  else for (const key in value) size += sizeOf(Reflect.get(value, key), MAPS.has(key)) + (isMap ? BYTES.key + key.length : 0);
  return size;
}

/** The part of the budget that one watch uses. */
export interface MemoryAccount {
  /** Counts an object instead of its former version. false: there is no room, and its namespace is incomplete now. */
  admit(object: KubeObject): boolean;
  release(key: string): void;
  /** Call it before a list. Call the result with the watch's objects when the list is applied. */
  beginList(): (kept: ReadonlyMap<string, unknown>) => void;
}

export interface MemoryOptions {
  /** called for each object that has no room */
  readonly onRefused: (namespace: string) => void;
  /** called when all objects of an incomplete namespace are known again */
  readonly onComplete: (namespace: string) => void;
  /** default: the limit of this process */
  readonly heapBytes?: number;
}

export class MemoryBudget {
  readonly #options: MemoryOptions;
  readonly #room: number;
  readonly #used = new Map<string, number>();
  #total = 0;
  /** for each account, by namespace: how many lists had begun at the last refusal */
  readonly #refusals: Map<string, number>[] = [];

  constructor(options: MemoryOptions) {
    this.#options = options;
    this.#room = ROOM.ofHeap * (options.heapBytes ?? getHeapStatistics().heap_size_limit);
  }

  /** Whether the watches have all objects of the namespace. If not, no decision may rely on them. */
  isComplete(namespace: string): boolean {
    return !this.#refusals.some((refused) => refused.has(namespace));
  }

  /** Opens the account of a watch. */
  account(): MemoryAccount {
    const sizes = new Map<string, number>();
    const refused = new Map<string, number>();
    this.#refusals.push(refused);
    let lists = 0;
    const release = (key: string): void => {
      this.#add(key.slice(0, key.indexOf("/")), -(sizes.get(key) ?? 0));
      sizes.delete(key);
    };
    return {
      release,
      admit: (object) => {
        const [namespace, key] = [object.metadata?.namespace ?? "", keyOf(object)];
        const size = sizeOf(object) + BYTES.key + sizeOf(key);
        if (this.#add(namespace, size - (sizes.get(key) ?? 0))) {
          sizes.set(key, size);
          return true;
        }
        refused.set(namespace, lists);
        this.#options.onRefused(namespace);
        return false;
      },
      beginList: () => {
        const list = ++lists;
        return (kept) => {
          for (const key of sizes.keys()) if (!kept.has(key)) release(key);
          for (const [namespace, last] of refused) {
            if (last >= list) continue;
            refused.delete(namespace);
            if (this.isComplete(namespace)) this.#options.onComplete(namespace);
          }
        };
      },
    };
  }

  /** Returns false, and changes nothing, if there is no room. */
  #add(namespace: string, bytes: number): boolean {
    const used = this.#used.get(namespace) ?? 0;
    if (bytes > 0 && used + bytes > Math.max(ROOM.bytes, ROOM.ofRest * (this.#room - this.#total + used))) return false;
    this.#total += bytes;
    if (used + bytes === 0) this.#used.delete(namespace);
    else this.#used.set(namespace, used + bytes);
    return true;
  }
}
