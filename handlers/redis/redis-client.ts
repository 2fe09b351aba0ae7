/**
 * Creates the ioredis client for a Link: one connection, which is opened on request. The client does not retry, and
 * reports every error.
 */

import { Redis } from "ioredis";
import { DEFAULT_USER } from "../../model/users/acl-users.ts";
import type { ReplyMemory } from "../limits/reply-memory.ts";
import type { AddressOwner } from "./address-owner.ts";
import { KEEP_ALIVE_MS, type Peer, type TlsConnector } from "./charged-socket.ts";
import { checkedConnector } from "./checked-connection.ts";

export interface UserCredential {
  readonly username: string;
  readonly password: string;
}

/** A string is a password of the user `default`. */
export type Credential = string | UserCredential;

export interface Endpoint extends Peer {
  /**
   * Returns the passwords that the server may accept, the most likely first. It is called for each connection attempt,
   * because the password may change. If it is absent or returns [], no password is sent.
   */
  readonly passwords?: () => readonly Credential[];
  /** true: a password is sent with the name `default`. Only then a server that demands none accepts it */
  readonly namesUser?: boolean;
  /**
   * Returns the TLS connector. It is called for each connection attempt, because certificates are renewed. While the
   * certificate is not available, it returns undefined and no connection is made. It is absent for a server without
   * TLS.
   */
  readonly tls?: () => TlsConnector | undefined;
  /** limits the memory for the server's large replies; absent: no limit */
  readonly memory?: ReplyMemory | undefined;
  /** the pod that should have this address. If absent, the link does not check which pod it has reached */
  readonly owner?: AddressOwner | undefined;
  /** shown in CLIENT LIST */
  readonly name: string;
}

/**
 * With TLS, the time limits for opening a connection are longer by this factor. The handshake needs CPU time on both
 * sides, and on a busy node each step waits for the CPU.
 */
const TLS_FACTOR = 2.5;
/** If a server does not close its side of the connection, the socket is destroyed after this time. */
const DISCONNECT_MS = 200;

/** The time limit in ms for this server: longer than `ms` if the server uses TLS. */
export const timeLimitMs = ({ tls }: Endpoint, ms: number): number => (tls === undefined ? ms : ms * TLS_FACTOR);

/**
 * Creates a client that is not connected yet. Returns undefined if the endpoint's TLS connector is not available yet.
 * @param credential the login data. If it is undefined, the client does not log in
 */
export function newClient(endpoint: Endpoint, connectTimeoutMs: number, credential: Credential | undefined): Redis | undefined {
  const { host, port, cpu, memory, name, namesUser } = endpoint;
  const tls = endpoint.tls?.();
  if (endpoint.tls !== undefined && tls === undefined) return undefined;
  const target = { host, port, cpu, memory, disconnectMs: DISCONNECT_MS, ...(tls === undefined ? {} : { tls }) };
  const client: Redis = new Redis({
    host,
    port,
    ...checkedConnector({ target, client: () => client }),
    ...(typeof credential === "string" ? { password: credential, ...(namesUser && { username: DEFAULT_USER }) } : credential),
    connectionName: name,
    protocol: 2,
    lazyConnect: true,
    connectTimeout: timeLimitMs(endpoint, connectTimeoutMs),
    retryStrategy: () => null,
    reconnectOnError: null,
    enableReadyCheck: false,
    enableOfflineQueue: false,
    maxRetriesPerRequest: 0,
    autoResubscribe: false,
    disableClientInfo: true,
    keepAlive: KEEP_ALIVE_MS,
  });
  return client;
}
