/** The client libraries. They get an address and a login, and no other setting. */
import { createRequire } from "node:module";
import { Redis } from "ioredis";

export interface Login {
  readonly host: string;
  readonly username?: string;
  readonly password: string;
  /** absent: no TLS */
  readonly ca?: string;
}

export interface Connection {
  send(...words: string[]): Promise<unknown>;
  close(): void;
}

export function ioredis({ ca, ...login }: Login): Connection {
  const client = new Redis({ ...login, ...(ca === undefined ? {} : { tls: { ca } }) });
  client.on("error", () => undefined);
  return { send: async (command, ...args) => await client.call(command, ...args), close: () => client.disconnect() };
}

export function nodeRedis({ host, ca, ...login }: Login): Connection {
  const { createClient } = createRequire(new URL("../../clients/programs/node-redis/", import.meta.url))("redis");
  const client = createClient({ ...login, socket: { host, ...(ca === undefined ? {} : { tls: true, ca }) } });
  client.on("error", () => undefined);
  client.connect().catch(() => undefined);
  return { send: async (...words) => await client.sendCommand(words), close: () => client.destroy() };
}
