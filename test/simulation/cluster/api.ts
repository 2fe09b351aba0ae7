/**
 * A model of the Kubernetes API server: objects with resourceVersions, conditional writes, watches, and failures.
 * Objects are never changed in place.
 */

import { isDeepStrictEqual } from "node:util";
import fastJsonPatch, { type Operation } from "fast-json-patch";
import { errorFromAnswer, type KubeError } from "../../../kube/error.ts";
import type { Host, World } from "../world/world.ts";
import { ANSWERS, type Rule, WRITES } from "./admission.ts";

export type Json = { [key: string]: unknown };

export interface Meta {
  name: string;
  namespace?: string;
  uid: string;
  resourceVersion: string;
  generation?: number;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  creationTimestamp?: string;
  deletionTimestamp?: string;
  deletionGracePeriodSeconds?: number;
  ownerReferences?: Json[];
}

export interface Thing {
  readonly metadata: Meta;
  readonly spec?: Json;
  readonly status?: Json;
  readonly [key: string]: unknown;
}

export interface Watcher {
  readonly plural: string;
  readonly matches: (thing: Thing) => boolean;
  readonly onEvent: (type: "ADDED" | "MODIFIED" | "DELETED", thing: Thing) => void;
  readonly broken: () => void;
}

export interface Call {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly body: unknown;
  readonly contentType: string;
}

const failure = (status: number, reason: string, message: string): KubeError =>
  errorFromAnswer("request", status, JSON.stringify({ reason, message }), undefined);

/** Splits a path such as `/api/v1/namespaces/ns/pods/name/status`. */
function parts(path: string): { plural: string; namespace: string; name: string | undefined; sub: string | undefined } {
  const words = path.split("/").filter((word) => word !== "");
  const rest = words.slice(words[0] === "api" ? 2 : 3);
  if (rest[0] === "namespaces" && rest.length > 2)
    return { namespace: rest[1] ?? "", plural: rest[2] ?? "", name: rest[3], sub: rest[4] };
  return { namespace: "", plural: rest[0] ?? "", name: rest[1], sub: rest[2] };
}

export class ApiServer {
  readonly world: World;
  readonly host: Host;
  /** "refuses" means that the API server is down. "hangs" means that it accepts requests but does not answer. */
  state: "well" | "refuses" | "hangs" = "well";
  /** the mean additional time until a request arrives, in ms */
  slowMs = 0;
  /** delay of the handlers' watches, in ms */
  staleMs = 0;
  /** the rule that refuses some writes of the handlers; undefined: there is none */
  rule: Rule | undefined;
  /** when the rule has refused a write of each object for the first and the last time */
  readonly refusals = new Map<string, { readonly first: number; readonly last: number }>();
  /** Answers whether the disruption budgets allow the eviction of this pod. If so, deletes the pod, unless it is a dry run. */
  evict: (pod: string, isDryRun: boolean) => boolean = () => false;
  /** the stored objects, indexed by resource (such as "pods") and then by NAMESPACE/NAME */
  readonly #things = new Map<string, Map<string, Thing>>();
  readonly #watchers = new Set<Watcher>();
  readonly #removed: { plural: string; thing: Thing }[] = [];
  #version = 1000;
  #hung: (() => void)[] = [];

  constructor(world: World, host: Host) {
    this.world = world;
    this.host = host;
  }

  // The simulated controllers and kubelets use the following methods, which have no delay and no failures.

  get<T extends Thing = Thing>(plural: string, namespace: string, name: string): T | undefined {
    return this.#things.get(plural)?.get(`${namespace}/${name}`) as T | undefined;
  }

