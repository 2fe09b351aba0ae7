import { Redis } from "ioredis";

/** Time limit in ms for a connection or an answer. All servers run on the loopback address. */
const ANSWER_MS = 3000;

/** The credentials and the TLS settings for the servers of a test. */
export interface Login {
  /** absent: the user `default` */
  readonly username?: string;
  readonly password: string;
  /**
   * The TLS settings, or undefined without TLS. `folder` contains the servers' certificate, key and CA.
   * `authority` is the CA that the client trusts (PEM). `name` is the host name that the client verifies.
   */
  readonly tls: { readonly folder: string; readonly authority: string; readonly name: string } | undefined;
}

/**
 * Sends one command on a new connection, and returns the reply as lines. Like redis-cli, it flattens nested replies and
 * returns error replies as text. Rejects if there is no answer.
 */
export async function ask(
  host: string,
  port: number,
  { username, password, tls }: Login,
  words: readonly string[],
): Promise<string[]> {
  const redis = new Redis({
    host,
    port,
    ...(username === undefined ? {} : { username }),
    ...(password === "" ? {} : { password }),
    ...(tls === undefined ? {} : { tls: { ca: tls.authority, servername: tls.name } }),
    protocol: 2,
    lazyConnect: true,
    enableReadyCheck: false,
    connectTimeout: ANSWER_MS,
    commandTimeout: ANSWER_MS,
    retryStrategy: null,
  });
  redis.on("error", () => undefined); // the rejected command reports the error
  const [name = "", ...args] = words;
  try {
    await redis.connect();
    return lines(await redis.call(name, ...args));
  } catch (error) {
    if (error instanceof Error && error.name === "ReplyError") return [error.message];
    throw error;
  } finally {
    redis.disconnect();
  }
}

function lines(reply: unknown): string[] {
  if (Array.isArray(reply)) return reply.flatMap(lines);
  return reply === null ? [""] : String(reply).replace(/\n$/, "").split("\n");
}
