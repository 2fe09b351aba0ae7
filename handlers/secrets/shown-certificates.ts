/**
 * Checks which certificate each server of a group presents. The check opens new connections, because an open connection
 * keeps the old certificate. It changes nothing: the pods load a renewed certificate themselves (docker/boot/tls.sh).
 */

import type { GroupCertificate } from "../../certs/group-certificate.ts";
import { steadyNow } from "../../model/clock.ts";
import type { PodFact } from "../../model/facts.ts";
import { SENTINEL_PORT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { CERTIFICATES } from "../../model/timing.ts";
import { type Logger, logFault } from "../../report/log.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import type { TlsClient } from "../redis/tls/namespace-tls.ts";

/** How often to check, in ms: PENDING_MS while a server's certificate differs from the Secret's, otherwise CHECK_MS. */
const PENDING_MS = 10_000;
const CHECK_MS = 300_000;

interface Server {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

interface Known {
  readonly certificate: GroupCertificate;
  readonly client: TlsClient;
}

export class ShownCertificates {
  readonly #notifier: GroupNotifier;
  readonly #log: Logger;
  #askedAt = 0;
  #asking = false;
  /** when the wait for all servers to present the Secret's certificate began; undefined: not waiting */
  #pendingSince: number | undefined;
  #stale = false;

  constructor(notifier: GroupNotifier, log: Logger) {
    this.#notifier = notifier;
    this.#log = log;
  }

  /**
   * Starts a check in the background if it is due.
   * @param known returns the certificate of a Secret; undefined: not known yet
   */
  look(pods: readonly PodFact[], known: (secretName: string) => Known | undefined): void {
    const every = this.#pendingSince === undefined ? CHECK_MS : PENDING_MS;
    if (this.#asking || steadyNow() - this.#askedAt < every) return;
    if (!pods.some(({ settings }) => settings.tlsSecret !== undefined && known(settings.tlsSecret) !== undefined)) return;
    this.#asking = true;
    this.#askedAt = steadyNow();
    this.#ask(pods, known)
      .catch(logFault(this.#log, "the certificates that the servers show could not be compared"))
      .finally(() => {
        this.#asking = false;
      });
  }

  /**
   * Records that the Secret has changed, so that the next call of `look` starts a check. A notice follows once all
   * servers present the new certificate.
   */
  renewed(): void {
    this.#pendingSince ??= steadyNow();
    this.#askedAt = 0;
  }

  async #ask(pods: readonly PodFact[], known: (secretName: string) => Known | undefined): Promise<void> {
    const checks = pods.flatMap((pod) => {
      const name = pod.settings.tlsSecret ?? "";
      const secret = known(name);
      return secret === undefined || pod.terminating ? [] : serversOf(pod).map((server) => ({ server, name, secret }));
    });
    // Ask one server at a time. Each simultaneous connection reserves memory, and that memory stays reserved for the
    // group after the connection has closed (certificate-memory.ts).
    const shown: (string | undefined)[] = [];
    for (const { server, name } of checks) shown.push(await known(name)?.client.fingerprintOf(server));
    // Ignore a server that does not answer: its certificate is unknown.
    const others = checks.filter(
      ({ secret }, index) => shown[index] !== undefined && shown[index] !== secret.certificate.fingerprint,
    );
    this.#compare(
      others.map(({ server }) => server.name),
      checks.map(({ secret }) => secret.certificate),
      shown,
    );
  }

  #compare(others: readonly string[], certificates: readonly GroupCertificate[], shown: readonly (string | undefined)[]): void {
    if (others.length > 0) {
      this.#pendingSince ??= steadyNow();
      if (this.#stale || steadyNow() - this.#pendingSince < CERTIFICATES.reportMs) return;
      this.#stale = true;
      this.#notifier.report(
        REASON.GroupCertificateStale,
        `${others.join(", ")} do not use the certificate in the Secret yet. See the log of these containers, or restart the pods one by one`,
      );
      return;
    }
    if (this.#pendingSince === undefined || shown.length === 0 || shown.includes(undefined)) return;
    this.#pendingSince = undefined;
    this.#stale = false;
    const until = Math.min(...certificates.map((one) => one.until));
    this.#notifier.report(
      REASON.GroupCertificateRenewed,
      `all ${shown.length} servers and sentinels show the renewed certificate, valid until ${new Date(until).toISOString()}`,
    );
  }
}

function serversOf({ name, ip, port, hasRedis, hasSentinel, ended }: PodFact): Server[] {
  if (ip === undefined || ended) return [];
  return [
    ...(hasRedis ? [{ name, host: ip, port }] : []),
    ...(hasSentinel ? [{ name: `the sentinel of ${name}`, host: ip, port: SENTINEL_PORT }] : []),
  ];
}