  list(plural: string): Thing[] {
    return [...(this.#things.get(plural)?.values() ?? [])];
  }

  put(
    plural: string,
    thing: Omit<Thing, "metadata"> & { metadata: Omit<Meta, "uid" | "resourceVersion"> & { uid?: string } },
  ): Thing {
    const { namespace = "", name } = thing.metadata;
    const known = this.get(plural, namespace, name);
    this.#version += 1;
    const stored: Thing = {
      ...thing,
      metadata: {
        creationTimestamp: thing.metadata.creationTimestamp ?? this.wallTime(),
        ...thing.metadata,
        uid: thing.metadata.uid ?? known?.metadata.uid ?? this.world.random.hex(12),
        resourceVersion: String(this.#version),
      },
    };
    this.#things.set(plural, (this.#things.get(plural) ?? new Map<string, Thing>()).set(`${namespace}/${name}`, stored));
    this.#notify(plural, known, stored);
    return stored;
  }

  remove(plural: string, namespace: string, name: string): void {
    const known = this.get(plural, namespace, name);
    if (known === undefined) return;
    this.#things.get(plural)?.delete(`${namespace}/${name}`);
    this.#version += 1;
    const last: Thing = { ...known, metadata: { ...known.metadata, resourceVersion: String(this.#version) } };
    this.#removed.push({ plural, thing: last });
    this.#notify(plural, known, undefined, last);
  }

  /** Changes `spec.replicas` of a workload. Like every change of the spec, that begins a new generation. */
  scale(plural: string, workload: Thing, replicas: number): Thing {
    const { metadata, spec } = workload;
    if (spec?.replicas === replicas) return workload;
    const generation = (metadata.generation ?? 0) + 1;
    return this.put(plural, { ...workload, metadata: { ...metadata, generation }, spec: { ...spec, replicas } });
  }

  removedSince(plural: string, version: number): Thing[] {
    return this.#removed.flatMap((one) =>
      one.plural === plural && Number(one.thing.metadata.resourceVersion) > version ? [one.thing] : [],
    );
  }

  wallTime(): string {
    return new Date(Date.UTC(2026, 0, 1) + this.world.now).toISOString();
  }

  watch(watcher: Watcher): () => void {
    this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }

  /** Notifies the watches. If an object stops matching the selector of a watch, that watch reports a deletion. */
  #notify(plural: string, before: Thing | undefined, now: Thing | undefined, last = now): void {
    if (last === undefined) return;
    for (const watcher of this.#watchers) {
      if (watcher.plural !== plural) continue;
      const [was, is] = [before, now].map((thing) => thing !== undefined && watcher.matches(thing));
      if (was || is) watcher.onEvent(is ? (was ? "MODIFIED" : "ADDED") : "DELETED", last);
    }
  }

  /** Ends all watches, as happens when the API server goes down. */
  breakWatches(): void {
    for (const watcher of [...this.#watchers]) watcher.broken();
  }

  become(state: ApiServer["state"]): void {
    const before = this.state;
    this.state = state;
    if (state === "refuses") this.breakWatches();
    if (before !== "hangs" || state === "hangs") return;
    // The hang is over. Some of the waiting requests are still carried out, even if their clients have timed out.
    for (const run of this.#hung.splice(0)) if (this.world.random.chance(0.5)) run();
  }

  hang(run: () => void): void {
    this.#hung.push(run);
  }

  // Clients such as the handlers send their requests to `handle`, which throws the API server's errors.

  handle(call: Call): unknown {
    const { plural, namespace, name, sub } = parts(call.path);
    if (call.method === "GET")
      return name === undefined ? this.#listing(plural, namespace, call.query) : this.#one(plural, namespace, name);
    this.#admit(call);
    if (call.query.has("dryRun") && call.method === "PATCH") return this.#one(plural, namespace, name ?? "");
    if (sub === "eviction") return this.#evict(this.#one(plural, namespace, name ?? ""), call.body as Json);
    if (sub === "scale") return this.#patchScale(plural, this.#one(plural, namespace, name ?? ""), call.body as Json);
    if (call.method === "POST") return this.#create(plural, namespace, call.body as Thing);
    if (name === undefined) throw failure(405, "MethodNotAllowed", call.path);
    if (plural === "pods" && sub !== "status") throw failure(403, "Forbidden", `cannot ${call.method} resource "pods"`);
    if (call.method === "PUT") return this.#replace(plural, namespace, name, call.body as Thing);
    if (call.method === "PATCH" && Array.isArray(call.body))
      return this.#jsonPatch(plural, namespace, name, call.body as Operation[]);
    if (call.method === "PATCH") return this.#patch(plural, namespace, name, call.body as Json);
    throw failure(405, "MethodNotAllowed", call.method);
  }

  #admit({ method, path, body }: Call): void {
    if (this.rule === undefined) return;
    const { plural, namespace, name = (body as Thing).metadata.name, sub } = parts(path);
    const stored = this.get(plural, namespace, name);
    const changesSelector = !isDeepStrictEqual(stored?.spec?.selector, (merge(stored, body) as Thing).spec?.selector);
    if (!WRITES[this.rule.write]({ method, plural, sub, hasSpec: "spec" in (body as Json), changesSelector })) return;
    const { now } = this.world;
    // The dry run of an eviction only asks, and its answer shows in the advice about a crowded node.
    const isQuestion = (body as { deleteOptions?: Json }).deleteOptions?.dryRun !== undefined;
    const object = `${plural} ${name}`;
    if (!isQuestion) this.refusals.set(object, { first: this.refusals.get(object)?.first ?? now, last: now });
    const { status, reason, message } = ANSWERS[this.rule.answer];
    throw errorFromAnswer(`${method} ${path}`, status, JSON.stringify({ reason, message }), undefined);
  }

  #evict(pod: Thing, eviction: Json): unknown {
    const { preconditions, dryRun } = (eviction.deleteOptions ?? {}) as { preconditions?: Json; dryRun?: string[] };
    this.#check(pod, preconditions);
    if (!this.evict(pod.metadata.name, dryRun !== undefined))
      throw failure(429, "TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.");
    return { kind: "Status", status: "Success" };
  }

  #patchScale(plural: string, workload: Thing, patch: Json): unknown {
    this.#check(workload, patch.metadata as Json | undefined);
    const { metadata, spec } = this.scale(plural, workload, Number((patch.spec as Json).replicas));
    return { kind: "Scale", metadata, spec: { replicas: spec?.replicas } };
  }

  #one(plural: string, namespace: string, name: string): Thing {
    const found = this.get(plural, namespace, name);
    if (found === undefined) throw failure(404, "NotFound", `${plural} "${name}" not found`);
    return found;
  }

  #listing(plural: string, namespace: string, query: URLSearchParams): unknown {
    const matches = selector(query);
    // Return shallow copies, because kube/watch.ts deletes the fields that it does not need from each object.
    const items = this.list(plural)
      .filter((one) => (namespace === "" || one.metadata.namespace === namespace) && matches(one))
      .map((one) => ({ ...one, metadata: { ...one.metadata } }));
    return { metadata: { resourceVersion: String(this.#version) }, items };
  }

  #create(plural: string, namespace: string, body: Thing): Thing {
    const { name } = body.metadata;
    if (this.get(plural, namespace, name) !== undefined)
      throw failure(409, "AlreadyExists", `${plural} "${name}" already exists`);
    const { stringData, ...rest } = body as Thing & { stringData?: Record<string, string> };
    const data =
      stringData === undefined
        ? {}
        : {
            data: Object.fromEntries(
              Object.entries(stringData).map(([key, value]) => [key, Buffer.from(value).toString("base64")]),
            ),
          };
    return this.put(plural, { ...rest, ...data, metadata: { ...body.metadata, ...(namespace === "" ? {} : { namespace }) } });
  }

  #check(known: Thing, given: Json | undefined): void {
    const { resourceVersion, uid } = known.metadata;
    const { resourceVersion: wantedVersion, uid: wantedUid } = given ?? {};
    if (wantedUid !== undefined && wantedUid !== uid)
      throw failure(409, "Conflict", "the UID in the precondition does not match");
    if (wantedVersion !== undefined && wantedVersion !== resourceVersion)
      throw failure(
        409,
        "Conflict",
        "the object has been modified; please apply your changes to the latest version and try again",
      );
  }

  #replace(plural: string, namespace: string, name: string, body: Thing): Thing {
    const known = this.#one(plural, namespace, name);
    this.#check(known, body.metadata as unknown as Json);
    return this.put(plural, { ...body, metadata: { ...known.metadata, ...body.metadata, uid: known.metadata.uid } });
  }

  /**
   * Applies a JSON Patch (RFC 6902). As in the real API server, a test for null succeeds on a missing field, and a
   * failed test returns 422.
   */
  #jsonPatch(plural: string, namespace: string, name: string, operations: readonly Operation[]): Thing {
    const known = this.#one(plural, namespace, name);
    const absent = ({ op, path, ...rest }: Operation): boolean =>
      op === "test" && (rest as { value?: unknown }).value === null && fastJsonPatch.getValueByPointer(known, path) === undefined;
    let patched: Thing;
    try {
      const wanted = operations.filter((one) => !absent(one));
      patched = fastJsonPatch.applyPatch(structuredClone(known), wanted, true).newDocument;
    } catch (error) {
      throw failure(422, "Invalid", error instanceof Error ? error.message : String(error));
    }
    this.#check(known, patched.metadata as unknown as Json);
    return this.put(plural, patched);
  }

  /** Applies a JSON Merge Patch (RFC 7386). The conditions of a status are merged by type, as in a strategic merge. */
  #patch(plural: string, namespace: string, name: string, body: Json): Thing {
    const known = this.#one(plural, namespace, name);
    this.#check(known, body.metadata as Json | undefined);
    let patch = body;
    const given = (body.status as Json | undefined)?.conditions as Json[] | undefined;
    if (given !== undefined) {
      const before = (known.status?.conditions as Json[] | undefined) ?? [];
      const conditions = [...before.filter((one) => !given.some(({ type }) => type === one.type)), ...given];
      patch = { ...body, status: { ...(body.status as Json), conditions } };
    }
    const merged = merge(known as unknown as Json, patch) as unknown as Thing;
    return this.put(plural, { ...merged, metadata: { ...merged.metadata, uid: known.metadata.uid } });
  }
}

