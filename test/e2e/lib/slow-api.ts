/**
 * Makes the API server slow for redis-ha, in two ways: an admission webhook never answers, or API Priority and Fairness
 * refuses requests with 429 because no seat (concurrency slot) is free.
 */
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { ClientPod } from "../../../scripts/driver/client-pod.ts";
import { type K8s, SYSTEM, signal } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { metricSum } from "./installation.ts";

/** The service account of the handlers. */
const ACCOUNT = "redis-ha";
const AS = `--as=system:serviceaccount:${SYSTEM}:${ACCOUNT}`;
/** The webhook that never answers (the "dead" webhook) delays Events whose names have this prefix. */
const HELD = "held-";
const PROBE_MS = 10_000;
const HOLD_AGAIN_MS = 1500;
/** A request that has run for this long is taken to wait for the dead webhook, in ms. */
const STUCK_MS = 700;
/**
 * The longest delay that one call to the dead webhook can cause, in s. The webhook never completes the TLS handshake,
 * and the API server's handshake timeout applies even if `timeoutSeconds` is longer.
 */
const SILENT_S = 10;

type Kind = "ValidatingWebhookConfiguration" | "MutatingWebhookConfiguration";

async function apply(k8s: K8s, object: object): Promise<void> {
  await k8s.kubectl(["apply", "-f", "-"], { input: JSON.stringify(object) });
}

/** The address of a server that never answers: its process is stopped, but the kernel still accepts connections. */
async function deadServer(k8s: K8s, namespace: string): Promise<string> {
  const name = "dead";
  await ClientPod.start(k8s, namespace, name);
  await signal(k8s, namespace, name, "client", "SIGSTOP");
  const { status } = await k8s.kube.get<Pod>(PATH.pods(namespace, name));
  return `https://${status?.podIP}:8099/`;
}

/** Slows down the API server with a webhook that never answers. */
export interface DeadWebhook {
  /**
   * Delays every change of a Service in the namespace by `seconds` (at most 10). Returns a function that ends the
   * delay.
   */
  slowServices(seconds: number): Promise<() => Promise<void>>;
  /**
   * Makes the API server refuse all requests of the handlers with 429. The refusals last about `withinS` seconds,
   * rounded up to a multiple of SILENT_S. Returns a function that ends them earlier.
   */
  noSeats(withinS: number): Promise<() => Promise<void>>;
}

