/** Starts the real webhook server with TLS on localhost. Tests can read its metrics and log lines. */
import { pino } from "pino";
import { Registry } from "prom-client";
import type { PemPair } from "../../../certs/authority.ts";
import { injectConfig } from "../../../webhook/config.ts";
import { createWebhook, type Webhook, type WebhookOptions } from "../../../webhook/http/server.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { registerWebhookMetrics } from "../../../webhook/metrics.ts";
import { type Authority, createAuthority } from "./certificate.ts";
import { type Client, connect } from "./client.ts";
import { NOW } from "./support.ts";

export interface Served {
  readonly webhook: Webhook;
  readonly authority: Authority;
  /** the server's initial certificate, with the common name "first" */
  readonly pair: PemPair;
  /** a client that trusts the certificate */
  readonly client: Client;
  readonly lines: readonly JsonObject[];
  /** the first line of /metrics that begins with this text */
  metric(beginning: string): Promise<string | undefined>;
  /** from now on, every admission throws an error, as after a bug */
  breakIt(): void;
  close(): Promise<void>;
}

let made: Promise<{ authority: Authority; pair: PemPair }> | undefined;

async function certificates(): Promise<{ authority: Authority; pair: PemPair }> {
  const authority = await createAuthority();
  return { authority, pair: await authority.issue("first") };
}

/** The CA and the first certificate that all servers of a test file use. */
export function servedCertificates(): ReturnType<typeof certificates> {
  made ??= certificates();
  return made;
}

/** Starts the server. The caller must close it. */
export async function startServed(
  more: Pick<WebhookOptions, "clientCa" | "clientNames" | "maxDelayMs" | "bodyMs" | "now"> = {},
): Promise<Served> {
  const { authority, pair } = await servedCertificates();
  const registry = new Registry();
  const lines: JsonObject[] = [];
  let broken = false;
  const webhook = createWebhook({
    tls: () => pair,
    config: injectConfig("0.1.0"),
    logger: pino({ level: "debug" }, { write: (line: string) => lines.push(JSON.parse(line)) }),
    metrics: registerWebhookMetrics(registry),
    now: () => {
      if (broken) throw new Error("a bug of ours");
      return NOW;
    },
    ...more,
  });
  await webhook.app.listen({ port: 0, host: "localhost" });
  const client = connect(webhook, authority.ca);
  return {
    webhook,
    authority,
    pair,
    client,
    lines,
    metric: async (beginning) => (await registry.metrics()).split("\n").find((line) => line.startsWith(beginning)),
    breakIt: () => {
      broken = true;
    },
    close: async () => {
      client.close();
      await webhook.app.close();
    },
  };
}