export function merge(target: unknown, patch: unknown): unknown {
  if (typeof patch !== "object" || patch === null || Array.isArray(patch)) return patch;
  const result: Json = typeof target === "object" && target !== null && !Array.isArray(target) ? { ...(target as Json) } : {};
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else if (value !== undefined) result[key] = merge(result[key], value);
  }
  return result;
}

/** Returns a filter for the labelSelector and the fieldSelector of a query. */
export function selector(query: URLSearchParams): (thing: Thing) => boolean {
  // The commas within the parentheses of a set separate no requirements.
  const requirements = (name: string): string[] => (query.get(name) ?? "").split(/,(?![^(]*\))/).filter((one) => one !== "");
  const filters = [
    ...requirements("labelSelector").map((one) => filterOf(one, ({ metadata }, key) => metadata.labels?.[key])),
    ...requirements("fieldSelector").map((one) => filterOf(one, fieldAt)),
  ];
  return (thing) => filters.every((matches) => matches(thing));
}

const fieldAt = (thing: Thing, path: string): unknown =>
  path.split(".").reduce<unknown>((object, key) => (object as Json | undefined)?.[key], thing);

/** Supports `key`, `!key`, `key=value`, `key!=value`, `key in (a,b)` and `key notin (a,b)`. */
function filterOf(requirement: string, read: (thing: Thing, key: string) => unknown): (thing: Thing) => boolean {
  const [, not, key = "", operator, list = ""] = /^(!?)([^!= ]+)(?:(!=|=| in | notin )\(?([^)]*)\)?)?$/.exec(requirement) ?? [];
  if (key === "") throw new Error(`not simulated: the selector ${requirement}`);
  if (operator === undefined) return (thing) => (read(thing, key) === undefined) === (not === "!");
  const values: readonly unknown[] = list.split(",");
  const isWanted = operator === "=" || operator === " in ";
  return (thing) => values.includes(read(thing, key)) === isWanted;
}
