/** The archiver's port. It speaks enough of the Redis protocol for the handlers' links and for a replica. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type Server as TlsServer } from "node:tls";
import { type ArchiverStatus, archiverInfo, type Order, parseOrder } from "../../model/archive/archiver.ts";
import { Feed } from "../play/feed.ts";
import { requestsOf } from "../play/requests.ts";
import { SIDECAR } from "./limits.ts";
import { DEFAULT_USER, type OwnRedis, type Rights } from "./own-redis.ts";

/** What is behind the port. */
export interface Served {
  status(): ArchiverStatus;
  obey(order: Order): void;
  /** Returns false if there is nothing to play now. */
  offer(feed: Feed): boolean;
}

interface Client {
  readonly socket: Socket;
  rights: Rights;
  feed?: Feed;
}

/** Both ends count, because the proxy of a service mesh forwards strangers from a loopback address. */
export const isWithinPod = ({ localAddress, remoteAddress }: Pick<Socket, "localAddress" | "remoteAddress">): boolean =>
  [localAddress, remoteAddress].every((address) => /^((::ffff:)?127\.|::1$)/.test(address ?? ""));

export class Port {
  readonly #redis: OwnRedis;
  readonly #served: Served;
  readonly #server: Server;
  readonly #clients = new Set<Client>();
  /** It does not listen, and only makes the handshakes. `files` tells when it is outdated. */
  #secure: { readonly files: string; readonly server: TlsServer } | undefined;

  constructor(redis: OwnRedis, served: Served) {
    this.#redis = redis;
    this.#served = served;
    this.#server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: SIDECAR.keepAliveMs }, (socket) => {
      try {
        this.#accept(socket.on("error", () => undefined));
      } catch {
        socket.destroy();
      }
    });
  }

  get isListening(): boolean {
    return this.#server.listening;
  }

  /** Returns the port. Without `host` it listens on all addresses. */
  async listen(port: number, host: string | undefined): Promise<number> {
    await once(this.#server.listen(port, host), "listening");
    return (this.#server.address() as AddressInfo).port;
  }

  /** Makes the clients log in again. The link of a replay stays. */
  logOut(): void {
    for (const { socket, feed, rights } of this.#clients) if (feed === undefined && rights !== "none") socket.destroy();
  }

  close(): void {
    this.#server.close();
    for (const { socket } of this.#clients) socket.destroy();
  }

  #accept(plain: Socket): void {
    const serve = (socket: Socket): void => {
      this.#serve(socket).catch(() => socket.destroy());
    };
    const certificate = this.#redis.certificate();
    if (certificate === undefined) {
      serve(plain);
      return;
    }
    const ca = this.#redis.authorityOfClients();
    const files = `${certificate.cert}${ca}`;
    if (this.#secure?.files !== files) {
      const options = { ...certificate, ca, requestCert: ca !== undefined, rejectUnauthorized: true };
      const server = createTlsServer({ ...options, handshakeTimeout: SIDECAR.loginMs }, (socket) => {
        socket.on("error", () => socket.destroy());
        serve(socket);
      });
      this.#secure = { files, server: server.on("tlsClientError", (_, socket) => socket.destroy()) };
    }
    this.#secure.server.emit("connection", plain);
  }

  async #serve(socket: Socket): Promise<void> {
    const client: Client = { socket, rights: this.#redis.anonymous };
    const timer = setTimeout(() => client.rights === "none" && socket.destroy(), SIDECAR.loginMs);
    this.#clients.add(client);
    try {
      for await (const words of requestsOf(socket)) {
        const answer = await this.#answer(client, words);
        if (answer !== undefined) await new Promise((written) => socket.write(`${answer}\r\n`, written));
      }
    } finally {
      clearTimeout(timer);
      this.#clients.delete(client);
      socket.destroy();
    }
  }

  async #answer(client: Client, words: readonly string[]): Promise<string | undefined> {
    const [name, first = "", second] = [words[0]?.toUpperCase(), words[1], words[2]];
    if (client.feed !== undefined) {
      if (name === "REPLCONF" && first.toUpperCase() === "ACK") client.feed.acknowledge(Number(second));
      return undefined;
    }
    if (name === "AUTH") {
      client.rights = await this.#redis.login(second === undefined ? DEFAULT_USER : first, second ?? first);
      return client.rights === "none" ? "-WRONGPASS invalid username-password pair or user is disabled." : "+OK";
    }
    if (client.rights === "none") return "-NOAUTH Authentication required.";
    if (name === "PING") return "+PONG";
    if (name === "CLIENT" || name === "REPLCONF") return "+OK";
    if (name === "PSYNC") return this.#sync(client, first, Number(second) - 1);
    return client.rights === "all" ? this.#command(name, words) : "-NOPERM this user may only replicate";
  }

  #sync(client: Client, replid: string, offset: number): string | undefined {
    if (!isWithinPod(client.socket)) return "-NOPERM the archiver plays only for the Redis of its own pod";
    const feed = new Feed(client.socket, { replid, offset });
    // After any other error a replica would try SYNC.
    if (!this.#served.offer(feed)) return "-NOMASTERLINK the archiver has nothing to play now";
    client.feed = feed;
    return undefined;
  }

  #command(name: string | undefined, words: readonly string[]): string {
    if (name === "CONFIG") return "*0";
    if (name === "INFO") {
      const info = archiverInfo(this.#served.status());
      return `$${Buffer.byteLength(info)}\r\n${info}`;
    }
    const order = parseOrder(words);
    if (order === undefined) return "-ERR unknown command or invalid order: this is the archiver of redis-ha";
    this.#served.obey(order);
    return "+OK";
  }
}
