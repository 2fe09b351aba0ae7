/** Opens and closes the connections (links) to the pods of one group, and reads the facts from their servers. */

import { ARCHIVER_PORT } from "../../../model/archive/archiver.ts";
import type { Restoration } from "../../../model/archive/restore.ts";
import { isRunning } from "../../../model/archive/states.ts";
import { steadyNow } from "../../../model/clock.ts";
import type { Address, MemberFact, OutsiderFact, PodFact, SentinelFact } from "../../../model/facts.ts";
import { sizeOf } from "../../../model/limits/size.ts";
import { sameAddress } from "../../../model/members.ts";
import { SENTINEL_PORT } from "../../../model/names.ts";
import { mayBeOpen } from "../../../model/settings/annotation-values.ts";
import { hasArchiver } from "../../../model/settings/archive-settings.ts";
import { parseAndChargeCpu } from "../../limits/cpu-budget.ts";
import { type AddressOwner, type AddressState, listedOwner } from "../../redis/address-owner.ts";
import type { TlsConnector } from "../../redis/charged-socket.ts";
import { Link, type LinkOptions } from "../../redis/link.ts";
import type { Credential, UserCredential } from "../../redis/redis-client.ts";
import { flatFields } from "../../redis/reply-fields.ts";
import { listen, type SentinelEvent } from "../../redis/sentinel-events.ts";
import { ArchiverReader } from "./archiver-reader.ts";
import { helloCheckOf } from "./hello-check.ts";
import { RunTimePassword } from "./logins-run-time.ts";
import { OutsiderLink } from "./outsider-link.ts";
import { type Pulse, readPulse } from "./pulse.ts";
import { downFact, type Member, mayAnswer, readRedis, readSentinel, wasLate } from "./read-member.ts";
import { redisFact } from "./replies.ts";
import { SettingsReader } from "./settings-reader.ts";
import { buffersOf, READ_BUFFERS } from "./sync-load.ts";
import { UsersReader } from "./users-reader.ts";

/** An outsider: a pod of the same workload that runs without redis-ha, as the API server describes it. */
export type OutsiderPod = Omit<OutsiderFact, "redis" | "open"> & {
  /** true: the pod has no sandbox, so its address may be reused. It stays an outsider: its volume may have data */
  readonly hasNoSandbox?: boolean;
};

interface Outsider {
  readonly address: Address;
  readonly connection: OutsiderLink;
  /** the server accepts commands without a password */
  open: boolean;
  /** the latest Kubernetes list request that returned this pod. The link shares this object, so it sees each update */
  readonly listed: { at: number; terminating: boolean };
}

/**
 * How long connections stay open after their pod has ended or is gone. The server of a force-deleted pod still runs for
 * a while. Without a time limit, connections could pile up: a ResourceQuota on `pods` does not limit ended pods.
 */
const ORPHAN_MS = 60_000;

interface Options extends Pick<LinkOptions, "cpu" | "replies"> {
  /** the default name of the group in Sentinel; the annotation `master-name` overrides it */
  readonly masterName: string;
  /** whether the pod still has the address in this fact; default: always */
  readonly addressState?: (pod: PodFact) => AddressState;
  readonly wake: () => void;
  /**
   * called after links have closed and before new links open. The caller must drop the facts that came from the closed
   * links, because the memory budget no longer counts them
   */
  readonly onRelease?: () => void;
  readonly onEvent: (event: SentinelEvent) => void;
  /** the TLS connector for a server with the certificate of this Secret; undefined: not known yet */
  readonly tls?: (secretName: string) => TlsConnector | undefined;
}

export class GroupLinks {
  readonly runTimePassword = new RunTimePassword();
  readonly #members = new Map<string, Member>();
  readonly #outsiders = new Map<string, Outsider>();
  readonly #options: Options;
  #masterName: string;
  #password: string | undefined;
  #passwords: readonly string[] = [];
  #own: readonly UserCredential[] = [];
  #closed = false;

  constructor(options: Options) {
    this.#options = options;
    this.#masterName = options.masterName;
  }