/** Starts a pod that never answers, to serve as the webhook. The pod is deleted with its namespace. */
export async function deadWebhook(k8s: K8s, namespace: string): Promise<DeadWebhook> {
  const url = await deadServer(k8s, namespace);
  const configure = async (kind: Kind, name: string, limits: readonly number[], what: object): Promise<void> =>
    await apply(k8s, {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind,
      metadata: { name },
      webhooks: limits.map((timeoutSeconds, index) => ({
        name: `w${index}.${name}.example.com`,
        clientConfig: { url },
        failurePolicy: "Ignore",
        timeoutSeconds,
        sideEffects: "None",
        admissionReviewVersions: ["v1"],
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
        ...what,
      })),
    });
  const rulesFor = (resource: string): object[] => [
    { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE", "UPDATE"], resources: [resource] },
  ];
  const removed = (kind: string, name: string) => async (): Promise<void> =>
    void (await k8s.kubectl(["delete", kind, name, "--ignore-not-found"]));

  return {
    slowServices: async (seconds) => {
      const name = `${namespace}-slow`;
      await configure("ValidatingWebhookConfiguration", name, [seconds], { rules: rulesFor("services") });
      const end = removed("validatingwebhookconfiguration", name);
      // The API server caches webhook configurations. Retry a dry run until the new webhook takes effect.
      await waitUntil("changes of Services to be slow", PROBE_MS, async () => {
        const begun = performance.now();
        await k8s.kubectl(["-n", namespace, "create", "service", "clusterip", "probe", "--tcp=80", "--dry-run=server"]);
        if (performance.now() - begun < seconds * 1000) throw new Error("not yet");
      });
      return end;
    },

    noSeats: async (withinS) => {
      const name = `${namespace}-seats`;
      // Register several webhooks for a longer delay. The API server calls mutating webhooks one after the other.
      const limits = Array.from({ length: Math.ceil(withinS / SILENT_S) }, () => SILENT_S);
      const held = { name: "held", expression: `object.metadata.name.startsWith("${HELD}")` };
      await configure("MutatingWebhookConfiguration", name, limits, { rules: rulesFor("events"), matchConditions: [held] });
      const version = { apiVersion: "flowcontrol.apiserver.k8s.io/v1", metadata: { name } };
      await apply(k8s, {
        ...version,
        kind: "PriorityLevelConfiguration",
        spec: {
          type: "Limited",
          limited: {
            nominalConcurrencyShares: 0,
            lendablePercent: 0,
            borrowingLimitPercent: 0,
            limitResponse: { type: "Reject" },
          },
        },
      });
      const every = { verbs: ["*"], apiGroups: ["*"], resources: ["*"], namespaces: ["*"], clusterScope: true };
      await apply(k8s, {
        ...version,
        kind: "FlowSchema",
        spec: {
          priorityLevelConfiguration: { name },
          // This FlowSchema takes precedence over all others, except the schema for administrators.
          matchingPrecedence: 2,
          rules: [
            {
              subjects: [{ kind: "ServiceAccount", serviceAccount: { namespace: SYSTEM, name: ACCOUNT } }],
              resourceRules: [every],
              nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }],
            },
          ],
        },
      });
      const ends = [
        removed("flowschema", name),
        removed("prioritylevelconfiguration", name),
        removed("mutatingwebhookconfiguration", name),
      ];
      const end = async (): Promise<void> => {
        for (const one of ends) await one();
      };
      // A priority level without seats still serves one request at a time. Keep the level busy with a request that
      // waits for the dead webhook. A 429 does not prove that, because two requests of the handlers can also collide.
      let holders = 0;
      let heldAt = 0;
      try {
        await waitUntil("a slow request to hold the only seat", PROBE_MS, async () => {
          if (performance.now() - heldAt > HOLD_AGAIN_MS) {
            void hold(k8s, namespace, `${HELD}${holders}`);
            holders += 1;
            heldAt = performance.now();
          }
          if (!(await isSeatHeld(k8s, name))) throw new Error(`not yet, with ${holders} slow requests`);
        });
      } catch (error) {
        await end();
        throw error;
      }
      return end;
    },
  };
}

/** How many patches of redis-ha were answered by 429. */
export async function refusedPatches(k8s: K8s): Promise<number> {
  return await metricSum(k8s, 'redis_ha_kube_request_seconds_count{method="PATCH",code="429"}');
}

/** Whether the API server lists a request for an Event as running in this priority level, for at least STUCK_MS. */
async function isSeatHeld(k8s: K8s, level: string): Promise<boolean> {
  const askedAt = Date.now();
  const { stdout } = await k8s.kubectl([
    "get",
    "--raw",
    "/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1",
  ]);
  const [columns = [], ...rows] = stdout.split("\n").map((line) => line.split(/, */));
  const cell = (row: string[], column: string): string => row[columns.indexOf(column)] ?? "";
  return rows
    .filter((row) => cell(row, "PriorityLevelName") === level && cell(row, "Resource") === "events")
    .some((row) => askedAt - Date.parse(cell(row, "StartTime")) >= STUCK_MS);
}

/** Sends one slow request with the handlers' account. Its result does not matter. */
async function hold(k8s: K8s, namespace: string, name: string): Promise<void> {
  const event = {
    apiVersion: "v1",
    kind: "Event",
    metadata: { namespace, name },
    involvedObject: { kind: "Service", namespace, name: "cache-master" },
    reason: "Held",
    type: "Normal",
  };
  await k8s
    .kubectl([AS, "create", "--validate=false", "-f", "-"], {
      input: JSON.stringify(event),
      allowFailure: true,
      timeoutMs: 60_000,
    })
    .catch(() => undefined);
}
