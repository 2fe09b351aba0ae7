/**
 * Reads the certificates of a group in the background, and again from time to time, so that new connections use a
 * renewed certificate. No round waits for these reads. Until a Secret has been read, redis-ha does not connect to the
 * pods that use it, and only Sentinel can fail over.
 */

import { isDeepStrictEqual } from "node:util";
import type { GroupCertificate, InspectedCertificate } from "../../certs/group-certificate.ts";
import { undefinedIfNotFound } from "../../kube/error.ts";
import { fewAtOnce } from "../../kube/limits/few-at-once.ts";
import { PATH } from "../../kube/paths.ts";
import type { Secret } from "../../kube/types.ts";
import { steadyNow } from "../../model/clock.ts";
import type { PodFact } from "../../model/facts.ts";
import { certificateNames } from "../../model/names.ts";
import type { Notice } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { CERTIFICATES, SECRETS } from "../../model/timing.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { BackgroundTask } from "../limits/background-task.ts";
import { secretPeriodMs } from "../limits/schedule.ts";
import type { GroupOptions } from "../observe/source.ts";
import type { Identity } from "../redis/tls/messages.ts";
import type { TlsClient } from "../redis/tls/namespace-tls.ts";
import { ShownCertificates } from "./shown-certificates.ts";

/** How long to cache a Secret that no pod references any more, in ms. The server of a deleted pod may still run. */
const UNUSED_MS = 300_000;

/**
 * Allows at most two reads at once in each namespace. This limits the memory use, because each Secret stays in memory
 * until the TLS process has inspected it.
 */
const inTurn = fewAtOnce(2);

/**
 * The subject of the notice HaltedTlsSuspended. The notifier forgets a notice without a subject after each round, and
 * would then report it again.
 */
const SUBJECT = "tls";

const NO_ROOM = "has certificates for which redis-ha has no memory in this namespace. Use smaller certificates, or fewer groups";

interface Known {
  readonly certificate: GroupCertificate;
  readonly client: TlsClient;
  /** the previous CA, and the time until which it stays trusted */
  readonly former: { readonly authority: string; readonly until: number } | undefined;
}

/** The cached state of one Secret. Times are in ms from `steadyNow`, but `known.former.until` is from `Date.now`. */
interface Entry {
  known?: Known;
  /**
   * The client for new connections. Until the Secret has a usable certificate, the client has only the CA.
   * redis-ha can then still connect to servers that present an older certificate from the same CA.
   */
  client?: TlsClient | undefined;
  /** the length of the certificates in `client` */
  characters: number;
  /** when a pod last referenced the Secret */
  namedAt: number;
  readonly reading: BackgroundTask;
  /** cancels a queued read when the entry is removed; the read would otherwise keep the whole group in memory */
  readonly removed: AbortController;
  /** the resourceVersion and time of the last certificate check; cached because a check can take tens of ms */
  inspected?: { readonly version: string | undefined; readonly at: number } | undefined;
}

const newEntry = (): Entry => ({
  characters: 0,
  namedAt: 0,
  reading: new BackgroundTask(),
  removed: new AbortController(),
});