  /**
   * Opens connections to new pods, and closes unused connections (`closeUnused`).
   * @param password the password with which servers and sentinels log in to each other; undefined: the group has none
   * @param others other passwords that a server may accept while the group's password is being changed
   * @param own the logins of redis-ha's own user, for pods with separate users
   */
  sync(
    pods: readonly PodFact[],
    password: string | undefined,
    others: readonly string[] = [],
    own: readonly UserCredential[] = [],
  ): void {
    this.#own = own;
    this.usePasswords(password, others);
    // The webhook refuses a change of `master-name` in a running group. If the pods have different names anyway, use
    // the name of the oldest pod.
    const [oldest] = pods.filter(({ ended }) => !ended).sort((a, b) => a.createdAt - b.createdAt);
    if (oldest !== undefined) this.#masterName = oldest.settings.masterName ?? this.#options.masterName;
    this.closeUnused(pods);
    for (const pod of pods)
      if (!this.#members.has(pod.uid) && pod.ip !== undefined && !pod.ended) this.#members.set(pod.uid, this.#open(pod, pod.ip));
  }

  /** Sets the passwords of `sync`. */
  usePasswords(password: string | undefined, others: readonly string[]): void {
    const set = this.runTimePassword.set?.text;
    this.#password = set === undefined ? password : set || undefined;
    this.#passwords = [...new Set([this.#password, password, ...others].filter((one) => one !== undefined))];
  }

  /**
   * Closes the connections to a pod that has a new address, or that ended or was removed more than ORPHAN_MS ago. For a
   * removed pod, closes them earlier if its Redis no longer answers (`mayAnswer`) or another pod has its address.
   */
  closeUnused(pods: readonly PodFact[]): void {
    const before = this.#members.size;
    const present = new Set(pods.map((pod) => pod.uid));
    for (const [uid, member] of this.#members) {
      if (present.has(uid)) continue;
      member.orphanSince ??= steadyNow();
      const reused = pods.some((pod) => pod.ip === member.ip);
      if (!mayAnswer(member) || reused || steadyNow() - member.orphanSince > ORPHAN_MS) this.#drop(uid, member);
    }
    for (const pod of pods) {
      const known = this.#members.get(pod.uid);
      if (known === undefined) continue;
      // After a reboot of its node a pod keeps its UID but gets another address.
      const moved = pod.ip !== undefined && pod.ip !== known.ip;
      if (pod.ended) known.endedSince ??= steadyNow();
      if (moved || steadyNow() - (known.endedSince ?? steadyNow()) > ORPHAN_MS) this.#drop(pod.uid, known);
      else known.pod = pod;
    }
    if (this.#members.size < before) this.#options.onRelease?.();
  }

  /** Asks the archivers for their status, without waiting. Any pod that plays a file has one, as an ephemeral container. */
  askArchivers(restoration: Restoration | undefined): void {
    for (const member of this.#members.values()) {
      const { pod, ip, archiver } = member;
      const plays = (isRunning(restoration) && restoration?.uid === pod.uid) || archiver?.status?.replay !== undefined;
      if (pod.hasRedis && (hasArchiver(pod.settings) || plays)) {
        member.archiver ??= new ArchiverReader(pod.uid, { ...this.#linkOptions(pod, ip), port: ARCHIVER_PORT, name: "redis-ha" });
        member.archiver.refresh();
      } else if (archiver !== undefined) {
        archiver.close();
        member.archiver = undefined;
      }
    }
  }

  /**
   * Reads all members in parallel. Never rejects. A server that stops answering delays one round, by one timeout at
   * most. Later rounds do not wait for it.
   * @param copiesSettings whether this process copies the master's Redis configuration to the replicas
   */
  async read(pods: readonly PodFact[], copiesSettings = true): Promise<MemberFact[]> {
    // Skip the settings while no master is connected. They are the longest reply, and a failover does not need them.
    const withSettings = copiesSettings && this.reachesMaster;
    const withoutLinks = pods
      .filter((pod) => !this.#members.has(pod.uid))
      .map((pod) => ({ pod, redis: undefined, sentinel: undefined }));
    // One sentinel in each round, because a check keeps it busy with its disk.
    const toCheck = this.reachesMaster ? [...this.#members.values()].find(needsHelloCheck) : undefined;
    const linked = await Promise.all(
      [...this.#members.values()].map(async (member) => ({
        pod: member.orphanSince === undefined ? member.pod : { ...member.pod, orphan: true, terminating: true },
        redis: await readRedis(member, withSettings, copiesSettings),
        sentinel: await this.#readSentinel(member, member === toCheck),
        ...(member.archiver?.status && { archiver: member.archiver.status }),
      })),
    );
    return [...linked, ...withoutLinks];
  }

  /** Reads the master, or all servers, with one command each. Never rejects. */
  pulse(withReplicas: boolean): Promise<Pulse[]> {
    const members = [...this.#members.values()];
    // A round takes an archiver's last answer, and does not wait for a new one.
    if (withReplicas) for (const { archiver } of members) archiver?.refresh();
    return Promise.all(members.filter(({ lastRedis }) => withReplicas || lastRedis?.role === "master").map(readPulse));
  }

  /** @param checksHello whether to begin a check of the hello. The round does not wait for its result */
  async #readSentinel(member: Member, checksHello: boolean): Promise<SentinelFact | undefined> {
    const check = member.sentinel && helloCheckOf(member.sentinel);
    const reading = readSentinel(member, this.#masterName);
    if (checksHello) check?.begin();
    const fact = await reading;
    return fact?.state === "up" && check?.result !== undefined ? { ...fact, hello: check.result } : fact;
  }

  /**
   * Reads the outsiders, and opens and closes their links. Rejects if a link exceeds the namespace's memory budget.
   * @param listedAt the start time of the list request that returned these pods
   */
  async readOutsiders(pods: readonly OutsiderPod[], listedAt = steadyNow()): Promise<OutsiderFact[]> {
    if (this.#closed) return [];
    // Close the link if its pod is gone or has a new address, for example after a restart of its node.
    const present = new Map(pods.map(({ uid, address }) => [uid, address]));
    for (const [uid, { connection, address }] of this.#outsiders) {
      if (sameAddress(present.get(uid), address)) continue;
      connection.close();
      this.#outsiders.delete(uid);
    }
    return Promise.all(
      pods.map(async ({ hasNoSandbox, ...pod }) => {
        const at = hasNoSandbox === true ? Number.NEGATIVE_INFINITY : listedAt;
        let outsider = this.#outsiders.get(pod.uid);
        if (outsider === undefined) {
          const listed = { at, terminating: pod.terminating };
          const connection = new OutsiderLink(this.#openOutsider(pod, listed, undefined));
          outsider = { address: pod.address, connection, listed, open: this.#password === undefined };
          this.#outsiders.set(pod.uid, outsider);
        }
        outsider.listed.at = at;
        outsider.listed.terminating = pod.terminating;
        const { connection, listed } = outsider;
        const tlsSecret = this.#tlsSecret;
        connection.choose(tlsSecret === undefined ? undefined : () => this.#openOutsider(pod, listed, tlsSecret));
        const { link, hasTls } = connection;
        const [info, config, save, user, ...buffers] = await link.all([
          ["INFO"],
          ["CONFIG", "GET", "requirepass"],
          ["CONFIG", "GET", "save"],
          ["ACL", "GETUSER", "default"],
          ...READ_BUFFERS,
        ]);
        const answer = info instanceof Error ? undefined : parseAndChargeCpu(this.#options.cpu, () => redisFact(info, save));
        const fact = answer && { ...answer, settings: buffersOf(buffers) };
        const redis = link.reserveFacts("redis", sizeOf(fact)) ? fact : undefined;
        outsider.open = flatFields(config).get("requirepass") === "" && !hasPassword(user);
        return { ...pod, redis: redis ?? { ...downFact(link), last: undefined }, open: outsider.open, ...(hasTls && { hasTls }) };
      }),
    );
  }

  outsiderLinkAt(address: Address): { link: Link; open: boolean } | undefined {
    const found = [...this.#outsiders.values()].find((one) => one.address.ip === address.ip && one.address.port === address.port);
    return found && { link: found.connection.link, open: found.open };
  }

  redisLink(uid: string): Link | undefined {
    return this.#members.get(uid)?.redis;
  }

  /** Whether this pod's Redis has answered late in the last seconds. */
  wasLate(uid: string): boolean {
    const member = this.#members.get(uid);
    return member !== undefined && wasLate(member);
  }

  archiver(uid: string): ArchiverReader | undefined {
    return this.#members.get(uid)?.archiver;
  }

  sentinelLink(uid: string): Link | undefined {
    return this.#members.get(uid)?.sentinel;
  }

  linkTo(uid: string, part: "redis" | "sentinel"): Link | undefined {
    return this.#members.get(uid)?.[part];
  }

  /** The link to the member's Redis at this address. If the address was reused, prefers the pod that has it now. */
  redisLinkAt(address: Address): Link | undefined {
    const all = [...this.#members.values()].filter(({ ip, redis }) => ip === address.ip && redis?.options.port === address.port);
    return (all.find(({ redis }) => redis?.options.owner?.state() !== "left") ?? all[0])?.redis;
  }

  /** The link to the Redis of a member or of an outsider. */
  anyLinkAt(address: Address): Link | undefined {
    return this.redisLinkAt(address) ?? this.outsiderLinkAt(address)?.link;
  }

  /** The reader of the users of the member's Redis at this address. */
  usersAt(address: Address): UsersReader | undefined {
    const link = this.redisLinkAt(address);
    return link && [...this.#members.values()].find(({ redis }) => redis === link)?.users;
  }

  readSettingsAgain(uid: string): void {
    this.#members.get(uid)?.settings.readAgain();
  }

  ignoreSetting(uid: string, name: string): void {
    this.#members.get(uid)?.settings.ignore(name);
  }

  /** Whether a server that was a master at its last reading is still connected. */
  get reachesMaster(): boolean {
    return [...this.#members.values()].some(({ redis, lastRedis }) => redis?.state === "up" && lastRedis?.role === "master");
  }

  get masterName(): string {
    return this.#masterName;
  }

  get password(): string | undefined {
    return this.#password;
  }

  /** The login of redis-ha's own user; undefined: no pod has separate users. */
  get own(): UserCredential | undefined {
    return this.#own[0];
  }

  /** All passwords of redis-ha's own user, the current one first. */
  get ownPasswords(): string[] {
    return this.#own.map(({ password }) => password);
  }

  /** Whether the group was stopped. */
  get isClosed(): boolean {
    return this.#closed;
  }

  close(): void {
    this.#closed = true;
    for (const [uid, member] of this.#members) this.#drop(uid, member);
    for (const { connection } of this.#outsiders.values()) connection.close();
    this.#outsiders.clear();
    this.#options.onRelease?.();
  }

  /** The Secret with the group's certificate; undefined: no pod has TLS. */
  get #tlsSecret(): string | undefined {
    return [...this.#members.values()].findLast(({ pod }) => pod.settings.tlsSecret !== undefined)?.pod.settings.tlsSecret;
  }

  /** @param tlsSecret undefined: the connection has no TLS */
  #openOutsider({ uid, address }: OutsiderPod, listed: Outsider["listed"], tlsSecret: string | undefined): Link {
    const { cpu, replies, wake } = this.#options;
    return new Link({
      owner: listedOwner(uid, () => listed),
      host: address.ip,
      port: address.port,
      cpu,
      memory: replies?.().ofOutsider(),
      // A group with TLS sends no password without it, because others on the network could read it.
      passwords: () => (tlsSecret === undefined && this.#tlsSecret !== undefined ? [] : this.#passwords),
      name: "redis-ha",
      onChange: wake,
      ...(tlsSecret !== undefined && { tls: () => this.#options.tls?.(tlsSecret) }),
    });
  }

  #linkOptions(pod: PodFact, ip: string): Omit<LinkOptions, "port" | "name"> & { readonly owner: AddressOwner } {
    const { tlsSecret } = pod.settings;
    const tls = tlsSecret === undefined ? {} : { tls: () => this.#options.tls?.(tlsSecret) };
    // Send no password to an ended pod: its address may already belong to a pod of another tenant. With TLS there is no
    // such risk, because the certificate is checked before the password is sent.
    const passwords = (): readonly Credential[] => {
      const { ended, settings } = this.#members.get(pod.uid)?.pod ?? pod;
      if (ended && tlsSecret === undefined) return [];
      return settings.users === undefined ? this.#passwords : this.#own;
    };
    const { cpu, replies, wake } = this.#options;
    const owner = { state: () => this.#options.addressState?.(pod) ?? "held" };
    return { host: ip, owner, passwords, namesUser: mayBeOpen(pod.settings), cpu, replies, onChange: wake, ...tls };
  }

  #open(pod: PodFact, ip: string): Member {
    const common = this.#linkOptions(pod, ip);
    return {
      pod,
      ip,
      redis: pod.hasRedis
        ? new Link({ ...common, owner: { ...common.owner, uid: pod.uid }, port: pod.port, name: "redis-ha" })
        : undefined,
      sentinel: pod.hasSentinel ? new Link({ ...common, port: SENTINEL_PORT, name: "redis-ha" }) : undefined,
      events: pod.hasSentinel ? listen({ ...common, port: SENTINEL_PORT, onEvent: this.#options.onEvent }) : undefined,
      settings: new SettingsReader(),
      users: new UsersReader(),
      runTimePassword: this.runTimePassword,
      lastRedis: undefined,
      missedAt: {},
      orphanSince: undefined,
    };
  }

  #drop(uid: string, member: Member): void {
    member.redis?.close();
    member.sentinel?.close();
    member.events?.close();
    member.archiver?.close();
    this.#members.delete(uid);
  }
}

const needsHelloCheck = ({ pod, sentinel }: Member): boolean =>
  sentinel !== undefined &&
  pod.settings.promotion !== "sentinel" &&
  !pod.terminating &&
  !pod.ended &&
  helloCheckOf(sentinel).isDue;

/** Whether a reply of ACL GETUSER lists a password. `requirepass` is empty if the password is in an ACL file. */
function hasPassword(user: unknown): boolean {
  const passwords: unknown = Array.isArray(user) ? user[user.indexOf("passwords") + 1] : undefined;
  return Array.isArray(passwords) && passwords.length > 0;
}
