/**
 * Creates pods at a steady rate as dry runs, so that only admission happens. Checks that each pod comes back injected.
 * To leave CPU time for the API server, the generator reuses its connections and one request body. It also turns off
 * field validation, and parses no answer.
 */
import { Agent, request } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { PATH } from "../../../kube/paths.ts";
import { LABEL } from "../../../model/names.ts";
import { accessOf, type K8s } from "../../../scripts/driver/k8s.ts";

export interface AdmissionResult {
  readonly sent: number;
  readonly failures: readonly string[];
  readonly seconds: number;
  /** the median latency of a request to the API server */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** the share of one core that this generator used */
  readonly ownCpu: number;
  /** how many requests were skipped, because too many were in flight or this process had stalled */
  readonly leftOut: number;
}

export interface AdmissionLoad {
  stop(): Promise<AdmissionResult>;
}

/** The maximum number of requests in flight. */
const MAX_IN_FLIGHT = 60;
const ANSWER_MS = 15_000;
/**
 * A request that is overdue by more than this many ms is skipped. Otherwise a stall of this process would cause a burst
 * of requests, which would distort the result.
 */
const CATCH_UP_MS = 200;
/** The requested response format. Protobuf keeps strings as plain text, so a label can be found without parsing. */
const PROTOBUF = "application/vnd.kubernetes.protobuf";

export const plainPod = (name: string, annotations: Readonly<Record<string, string>> = {}): object => ({
  metadata: { name, annotations },
  spec: {
    terminationGracePeriodSeconds: 1,
    automountServiceAccountToken: false,
    containers: [{ name: "redis", image: "docker.io/library/redis:7", imagePullPolicy: "IfNotPresent" }],
  },
});

export async function startAdmissions(k8s: K8s, namespace: string, perSecond: number): Promise<AdmissionLoad> {
  const post = await poster(k8s, namespace);
  const failures: string[] = [];
  const latencies: number[] = [];
  const waiting = new Set<Promise<void>>();
  const startedAt = performance.now();
  const cpuBefore = process.cpuUsage();
  let sent = 0;
  let leftOut = 0;
  let stopping = false;

  async function send(): Promise<void> {
    sent += 1;
    const began = performance.now();
    const problem = await post();
    if (problem !== undefined) failures.push(`${Math.round(began - startedAt)} ms: ${problem}`);
    latencies.push(performance.now() - began);
  }

  async function run(): Promise<void> {
    const everyMs = 1000 / perSecond;
    let due = performance.now();
    while (!stopping) {
      const now = performance.now();
      for (; now - due > CATCH_UP_MS; due += everyMs) leftOut += 1;
      for (; due <= now && waiting.size < MAX_IN_FLIGHT; due += everyMs) {
        const one = send();
        waiting.add(one);
        void one.finally(() => waiting.delete(one));
      }
      await sleep(4);
    }
  }
  const running = run();

  return {
    stop: async () => {
      stopping = true;
      await running;
      await Promise.all(waiting);
      const sorted = latencies.toSorted((a, b) => a - b);
      const at = (share: number): number => Math.round(sorted[Math.floor(sorted.length * share)] ?? 0);
      const seconds = (performance.now() - startedAt) / 1000;
      const { user, system } = process.cpuUsage(cpuBefore);
      const ownCpu = (user + system) / 1e6 / seconds;
      return { sent, failures, seconds, p50Ms: at(0.5), p99Ms: at(0.99), ownCpu, leftOut };
    },
  };
}

/**
 * Returns a function that sends one admission request. It resolves to undefined if the pod came back injected, else to
 * the problem.
 */
async function poster(k8s: K8s, namespace: string): Promise<() => Promise<string | undefined>> {
  const access = accessOf(k8s.where);
  const { tls, headers } = await access.load();
  const url = new URL(`${access.server}${PATH.pods(namespace)}?dryRun=All&fieldValidation=Ignore`);
  const pod = { ...plainPod("load", { "redis-ha.io/cluster": "load" }), apiVersion: "v1", kind: "Pod" };
  const body = Buffer.from(JSON.stringify(pod));
  const agent = new Agent({ keepAlive: true, maxFreeSockets: MAX_IN_FLIGHT });
  const options = {
    ...tls,
    agent,
    method: "POST",
    timeout: ANSWER_MS,
    headers: { ...headers, accept: PROTOBUF, "content-type": "application/json", "content-length": body.length },
  };
  const wanted = Buffer.from(LABEL.instance);
  return () =>
    new Promise((resolve) => {
      const outgoing = request(url, options, (incoming) => {
        const parts: Buffer[] = [];
        incoming.on("data", (part: Buffer) => parts.push(part));
        incoming.on("error", (error) => resolve(error.message));
        incoming.on("end", () => {
          const answer = Buffer.concat(parts);
          const good = incoming.statusCode === 201 && answer.includes(wanted);
          resolve(good ? undefined : `${incoming.statusCode} ${answer.toString().slice(0, 300)}`);
        });
      });
      outgoing.on("timeout", () => outgoing.destroy(new Error(`no answer in ${ANSWER_MS} ms`)));
      outgoing.on("error", (error) => resolve(error.message));
      outgoing.end(body);
    });
}
