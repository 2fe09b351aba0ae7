/**
 * Reads the certificates of a group in the background, and again from time to time, so that new connections use a
 * renewed certificate. No round waits for these reads. Until a Secret has been read, redis-ha does not connect to the
 * pods that use it, and only Sentinel can fail over.
 */

import type { ConnectionOptions } from "node:tls";
import { type GroupCertificate, inspectGroupCertificate } from "../../certs/group-certificate.ts";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Secret } from "../../kube/types.ts";
import { steadyNow } from "../../model/clock.ts";
import type { PodFact } from "../../model/facts.ts";
import { masterNames } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { CERTIFICATES } from "../../model/timing.ts";
import { messageOf } from "../act/context.ts";
import { CpuBudget } from "../observe/cpu-budget.ts";
import { tlsOptions } from "../observe/tls-options.ts";
import type { GroupNotifier } from "./notifier.ts";
import { secretPeriodMs } from "./schedule.ts";
import { ShownCertificates } from "./shown-certificates.ts";
import type { GroupOptions } from "./source.ts";

/** How often to read the Secret: UNKNOWN_MS while it is not known, DENIED_MS while a login to a server fails. */
const UNKNOWN_MS = 2000;
const DENIED_MS = 5000;

interface Known {
  readonly certificate: GroupCertificate;
  readonly options: ConnectionOptions;
  /** the CA before the last change, which stays trusted until this time */
  readonly former: { readonly authority: string; readonly until: number } | undefined;
}

export class GroupTls {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #known = new Map<string, Known>();
  /**
   * TLS options with only the CA, for each Secret in which this process has never found a usable certificate. With
   * these options redis-ha reaches servers that still have an older certificate of the same CA.
   */
  readonly #authorityOnly = new Map<string, ConnectionOptions>();
  readonly #readAt = new Map<string, number>();
  /**
   * for each Secret: the last inspected version, and when; avoids repeating an inspection, which can take tens of ms
   */
  readonly #inspected = new Map<string, { readonly version: string | undefined; readonly at: number }>();
  readonly #reading = new Set<string>();
  readonly #shown: ShownCertificates;

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#shown = new ShownCertificates(notifier, options.log, options.cpu);
  }

  /** How to connect to a server that uses the certificate of this Secret; undefined: not known yet. */
  optionsFor(secretName: string): ConnectionOptions | undefined {
    return this.#known.get(secretName)?.options ?? this.#authorityOnly.get(secretName);
  }

  /** The certificate that the group's newest pods should present; undefined: not known, or no TLS. */
  certificateOf(secretName: string | undefined): GroupCertificate | undefined {
    return secretName === undefined ? undefined : this.#known.get(secretName)?.certificate;
  }

  /**
   * Starts to read the Secrets that are due.
   * @param denied whether a server's certificate or password was refused
   */
  look(pods: readonly PodFact[], denied: boolean): void {
    const names = new Set(pods.flatMap(({ settings }) => settings.tlsSecret ?? []));
    for (const name of names) {
      const every = this.#known.has(name) ? (denied ? DENIED_MS : secretPeriodMs(this.#options.schedule)) : UNKNOWN_MS;
      if (this.#reading.has(name) || steadyNow() - (this.#readAt.get(name) ?? 0) < every) continue;
      this.#reading.add(name);
      this.#readAt.set(name, steadyNow());
      this.#read(name)
        .catch(this.#failed)
        .finally(() => this.#reading.delete(name));
    }
    this.#shown.look(pods, (name) => this.#known.get(name));
  }

  readonly #failed = (error: unknown): void => {
    const { log, group } = this.#options;
    log.warn({ reason: REASON.ActFailed, ...group, err: messageOf(error) }, "a certificate of the group could not be read");
  };

  async #read(name: string): Promise<void> {
    const { kube, group, cpu = new CpuBudget() } = this.#options;
    const secret = await kube.get<Secret>(PATH.secrets(group.namespace, name)).catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
    if (secret === undefined) {
      this.#inspected.delete(name);
      this.#report(name, ["does not exist, so no pod that uses it can start. Create it as described in docs/tls.md"]);
      return;
    }
    const last = this.#inspected.get(name);
    const version = secret.metadata?.resourceVersion;
    if (version !== undefined && last?.version === version && steadyNow() - last.at < secretPeriodMs(this.#options.schedule))
      return;
    // The namespace has used up its CPU budget. The next read of the Secret inspects the certificate.
    if (cpu.waitMs() > 0) return;
    this.#inspected.set(name, { version, at: steadyNow() });
    cpu.charge(() => this.#inspect(name, secret));
  }

  #inspect(name: string, secret: Secret): void {
    const { group, source } = this.#options;
    const names = masterNames(group.namespace, source.masterServiceName());
    const { usable, authority: trusted, problems } = inspectGroupCertificate(secret.data ?? {}, names, Date.now());
    this.#report(name, problems);
    if (usable === undefined) {
      if (trusted !== undefined) this.#authorityOnly.set(name, tlsOptions({ authority: trusted }, names));
      return;
    }
    const before = this.#known.get(name);
    const former = formerOf(before, usable, Date.now());
    const authority = former === undefined ? usable.authority : `${usable.authority}\n${former.authority}`;
    this.#known.set(name, { certificate: usable, former, options: tlsOptions({ ...usable, authority }, names) });
    if (before !== undefined && before.certificate.fingerprint !== usable.fingerprint) this.#shown.renewed();
  }

  #report(name: string, problems: readonly string[]): void {
    const reason = REASON.GroupCertificateUnusable;
    if (problems.length === 0) this.#notifier.clear(reason, name);
    else this.#notifier.raise({ reason, message: `Secret ${name} ${problems.join("; ")}` }, name);
  }
}

function formerOf(before: Known | undefined, now: GroupCertificate, at: number): Known["former"] {
  if (before !== undefined && before.certificate.authority !== now.authority)
    return { authority: before.certificate.authority, until: at + CERTIFICATES.formerMs };
  return before?.former !== undefined && before.former.until > at ? before.former : undefined;
}
