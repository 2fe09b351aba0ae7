/**
 * Implements the product's interface `Kube` for one simulated process: every request goes through the simulated network
 * to the simulated API server.
 */

import { ARGO_API } from "../../../handlers/observe/lookups/argo-applications.ts";
import type { Kube, KubeRequest, Query, RequestOptions } from "../../../kube/client.ts";
import { KubeError } from "../../../kube/error.ts";
import type { LineStream } from "../../../kube/stream.ts";
import type { KubeList } from "../../../kube/types.ts";
import { readOnce } from "../../../model/derived.ts";
import type { Network } from "../world/network.ts";
import type { Proc } from "../world/world.ts";
import { type ApiServer, type Call, selector, type Thing } from "./api.ts";

/** Each way of a dry run takes this long. A random latency would change the course of each recorded plan. */
const REHEARSAL_MS = 1;

const noAnswer = (reason: string, message: string): KubeError => new KubeError({ status: 0, reason, message });

export function simulatedKube(api: ApiServer, network: Network, proc: Proc): Kube {
  const { world } = api;
  const requestMs = (): number =>
    network.latency(proc.host, api.host) + 0.5 + world.random.next() * 2 + api.slowMs * (0.5 + world.random.next());
  const answerMs = (): number => network.latency(api.host, proc.host);
  const isCutOff = (): boolean => network.blocked(proc.host, api.host) || network.blocked(api.host, proc.host);

  function request<T>(wanted: KubeRequest): Promise<T> {
    // There is no Argo CD. The answer draws no random latency, which would change the course of each recorded plan.
    if (wanted.path === ARGO_API) return Promise.reject(new KubeError({ status: 404, reason: "NotFound", message: ARGO_API }));
    const isRehearsal = wanted.query?.dryRun !== undefined && wanted.method === "PATCH";
    return new Promise((resolve, reject) => {
      let over = false;
      const finish = (run: () => void): void => {
        if (over) return;
        over = true;
        timeLimit.cancel();
        run();
      };
      const timeLimit = proc.after(wanted.timeoutMs ?? 5000, () =>
        finish(() => reject(noAnswer("Timeout", `${wanted.method} ${wanted.path}: no answer in time`))),
      );
      const call: Call = {
        method: wanted.method,
        path: wanted.path,
        query: asParameters(wanted.query),
        body: wanted.body === undefined ? undefined : JSON.parse(JSON.stringify(wanted.body)),
        contentType: wanted.contentType ?? "application/json",
      };
      const serve = (): void => {
        let run: () => void;
        try {
          const answer = api.handle(call);
          run = () => resolve(answer as T);
        } catch (error) {
          if (!(error instanceof KubeError)) throw error;
          run = () => reject(error);
        }
        if (!isCutOff()) world.schedule(isRehearsal ? REHEARSAL_MS : answerMs(), () => finish(run), proc);
      };
      if (isCutOff()) return;
      world.schedule(isRehearsal ? REHEARSAL_MS + api.slowMs : requestMs(), () => {
        if (isCutOff()) return;
        if (api.state === "refuses") {
          const refused = noAnswer("ConnectionFailed", `${wanted.method} ${wanted.path}: connect ECONNREFUSED`);
          world.schedule(answerMs(), () => finish(() => reject(refused)), proc);
        } else if (api.state === "hangs") api.hang(serve);
        else serve();
      });
    });
  }

  /** Runs a watch. The watch reports all changes after the resourceVersion of the preceding list request. */
  function stream({ path, onLine, signal, silentMs, onOpen }: LineStream): Promise<void> {
    return new Promise((resolve, reject) => {
      const [plain = "", query = ""] = path.split("?");
      const parameters = new URLSearchParams(query);
      const plural = plain.split("/").at(-1) ?? "";
      const since = Number(parameters.get("resourceVersion") ?? "0");
      let over = false;
      let arrival = 0;
      let stop: () => void = () => undefined;
      const finish = (error?: KubeError): void => {
        if (over) return;
        over = true;
        stop();
        silence.cancel();
        signal.removeEventListener("abort", abort);
        if (error === undefined) resolve();
        else reject(error);
      };
      const abort = (): void => finish(noAnswer("Stopped", "stopped"));
      const silent = (): void => finish(noAnswer("Timeout", `no data for ${silentMs} ms`));
      let silence = proc.after(silentMs, silent);
      signal.addEventListener("abort", abort);
      const onEvent = (type: string, thing: Thing): void => {
        if (isCutOff()) {
          // This event cannot be delivered. Close the watch when the network is back, so that the client lists again.
          // Real TCP would retransmit the event instead. The client reaches the same state in both cases.
          stop();
          const wait = (): void => {
            if (isCutOff()) proc.after(300, wait);
            else finish(noAnswer("ConnectionFailed", "the stream was closed"));
          };
          wait();
          return;
        }
        const at = Math.max(world.now + answerMs() + 1 + world.random.next() * 3 + api.staleMs, arrival);
        arrival = at;
        world.schedule(
          at - world.now,
          () => {
            if (over) return;
            silence.cancel();
            silence = proc.after(silentMs, silent);
            try {
              onLine(`{"type":"${type}","object":${jsonOf(thing)}}`, true);
            } catch (error) {
              finish(error instanceof KubeError ? error : noAnswer("error", String(error)));
            }
          },
          proc,
        );
      };
      const open = (): void => {
        const matches = selector(parameters);
        const broken = (): void => {
          world.schedule(answerMs(), () => finish(noAnswer("ConnectionFailed", "the stream was closed")), proc);
        };
        stop = api.watch({ plural, matches, onEvent, broken });
        proc.onKill(stop);
        onOpen?.();
        // Send the changes that happened after the list request. Keep their order, because a new object may have the
        // name of a deleted object.
        const version = ({ metadata }: Thing): number => Number(metadata.resourceVersion);
        const missed = [
          ...api.list(plural).flatMap((thing) => (version(thing) > since ? [["ADDED", thing] as const] : [])),
          ...api.removedSince(plural, since).map((thing) => ["DELETED", thing] as const),
        ].sort(([, one], [, other]) => version(one) - version(other));
        for (const [type, thing] of missed) onEvent(matches(thing) ? type : "DELETED", thing);
      };
      if (isCutOff() || api.state === "hangs") {
        proc.after(5000, () => finish(noAnswer("Timeout", "no answer in time")));
        return;
      }
      if (api.state === "refuses") {
        proc.after(1, () => finish(noAnswer("ConnectionFailed", "connect ECONNREFUSED")));
        return;
      }
      world.schedule(requestMs(), () => (over || !proc.alive ? undefined : open()));
    });
  }

  const get = <T>(path: string, rest?: RequestOptions): Promise<T> => request({ method: "GET", path, ...rest });
  return {
    request,
    get,
    list: <T>(path: string, rest?: RequestOptions) => get<KubeList<T>>(path, rest),
    create: (path, body, rest) => request({ method: "POST", path, body, ...rest }),
    replace: (path, body, rest) => request({ method: "PUT", path, body, ...rest }),
    jsonPatch: (path, body, rest) =>
      request({ method: "PATCH", path, body, contentType: "application/json-patch+json", ...rest }),
    mergePatch: (path, body, rest) =>
      request({ method: "PATCH", path, body, contentType: "application/merge-patch+json", ...rest }),
    remove: () => Promise.reject(new Error("not simulated: delete")),
    stream,
    open: () => Promise.reject(new Error("not simulated: a raw answer")),
    warm: () => Promise.resolve(),
    keepWarm: () => undefined,
    close: () => undefined,
  };
}

/** Caches the JSON text of an object, because several watches send the same version. */
const jsonOf = readOnce((thing: Thing) => JSON.stringify(thing));

function asParameters(query: Query = {}): URLSearchParams {
  const parameters = new URLSearchParams();
  for (const [key, value] of Object.entries(query)) if (value !== undefined) parameters.set(key, String(value));
  return parameters;
}
