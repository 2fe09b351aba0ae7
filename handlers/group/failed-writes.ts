/**
 * Sees each write of a group to the API server, and remembers those that go on failing. So no action and no owned object needs
 * a report of its own (docs/design/switchover.md).
 */
import type { Kube, KubeRequest } from "../../kube/client.ts";
import { isConflict, isNotFound, isThrottled, KubeError } from "../../kube/error.ts";
import { steadyNow } from "../../model/clock.ts";
import { MARK } from "../../model/names.ts";
import type { FailedWrite, WritePurpose } from "../../model/status/failed-writes.ts";
import { FAILED_WRITES } from "../../model/timing.ts";
import { isFailedBinding } from "../act/objects/own-bindings.ts";
import { answerOf, isPassing, isVerdict, refusesDryRuns } from "../decide/rules/api-answer.ts";

type Write = Pick<KubeRequest, "method" | "path" | "body" | "query">;

interface Failing {
  readonly write: FailedWrite;
  readonly lastAt: number;
  /** a policy, a quota or RBAC has said no, so the next try would get the same answer */
  readonly isVerdict: boolean;
}

interface Body {
  readonly metadata?: { readonly name?: string; readonly annotations?: object };
  readonly spec?: { readonly selector?: object };
}

/** A tenant chooses the number of its pods and Services. */
const MAX_FAILING = 64;
const OBJECT_PATH = /\/namespaces\/[^/]+\/(?<resource>[^/]+)(?:\/(?<name>[^/]+))?(?:\/(?<subresource>[^/]+))?$/;

const PURPOSE_OF_RESOURCE: Readonly<Record<string, WritePurpose>> = {
  secrets: "secret",
  poddisruptionbudgets: "budget",
  networkpolicies: "network-policy",
  deployments: "workload",
};

export class FailedWrites {
  readonly #leading: () => boolean;
  readonly #failing = new Map<string, Failing>();

  /** @param leading the Lease proves that the API server works. Without it, every write of every group fails */
  constructor(leading: () => boolean) {
    this.#leading = leading;
  }

  /** Returns the writes that have failed for long enough to be reported. */
  lasting(): FailedWrite[] {
    if (!this.#leading()) return [];
    const now = steadyNow();
    const lasting: FailedWrite[] = [];
    for (const [key, { write, lastAt, isVerdict }] of this.#failing) {
      // A rehearsal is always repeated, but with many groups only after minutes.
      const isRepeated = write.isRehearsal || now - lastAt < FAILED_WRITES.forgetAfterMs;
      const failedUntil = isVerdict ? now : lastAt;
      if (!isRepeated) this.#failing.delete(key);
      else if (failedUntil - write.since >= FAILED_WRITES.reportAfterMs) lasting.push(write);
    }
    return lasting;
  }

  /** Forgets the failures of the writes that the group no longer needs. */
  forget(isNeedless: (write: FailedWrite) => boolean): void {
    for (const [key, { write }] of this.#failing) if (isNeedless(write)) this.#failing.delete(key);
  }

  /** Returns a client that works like `kube`, and notes the outcome of each write. */
  watching(kube: Kube): Kube {
    const patch = <T>(path: string, body: unknown, query: KubeRequest["query"], answer: Promise<T>): Promise<T> =>
      this.#note({ method: "PATCH", path, body, ...(query && { query }) }, answer);
    return {
      ...kube,
      get: (path, options) => this.#noteBinding(path, kube.get(path, options)),
      request: (request) => (request.method === "GET" ? kube.request(request) : this.#note(request, kube.request(request))),
      create: (path, body, options) => this.#note({ method: "POST", path, body, ...options }, kube.create(path, body, options)),
      jsonPatch: (path, body, options) => patch(path, body, options?.query, kube.jsonPatch(path, body, options)),
      mergePatch: (path, body, options) => patch(path, body, options?.query, kube.mergePatch(path, body, options)),
    };
  }

  /** Returns `answer` itself, so that a failover does not wait for the bookkeeping. */
  #note<T>(request: Write, answer: Promise<T>): Promise<T> {
    const { purpose, name, isRehearsal } = describe(request);
    const isDryRun = request.query?.dryRun !== undefined;
    // Any other dry run is a question, and its caller expects a refusal.
    if (isDryRun && !isRehearsal) return answer;
    const key = `${purpose} ${name} ${isRehearsal}`;
    const onError = (error: unknown): void => {
      const isHeldByBudget = purpose === "eviction" && isThrottled(error);
      const isOnlyDryRun = error instanceof KubeError && refusesDryRuns(error);
      if (isConflict(error) || isNotFound(error) || isHeldByBudget || isOnlyDryRun) this.#failing.delete(key);
      else if (error instanceof KubeError && error.reason !== "Stopped") this.#failed(key, { purpose, name, isRehearsal }, error);
    };
    answer.then(() => this.#failing.delete(key), onError);
    return answer;
  }

  /** The first read of a Secret in a namespace also writes: it creates the RoleBinding that allows it. */
  #noteBinding<T>(path: string, answer: Promise<T>): Promise<T> {
    const { resource, name = "" } = OBJECT_PATH.exec(path)?.groups ?? {};
    if (resource !== "secrets") return answer;
    const key = `binding ${name}`;
    const onError = (error: unknown): void => {
      if (isFailedBinding(error)) this.#failed(key, { purpose: "binding", name, isRehearsal: false }, error);
      else this.#failing.delete(key);
    };
    answer.then(() => this.#failing.delete(key), onError);
    return answer;
  }

  #failed(key: string, what: Omit<FailedWrite, "answer" | "since">, error: KubeError): void {
    if (!this.#leading()) return;
    const before = this.#failing.get(key)?.write;
    if (before === undefined && this.#failing.size >= MAX_FAILING && what.purpose !== "route") return;
    const lastAt = steadyNow();
    const answer = answerOf(error);
    // Each new text gives a new Event, and many answers contain a port, a time or a count.
    const isSame = before !== undefined && withoutNumbers(before.answer) === withoutNumbers(answer);
    const write = isSame ? before : { ...what, answer, isPassing: isPassing(error), since: before?.since ?? lastAt };
    this.#failing.set(key, { write, lastAt, isVerdict: isVerdict(error) });
  }
}

const withoutNumbers = (text: string): string => text.replace(/[\da-f-]*\d[\da-f-]*/g, "");

function describe({ method, path, body, query }: Write): Pick<FailedWrite, "purpose" | "name" | "isRehearsal"> {
  const { resource = "", name, subresource } = OBJECT_PATH.exec(path)?.groups ?? {};
  const content = (body ?? {}) as Body;
  let purpose = PURPOSE_OF_RESOURCE[resource] ?? "other";
  if (resource === "pods") purpose = subresource === "eviction" ? "eviction" : "pod";
  if (resource === "services") purpose = method === "POST" ? "service" : purposeOfServicePatch(content);
  if (resource === "services" && subresource === "status") purpose = "condition";
  return {
    purpose,
    name: name ?? content.metadata?.name ?? "",
    isRehearsal: purpose === "route" && query?.dryRun !== undefined,
  };
}

function purposeOfServicePatch({ metadata, spec }: Body): WritePurpose {
  if (spec === undefined) return "record";
  const annotations = metadata?.annotations ?? {};
  if (spec.selector !== undefined && MARK.master in annotations) return "route";
  return MARK.exposed in annotations ? "exposure" : "service";
}
