/**
 * Creates the ioredis client for a Link: one connection, which is opened on request. The client does not retry, and
 * reports every error.
 */

import type { ConnectionOptions } from "node:tls";
import { Redis } from "ioredis";
import type { Peer } from "./charged-socket.ts";
import { checkedConnector } from "./checked-connection.ts";
import type { ReplyMemory } from "./reply-memory.ts";

export interface UserCredential {
  readonly username: string;
  readonly password: string;
}

/** A text alone is a password of the user `default`. */
export type Credential = string | UserCredential;

export interface Endpoint extends Peer {
  /**
   * the passwords that the server may accept, the most likely first; read for each attempt, since the password may
   * change. Empty or absent: none is sent
   */
  readonly passwords?: () => readonly Credential[];
  /**
   * read for each attempt, since certificates are renewed; absent: no TLS. If it returns undefined, the certificate is
   * not known yet, and no connection is made
   */
  readonly tls?: () => ConnectionOptions | undefined;
  /** counts the large replies of the server; absent: no limit */
  readonly memory?: ReplyMemory | undefined;
  /** shown in CLIENT LIST */
  readonly name: string;
}

/**
 * With TLS both sides compute during the handshake, and on a busy node each step waits for the CPU. So all limits are
 * this much longer.
 */
const TLS_FACTOR = 2.5;
/** If a server does not close its side of the connection, the socket is destroyed after this time. */
const DISCONNECT_MS = 200;

/** The time limit in ms for this server: longer than `ms` if the server uses TLS. */
export const patience = ({ tls }: Endpoint, ms: number): number => (tls === undefined ? ms : ms * TLS_FACTOR);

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
    ...(tls === undefined ? {} : { tls }),
    connectionName: name,
    protocol: 2,
    lazyConnect: true,
    connectTimeout: patience(endpoint, connectTimeoutMs),
    retryStrategy: () => null,
    reconnectOnError: null,
    enableReadyCheck: false,
    enableOfflineQueue: false,
    maxRetriesPerRequest: 0,
    autoResubscribe: false,
    disableClientInfo: true,
    keepAlive: 5000,
  });
  return client;
}
