/**
 * Sends admission requests at a steady rate and records all failures. Like an API server, this client keeps its
 * connections alive, and opens new connections when the caBundle changes.
 */
import { Agent, request } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import type { TLSSocket } from "node:tls";

export interface LoadOptions {
  readonly perSecond: number;
  /** returns the ports of the webhook replicas that currently receive requests */
  readonly ports: () => readonly number[];
  /** returns the CA certificates that this client currently trusts, in PEM */
  readonly ca: () => string;
  readonly servername: string;
  readonly body: string;
  /** Every so many requests, one gets its own connection. A kept connection never shows a new certificate. */
  readonly connectsEvery?: number;
}

export interface LoadResult {
  readonly sent: number;
  readonly failures: readonly string[];
  /** fingerprints of the servers' certificates */
  readonly certificates: ReadonlySet<string>;
  readonly latenciesMs: readonly number[];
}

export interface Load {
  /** fingerprints of the servers' certificates so far */
  readonly certificates: ReadonlySet<string>;
  /** waits for the requests in flight */
  stop(): Promise<LoadResult>;
}

const MAX_IN_FLIGHT = 50;

export function startLoad(options: LoadOptions): Load {
  const agents = new Map<string, Agent>();
  const failures: string[] = [];
  const certificates = new Set<string>();
  const latenciesMs: number[] = [];
  const flying = new Set<Promise<void>>();
  const startedAt = performance.now();
  let sent = 0;
  let stopping = false;

  const agentOf = (ca: string): Agent => {
    const agent = agents.get(ca) ?? new Agent({ keepAlive: true, ca, maxFreeSockets: 20 });
    agents.set(ca, agent);
    return agent;
  };

  function send(): Promise<void> {
    const ports = options.ports();
    const port = ports[sent % Math.max(ports.length, 1)] ?? 0;
    const began = performance.now();
    const fail = (why: string): void => {
      failures.push(`${Math.round(began - startedAt)} ms, port ${port}: ${why}`);
    };
    return new Promise((resolve) => {
      const { servername, body, connectsEvery } = options;
      const isOwnConnection = connectsEvery !== undefined && sent % connectsEvery === 0;
      const agent = isOwnConnection ? new Agent({ ca: options.ca() }) : agentOf(options.ca());
      const target = { agent, host: "127.0.0.1", port, servername, path: "/mutate/pods", method: "POST" };
      const outgoing = request(
        { ...target, timeout: 5000, headers: { "content-type": "application/json", "content-length": Buffer.byteLength(body) } },
        (incoming) => {
          const { fingerprint256 } = (incoming.socket as TLSSocket).getPeerCertificate();
          if (fingerprint256) certificates.add(fingerprint256);
          let text = "";
          incoming.setEncoding("utf8").on("data", (chunk) => {
            text += chunk;
          });
          incoming.on("error", (error) => {
            fail(String(error));
            resolve();
          });
          incoming.on("end", () => {
            latenciesMs.push(performance.now() - began);
            if (incoming.statusCode !== 200 || !text.includes('"allowed":true'))
              fail(`${incoming.statusCode} ${text.slice(0, 200)}`);
            resolve();
          });
        },
      );
      outgoing.on("timeout", () => outgoing.destroy(new Error("no answer in 5 s")));
      outgoing.on("error", (error) => {
        // A reset of a keep-alive connection counts as a failure too. The API server's Go client does not retry a POST
        // once it has begun to send it.
        if (outgoing.reusedSocket && /ECONNRESET|EPIPE|socket hang up/.test(String(error)))
          fail(`on a kept connection: ${error}`);
        else fail(String(error));
        resolve();
      });
      outgoing.end(body);
    });
  }

  async function run(): Promise<void> {
    const everyMs = 1000 / options.perSecond;
    let due = performance.now();
    while (!stopping) {
      const now = performance.now();
      // If this process has stalled, skip the missed requests. Sending them in a burst would distort the measurement.
      if (now - due > 100) due = now;
      for (; due <= now && flying.size < MAX_IN_FLIGHT; due += everyMs) {
        const one = send();
        sent += 1;
        flying.add(one);
        void one.finally(() => flying.delete(one));
      }
      await sleep(4);
    }
  }
  const running = run();

  return {
    certificates,
    stop: async () => {
      stopping = true;
      await running;
      await Promise.all(flying);
      for (const agent of agents.values()) agent.destroy();
      return { sent, failures, certificates, latenciesMs };
    },
  };
}
