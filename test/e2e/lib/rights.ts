/** Compares the requests of a service account of redis-ha (from the audit log) with the rights that its roles grant. */
import { createReadStream, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { parseAllDocuments } from "yaml";
import { HANDLERS_ACCOUNT } from "../../../model/names.ts";
import { auditLogPaths } from "../../../scripts/cluster/cluster.ts";
import { PROJECT } from "../../../scripts/driver/k8s.ts";

export interface Asked {
  /** maps each used right ("verb group/resource") to the number of allowed requests */
  readonly used: ReadonlyMap<string, number>;
  /** maps each missing right ("verb group/resource") to an example of a denied request */
  readonly denied: Map<string, string>;
}

/** A right, and the rule that grants it: `file: apiGroups resources verbs`. */
export interface Right {
  readonly right: string;
  readonly rule: string;
}

interface Filter {
  readonly name?: string;
  readonly pods?: readonly string[];
  readonly isExpected?: (right: string, pod: string) => boolean;
}

interface AuditEvent {
  readonly stage?: string;
  readonly requestReceivedTimestamp?: string;
  readonly verb?: string;
  readonly requestURI?: string;
  readonly user?: { readonly username?: string; readonly extra?: Readonly<Record<string, readonly string[]>> };
  readonly objectRef?: {
    readonly resource?: string;
    readonly subresource?: string;
    readonly apiGroup?: string;
    readonly namespace?: string;
    readonly name?: string;
  };
  readonly annotations?: Readonly<Record<string, string>>;
  readonly responseStatus?: { readonly code?: number };
}

/** Requests with this status are skipped. The API server throttles a request before it checks the rights. */
const TOO_MANY_REQUESTS = 429;

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

/** The audit log key for the name of the pod whose token made the request (KEP-4193). */
const POD_NAME = "authentication.kubernetes.io/pod-name";

/**
 * Reads the requests of a service account in `namespace` from the audit logs of the given test clusters.
 * @param name the account; default: the handlers' account
 * @param pods only the requests of these pods; default: all pods with the account
 * @param isExpected returns true for an expected denial, which is then left out of `denied`
 */
export async function askedBy(
  namespace: string,
  clusters: readonly string[],
  { name = HANDLERS_ACCOUNT, pods, isExpected }: Filter = {},
): Promise<Asked> {
  const account = `system:serviceaccount:${namespace}:${name}`;
  const used = new Map<string, number>();
  const denied = new Map<string, string>();
  for await (const line of linesOf(clusters.flatMap((cluster) => auditLogPaths({ name: cluster })))) {
    if (!line.includes(account)) continue;
    const event = eventOf(line);
    if (event?.user?.username !== account || event.objectRef?.resource === undefined) continue;
    const [pod = ""] = event.user.extra?.[POD_NAME] ?? [];
    if (pods?.includes(pod) === false) continue;
    if (event.responseStatus?.code === TOO_MANY_REQUESTS) continue;
    const { resource, subresource, apiGroup = "" } = event.objectRef;
    const right = `${event.verb} ${apiGroup}/${subresource === undefined ? resource : `${resource}/${subresource}`}`;
    // The log has two entries for a watch, for its start and its end. Count them once.
    if (event.verb === "watch" && event.stage === "ResponseComplete" && used.has(right)) continue;
    if (event.annotations?.["authorization.k8s.io/decision"] === "allow") used.set(right, (used.get(right) ?? 0) + 1);
    else if (isExpected?.(right, pod) !== true)
      denied.set(right, `${event.requestURI}: ${event.annotations?.["authorization.k8s.io/reason"] ?? "no role allows it"}`);
  }
  return { used, denied };
}

/** The namespaces in which any service account of `namespace` has changed an object since a time. */
export async function namespacesWrittenBy(namespace: string, cluster: string, since: Date): Promise<string[]> {
  const accounts = `system:serviceaccount:${namespace}:`;
  const written = new Set<string>();
  for await (const line of linesOf(auditLogPaths({ name: cluster }))) {
    if (!line.includes(accounts) || /"verb":"(get|list|watch)"/.test(line)) continue;
    const { user, objectRef, responseStatus, requestReceivedTimestamp = 0 } = eventOf(line) ?? {};
    const isAccepted = (responseStatus?.code ?? 0) < 300;
    const counts = user?.username?.startsWith(accounts) && isAccepted && new Date(requestReceivedTimestamp) >= since;
    if (counts && objectRef?.namespace !== undefined) written.add(objectRef.namespace);
  }
  return [...written];
}

async function* linesOf(files: readonly string[]): AsyncGenerator<string> {
  for (const file of files) yield* createInterface({ input: createReadStream(file) });
}

/** Returns undefined for an incomplete line: the API server may still be writing the last line. */
function eventOf(line: string): AuditEvent | undefined {
  try {
    return JSON.parse(line) as AuditEvent;
  } catch {
    return undefined;
  }
}

/** All rights that these files of manifests/ grant. */
export function grantedBy(...files: readonly string[]): Right[] {
  return files.flatMap((file) => {
    const documents = parseAllDocuments(readFileSync(join(PROJECT, "manifests", file), "utf8"));
    return documents
      .flatMap((document) => (document.toJS() as { rules?: Rule[] }).rules ?? [])
      .flatMap((one) => {
        const rule = `${file}: apiGroups ${JSON.stringify(one.apiGroups)} resources ${JSON.stringify(one.resources)} verbs ${JSON.stringify(one.verbs)}`;
        return one.apiGroups.flatMap((group) =>
          one.resources.flatMap((resource) => one.verbs.map((verb) => ({ right: `${verb} ${group}/${resource}`, rule }))),
        );
      });
  });
}

/** One line for each unused right, with the rule that grants it. */
export function unusedOf(granted: readonly Right[], { used }: Asked): string[] {
  return granted.filter(({ right }) => !used.has(right)).map(({ right, rule }) => `${right} was never used; it is in ${rule}`);
}

/** The accounts of the default installation, with the files of their roles. */
export const ACCOUNTS = [
  // The test ignores denied requests for the rights in `unbound`: a namespace can lack their RoleBinding for a while.
  // It also ignores them for the rights in `former`, except from handlers pods. Version 0.1 had these rights, and
  // webhook-rollout.test.ts runs pods that still try to use them.
  {
    name: "redis-ha",
    roles: [
      "base/cluster-role.yaml",
      "base/group-rights.yaml",
      "base/secret-rights.yaml",
      "base/claim-rights.yaml",
      "base/role.yaml",
    ],
    unbound: ["base/group-rights.yaml", "base/secret-rights.yaml", "base/claim-rights.yaml"],
    former: ["base/webhook-rights.yaml", "base/scale-rights.yaml"],
  },
  {
    name: "redis-ha-webhook",
    roles: ["base/webhook-rights.yaml", "base/scale-rights.yaml"],
    unbound: ["base/scale-rights.yaml"],
    former: [],
  },
];