export class GroupTls {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  /** by the name of the Secret */
  readonly #entries = new Map<string, Entry>();
  /** the sum of `characters` of all entries */
  #characters = 0;
  /** whether a pod of the group uses TLS */
  #isUsed = false;
  readonly #shown: ShownCertificates;

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#shown = new ShownCertificates(notifier, options.log);
  }

  /** Returns the TLS client for servers that use this Secret's certificate, or undefined if there is none yet. */
  clientFor(secretName: string): TlsClient | undefined {
    return this.#entries.get(secretName)?.client;
  }

  /** The last usable certificate that was read from this Secret; undefined: not known, or no TLS. */
  certificateOf(secretName: string | undefined): GroupCertificate | undefined {
    return secretName === undefined ? undefined : this.#entries.get(secretName)?.known?.certificate;
  }

  /** The notice that explains why TLS is suspended. Undefined if TLS is not suspended, or the group uses no TLS. */
  get halted(): Notice | undefined {
    const message = this.#isUsed ? this.#options.tls?.suspension() : undefined;
    return message === undefined ? undefined : { reason: REASON.HaltedTlsSuspended, message };
  }

  /** Whether TLS is unavailable for the group, or has only just come back. Healthy servers may then appear down. */
  get isInterrupted(): boolean {
    return this.#isUsed && this.#options.tls?.isInterrupted() === true;
  }

  /**
   * Starts to read the Secrets that are due.
   * @param denied whether a server's certificate or password was refused
   */
  look(pods: readonly PodFact[], denied: boolean): void {
    const names = new Set(pods.flatMap(({ settings, tlsForbidden }) => (tlsForbidden ? [] : (settings.tlsSecret ?? []))));
    const now = steadyNow();
    this.#isUsed = names.size > 0;
    const { halted } = this;
    if (halted === undefined) this.#notifier.clear(REASON.HaltedTlsSuspended, SUBJECT);
    else this.#notifier.raise(halted, SUBJECT);
    for (const name of names) {
      const entry = this.#entries.get(name) ?? newEntry();
      this.#entries.set(name, entry);
      entry.namedAt = now;
      const every =
        entry.known === undefined ? SECRETS.unknownTlsMs : denied ? SECRETS.deniedMs : secretPeriodMs(this.#options.schedule);
      if (!entry.reading.isDue(every)) continue;
      const read = (): Promise<void> => this.#read(name, entry);
      const { signal } = entry.removed;
      const readInTurn = (): Promise<void> => inTurn(this.#options.group.namespace, read, { what: `Secret ${name}`, signal });
      entry.reading.start(readInTurn, (error) => {
        if (!signal.aborted) this.#notifier.logFailure("a certificate of the group could not be read", { err: messageOf(error) });
      });
    }
    this.forget(now - UNUSED_MS);
    this.#shown.look(pods, (name) => this.#entries.get(name)?.known);
  }

  /** Drops the cached Secrets that were last referenced before the given time. Default: all Secrets. */
  forget(namedBefore = Number.POSITIVE_INFINITY): void {
    for (const [name, entry] of this.#entries) {
      if (entry.namedAt >= namedBefore) continue;
      this.#resize(entry, 0);
      entry.client?.release();
      entry.removed.abort();
      this.#entries.delete(name);
    }
  }

  async #read(name: string, entry: Entry): Promise<void> {
    if (this.#entries.get(name) !== entry) return;
    const { kube, group, source, tls } = this.#options;
    const secret = await kube.get<Secret>(PATH.secrets(group.namespace, name)).catch(undefinedIfNotFound);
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
    const names = certificateNames(group.namespace, group.cluster, source.masterServiceName());
    const inspected = await tls?.inspect(secret.data ?? {}, names, Date.now());
    // If the TLS process gave no result, leave `entry.inspected` unchanged, so that the next read tries again.
    if (inspected === undefined || this.#entries.get(name) !== entry) return;
    entry.inspected = { version, at: steadyNow() };
    this.#take(name, entry, inspected, names);
  }

  #take(name: string, entry: Entry, inspected: InspectedCertificate, names: Identity["names"]): void {
    const { usable, authority: trusted, problems } = inspected;
    const before = entry.known;
    if (usable === undefined) {
      if (before === undefined && trusted !== undefined) this.#keepClient(entry, { material: { authority: trusted }, names });
      this.#report(name, problems);
      return;
    }
    const former = formerOf(before, usable, Date.now());
    const authority = former === undefined ? usable.authority : `${usable.authority}\n${former.authority}`;
    const client = this.#keepClient(entry, { material: { ...usable, authority }, names });
    this.#report(name, client === undefined ? [NO_ROOM] : problems);
    if (client === undefined) return;
    entry.known = { certificate: usable, former, client };
    if (before !== undefined && before.certificate.fingerprint !== usable.fingerprint) this.#shown.renewed();
  }

  /**
   * Gives the entry a TLS client with this identity, and returns the client. Returns undefined if the certificates
   * exceed the namespace's memory limit.
   */
  #keepClient(entry: Entry, identity: Identity): TlsClient | undefined {
    if (isDeepStrictEqual(entry.client?.identity, identity)) return entry.client;
    const { authority, certificate = "" } = identity.material;
    if (!this.#resize(entry, authority.length + certificate.length)) return undefined;
    entry.client?.release();
    entry.client = this.#options.tls?.client(identity, this.#options.certificates);
    return entry.client;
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

function formerOf(before: Known | undefined, current: GroupCertificate, at: number): Known["former"] {
  if (before !== undefined && before.certificate.authority !== current.authority)
    return { authority: before.certificate.authority, until: at + CERTIFICATES.formerMs };
  return before?.former !== undefined && before.former.until > at ? before.former : undefined;
}
