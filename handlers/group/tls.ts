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
import { type TlsMaterial, tlsOptions } from "../observe/tls-options.ts";
import { BackgroundRead } from "./background-read.ts";
import { collectParsed } from "./certificate-memory.ts";
import type { GroupNotifier } from "./notifier.ts";
import { secretPeriodMs } from "./schedule.ts";
import { ShownCertificates } from "./shown-certificates.ts";
import type { GroupOptions } from "./source.ts";

/** How often to read the Secret: UNKNOWN_MS while it is not known, DENIED_MS while a login to a server fails. */
const UNKNOWN_MS = 2000;
const DENIED_MS = 5000;
/** How long to keep a Secret that no pod names any more, in ms. The server of a deleted pod may still run. */
const UNUSED_MS = 300_000;

const NO_ROOM = "has certificates for which redis-ha has no memory in this namespace. Use smaller certificates, or fewer groups";

interface Known {
  readonly certificate: GroupCertificate;
  readonly options: ConnectionOptions;
  /** the CA before the last change, which stays trusted until this time */
  readonly former: { readonly authority: string; readonly until: number } | undefined;
}

/** What is kept about one Secret. Times are in ms, by `steadyNow`. */
interface Entry {
  known?: Known;
  /**
   * The TLS options for new connections. Until the Secret has a usable certificate, the options contain only the CA.
   * redis-ha can then still connect to servers that present an older certificate from the same CA.
   */
  options?: ConnectionOptions;
  /** the length of the certificates in `options` */
  characters: number;
  /** when a pod last named the Secret */
  namedAt: number;
  readAt: number;
  readonly reading: BackgroundRead;
  /** the last inspected version, and when; avoids repeating an inspection, which can take tens of ms */
  inspected?: { readonly version: string | undefined; readonly at: number } | undefined;
}

export class GroupTls {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  /** by the name of the Secret */
  readonly #entries = new Map<string, Entry>();
  /** the sum of `characters` of all entries */
  #characters = 0;
  readonly #shown: ShownCertificates;

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#shown = new ShownCertificates(notifier, options.log, options.cpu);
  }

  /** How to connect to a server that uses the certificate of this Secret; undefined: not known yet. */
  optionsFor(secretName: string): ConnectionOptions | undefined {
    return this.#entries.get(secretName)?.options;
  }

  /** The certificate that the group's newest pods should present; undefined: not known, or no TLS. */
  certificateOf(secretName: string | undefined): GroupCertificate | undefined {
    return secretName === undefined ? undefined : this.#entries.get(secretName)?.known?.certificate;
  }

  /**
   * Starts to read the Secrets that are due.
   * @param denied whether a server's certificate or password was refused
   */
  look(pods: readonly PodFact[], denied: boolean): void {
    const names = new Set(pods.flatMap(({ settings, tlsForbidden }) => (tlsForbidden ? [] : (settings.tlsSecret ?? []))));
    const now = steadyNow();
    for (const name of names) {
      const entry = this.#entries.get(name) ?? { characters: 0, namedAt: now, readAt: 0, reading: new BackgroundRead() };
      this.#entries.set(name, entry);
      entry.namedAt = now;
      const every = entry.known === undefined ? UNKNOWN_MS : denied ? DENIED_MS : secretPeriodMs(this.#options.schedule);
      if (entry.reading.isRunning || now - entry.readAt < every) continue;
      entry.readAt = now;
      entry.reading.track(this.#read(name, entry), this.#failed);
    }
    this.forget(now - UNUSED_MS);
    this.#shown.look(pods, (name) => this.#entries.get(name)?.known);
  }

  /** Frees the memory of the Secrets that no pod has named since this time. Default: all Secrets. */
  forget(namedBefore = Number.POSITIVE_INFINITY): void {
    for (const [name, entry] of this.#entries) {
      if (entry.namedAt >= namedBefore) continue;
      this.#resize(entry, 0);
      this.#entries.delete(name);
    }
  }

  readonly #failed = (error: unknown): void => {
    this.#notifier.logFailure("a certificate of the group could not be read", { err: messageOf(error) });
  };

  async #read(name: string, entry: Entry): Promise<void> {
    const { kube, group, cpu = new CpuBudget() } = this.#options;
    const secret = await kube.get<Secret>(PATH.secrets(group.namespace, name)).catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
    // Stop if `forget` removed the entry during the request. Memory reserved for a removed entry would never be freed.
    if (this.#entries.get(name) !== entry) return;
    if (secret === undefined) {
      entry.inspected = undefined;
      this.#report(name, ["does not exist, so no pod that uses it can start. Create it as described in docs/tls.md"]);
      return;
    }
    const last = entry.inspected;
    const version = secret.metadata?.resourceVersion;
    if (version !== undefined && last?.version === version && steadyNow() - last.at < secretPeriodMs(this.#options.schedule))
      return;
    // The namespace has used up its CPU budget. The next read of the Secret inspects the certificate.
    if (cpu.waitMs() > 0) return;
    entry.inspected = { version, at: steadyNow() };
    cpu.charge(() => {
      this.#inspect(name, entry, secret);
      collectParsed(Object.values(secret.data ?? {}).reduce((sum, base64) => sum + (base64.length * 3) / 4, 0));
    });
  }

  #inspect(name: string, entry: Entry, secret: Secret): void {
    const { group, source } = this.#options;
    const names = masterNames(group.namespace, source.masterServiceName());
    const { usable, authority: trusted, problems } = inspectGroupCertificate(secret.data ?? {}, names, Date.now());
    const before = entry.known;
    if (usable === undefined) {
      if (before === undefined && trusted !== undefined) this.#keepOptions(entry, { authority: trusted }, names);
      this.#report(name, problems);
      return;
    }
    const former = formerOf(before, usable, Date.now());
    const authority = former === undefined ? usable.authority : `${usable.authority}\n${former.authority}`;
    const options = this.#keepOptions(entry, { ...usable, authority }, names);
    this.#report(name, options === undefined ? [NO_ROOM] : problems);
    if (options === undefined) return;
    entry.known = { certificate: usable, former, options };
    if (before !== undefined && before.certificate.fingerprint !== usable.fingerprint) this.#shown.renewed();
  }

  /** Replaces the options of the entry, and returns them. undefined: the namespace has no memory for them. */
  #keepOptions(entry: Entry, material: TlsMaterial, names: Parameters<typeof tlsOptions>[1]): ConnectionOptions | undefined {
    if (!this.#resize(entry, material.authority.length + (material.certificate?.length ?? 0))) return undefined;
    entry.options = tlsOptions(material, names);
    return entry.options;
  }

  #resize(entry: Entry, characters: number): boolean {
    const sum = this.#characters - entry.characters + characters;
    if (this.#options.certificates?.resize(sum) === false) return false;
    [this.#characters, entry.characters] = [sum, characters];
    return true;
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
