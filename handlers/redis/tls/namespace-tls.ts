/** Gives the groups of one namespace access to the TLS process, a child process of the handlers. */
import type { Socket } from "node:net";
import { MAX_BASE64, memoryOfPem } from "../../../certs/checks/costs.ts";
import type { InspectedCertificate } from "../../../certs/group-certificate.ts";
import { TLS_FILES } from "../../../model/names.ts";
import { CpuBudget } from "../../limits/cpu-budget.ts";
import type { Peer, Receiver, TlsConnector } from "../charged-socket.ts";
import type { Identity, Inspect } from "./messages.ts";
import { type ConnectionMemory, RemoteSocket } from "./remote-socket.ts";
import type { TlsSupervisor } from "./supervisor.ts";

/** How long a server may take to present its certificate, in ms. */
const FINGERPRINT_MS = 1000;

/** The memory of a connection in the TLS process, without the certificates of its server. */
const CONNECTION_BYTES = 64 * 1024;

/** The most recently assigned ID. Identities, connections and inspections share this counter. */
let lastId = 0;

export class NamespaceTls {
  readonly #supervisor: TlsSupervisor;
  readonly #namespace: string;

  constructor(supervisor: TlsSupervisor, namespace: string) {
    this.#supervisor = supervisor;
    this.#namespace = namespace;
  }

  /**
   * Runs `inspectGroupCertificate` in the TLS process. Returns undefined if that process is not available, or if the
   * namespace has used up its CPU budget.
   */
  inspect(secret: Inspect["data"], names: readonly string[], nowMs: number): Promise<InspectedCertificate | undefined> {
    const namespace = this.#namespace;
    // Truncate each file, because a Secret can hold 1 MiB. Keep one character more than the limit, so that the TLS
    // process still detects an oversized file.
    const data = Object.fromEntries(Object.values(TLS_FILES).map((key) => [key, (secret[key] ?? "").slice(0, MAX_BASE64 + 1)]));
    const process = this.#supervisor.processFor(namespace);
    return new Promise((resolve) => {
      if (process === undefined) resolve(undefined);
      process?.send({ kind: "inspect", id: ++lastId, namespace, data, names, nowMs }, (answer) =>
        resolve(answer?.kind === "inspected" ? answer.result : undefined),
      );
    });
  }

  /** Returns a client for the servers of a group. Call `release` when the client opens no more connections. */
  client(identity: Identity, memory?: ConnectionMemory): TlsClient {
    return new TlsClient(this.#supervisor, this.#namespace, identity, memory);
  }

  /** Returns an Event message that says why TLS is suspended for the namespace; undefined: TLS is not suspended. */
  suspension(): string | undefined {
    const found = this.#supervisor.suspensionOf(this.#namespace);
    return (
      found &&
      `the TLS process of redis-ha ${found.what} while it read a TLS Secret or a server of this namespace. For ` +
        `${found.forMs / 60_000} min redis-ha does not manage the groups with TLS in this namespace. Check their Secrets and pods`
    );
  }

  /** See `TlsSupervisor.isInterrupted`. */
  isInterrupted(): boolean {
    return this.#supervisor.isInterrupted(this.#namespace);
  }
}

export class TlsClient implements TlsConnector {
  readonly identity: Identity;
  readonly #supervisor: TlsSupervisor;
  readonly #namespace: string;
  readonly #memory: ConnectionMemory | undefined;
  readonly #id = ++lastId;
  readonly #sockets = new Set<RemoteSocket>();
  /** the memory charged to the namespace for certificates that open connections still use after `release` */
  #keptBytes = 0;

  constructor(supervisor: TlsSupervisor, namespace: string, identity: Identity, memory?: ConnectionMemory) {
    this.#memory = memory;
    this.#supervisor = supervisor;
    this.#namespace = namespace;
    this.identity = identity;
  }

  inTurn(start: () => void): void {
    this.#supervisor.inTurn(this.#namespace, start);
  }

  connect(peer: Peer, receive: Receiver): Socket {
    return this.#open(peer, receive, false) as unknown as Socket;
  }

  /**
   * The fingerprint of the certificate that a server presents; undefined: no answer. Does not verify the certificate:
   * after a change of the CA, a server may still present an old certificate that is no longer trusted.
   */
  fingerprintOf(server: Peer): Promise<string | undefined> {
    return new Promise((resolve) => {
      const socket = this.#open(server, () => 0, true);
      socket.once("connect", resolve).once("close", resolve);
      socket.on("error", () => undefined).setTimeout(FINGERPRINT_MS, () => socket.destroy());
    });
  }

  /**
   * Unloads this client's certificates (its identity) from the TLS process. Open connections keep them in memory, so
   * their size is charged to the namespace's memory budget until the last connection closes. If the budget has no room
   * for them, the connections are closed.
   */
  release(): void {
    const { authority, certificate = "" } = this.identity.material;
    const bytes = memoryOfPem(authority.length + certificate.length);
    if (this.#sockets.size > 0 && this.#memory?.addConnectionBytes(bytes) !== false) this.#keptBytes += bytes;
    else for (const socket of this.#sockets) socket.failForMemory();
    const process = this.#supervisor.running;
    if (process?.loaded.delete(this.#id)) process.send({ kind: "unload", id: this.#id });
  }

  #open({ host, port, cpu = new CpuBudget() }: Peer, receive: Receiver, onlyFingerprint: boolean): RemoteSocket {
    const [id, identity, namespace] = [++lastId, this.#id, this.#namespace];
    const process = this.#supervisor.processFor(namespace);
    const socket = new RemoteSocket({ id, cpu, receive, memory: this.#memory, send: (command) => process?.send(command) });
    if (process === undefined || !socket.reserve(CONNECTION_BYTES)) {
      // Fail asynchronously. ioredis has not attached its listeners yet, and would see a close without an error.
      setImmediate(() => (process === undefined ? socket.hear(undefined) : socket.failForMemory()));
      return socket;
    }
    this.#sockets.add(socket);
    socket.once("close", () => this.#closed(socket));
    if (!process.loaded.has(identity)) process.send({ kind: "load", id: identity, ...this.identity });
    process.loaded.add(identity);
    process.send({ kind: "connect", id, namespace, host, port, identity, onlyFingerprint }, (answer) => socket.hear(answer));
    return socket;
  }

  #closed(socket: RemoteSocket): void {
    this.#sockets.delete(socket);
    if (this.#sockets.size > 0 || this.#keptBytes === 0) return;
    this.#memory?.addConnectionBytes(-this.#keptBytes);
    this.#keptBytes = 0;
  }
}
