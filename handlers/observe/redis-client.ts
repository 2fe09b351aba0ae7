/**
 * Creates the ioredis client for a Link: one connection, which is opened on request. The client does not retry, and
 * reports every error.
 */

import { Redis } from "ioredis";
import type { AddressOwner } from "./address-owner.ts";
import { KEEP_ALIVE_MS, type Peer, type TlsConnector } from "./charged-socket.ts";
import { checkedConnector } from "./checked-connection.ts";
import type { ReplyMemory } from "./reply-memory.ts";

export interface UserCredential {
  readonly username: string;
  readonly password: string;
}

/** A string is a password of the user `default`. */
export type Credential = string | UserCredential;

export interface Endpoint extends Peer {
  /**
   * returns the passwords that the server may accept, the most likely first. Called for each attempt to connect,
   * because the password may change. Empty or absent: no password is sent
   */
  readonly passwords?: () => readonly Credential[];
  /**
   * returns the TLS connector, or undefined while the certificate is not known; no connection is made then. Called for
   * each attempt to connect, because certificates are renewed. Absent: no TLS
   */
  readonly tls?: () => TlsConnector | undefined;
  /** limits the memory for the server's large replies; absent: no limit */
  readonly memory?: ReplyMemory | undefined;
  /** the pod that should have the address; absent: no checks */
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
 * Creates a client that is not connected yet. undefined: the server uses TLS, and its certificate is not known yet.
 * @param credential what to log in with; undefined: nothing is sent
 */
export function newClient(endpoint: Endpoint, connectTimeoutMs: number, credential: Credential | undefined): Redis | undefined {
  const { host, port, cpu, memory, name } = endpoint;
  const tls = endpoint.tls?.();
  if (endpoint.tls !== undefined && tls === undefined) return undefined;
  const target = { host, port, cpu, memory, disconnectMs: DISCONNECT_MS, ...(tls === undefined ? {} : { tls }) };
  const client: Redis = new Redis({
    host,
    port,
    ...checkedConnector({ target, client: () => client }),
    ...(typeof credential === "string" ? { password: credential } : credential),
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
