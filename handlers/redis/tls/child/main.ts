/**
 * The TLS process: the only part of the handlers that passes a tenant's certificates, keys and TLS records to OpenSSL
 * (docs/design/security.md). It listens on no port. It reads requests from stdin, and ends when stdin is closed.
 */
import type { ConnectionOptions } from "node:tls";
import { memoryOfPem } from "../../../../certs/checks/costs.ts";
import { collectParsed } from "../../../../certs/checks/garbage.ts";
import { inspectGroupCertificate } from "../../../../certs/group-certificate.ts";
import { CpuBudget } from "../../../limits/cpu-budget.ts";
import { type Connect, type Identity, type Inspect, type Request, readMessages } from "../messages.ts";
import { followCallbacks, report, runStep } from "./steps.ts";
import { Connection } from "./tls-connection.ts";
import { tlsOptions } from "./tls-options.ts";

/** The interval at which the unused CPU budgets of namespaces are deleted, in ms. */
const FORGET_MS = 60_000;

/** The TLS options of each `Identity` (a group's certificates), by ID. The certificates are parsed on first use. */
const identities = new Map<number, () => ConnectionOptions>();
const connections = new Map<number, Connection>();
const budgets = new Map<string, CpuBudget>();

/** Serves requests from the parent process (the handlers) until it closes stdin. */
export function serveTls(): void {
  followCallbacks();
  readMessages(process.stdin, carryOut);
  process.stdin.once("close", () => process.exit());
  setInterval(() => {
    for (const [namespace, cpu] of budgets) if (cpu.isUnused()) budgets.delete(namespace);
  }, FORGET_MS);
}

function carryOut(request: Request): void {
  if (request.kind === "ping") report({ kind: "pong" });
  else if (request.kind === "load") identities.set(request.id, parseOnce(request));
  else if (request.kind === "unload") identities.delete(request.id);
  else if (request.kind === "inspect") runStep(request.namespace, () => inspect(request));
  else if (request.kind === "connect") runStep(request.namespace, () => connect(request));
  else {
    const connection = connections.get(request.id);
    if (connection !== undefined) runStep(connection.request.namespace, () => connection.carryOut(request));
  }
}

function budgetOf(namespace: string): CpuBudget {
  const budget = budgets.get(namespace) ?? new CpuBudget(() => report({ kind: "over-budget", namespace }));
  budgets.set(namespace, budget);
  return budget;
}

function parseOnce({ material, names }: Identity): () => ConnectionOptions {
  let options: ConnectionOptions | undefined;
  return () => {
    if (options === undefined) collectParsed(memoryOfPem(material.authority.length + (material.certificate?.length ?? 0)));
    options ??= tlsOptions(material, names);
    return options;
  };
}

function inspect({ id, namespace, data, names, nowMs }: Inspect): void {
  const cpu = budgetOf(namespace);
  const work = () => {
    collectParsed(memoryOfPem(Object.values(data).reduce((sum, base64) => sum + (base64.length * 3) / 4, 0)));
    try {
      return inspectGroupCertificate(data, names, nowMs);
    } catch (error) {
      return { usable: undefined, authority: undefined, problems: [`cannot be read (${String(error)})`] };
    }
  };
  report({ kind: "inspected", id, result: cpu.waitMs() > 0 ? undefined : cpu.charge(work) });
}

function connect(request: Connect): void {
  const options = identities.get(request.identity);
  if (options === undefined) throw new Error("the identity of a connection was not loaded");
  const connection = new Connection(request, budgetOf(request.namespace), options, () => connections.delete(request.id));
  connections.set(request.id, connection);
  connection.open();
}
