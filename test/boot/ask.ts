import { Redis } from "ioredis";

/**
 * A server has 3 s for the connection and its answer. They are counted in ticks, so that the time in which this process
 * or the whole machine did not run is not taken for the server's silence.
 */
const ANSWER = { ticks: 30, tickMs: 100 } as const;

/** The commands that may be sent twice. */
const REPEATABLE = /^(get|exists|dbsize|info|role|ping|config [gs]et|acl (list|getuser|whoami))( |$)/;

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
export async function ask(host: string, port: number, login: Login, words: readonly string[]): Promise<string[]> {
  try {
    return await askOnce(host, port, login, words);
  } catch (error) {
    // After a change of master the handlers close a server's connections, at times in the middle of a question.
    const wasClosed = error instanceof Error && error.message === "Connection is closed.";
    if (!wasClosed || !REPEATABLE.test(words.slice(0, 2).join(" "))) throw error;
    return await askOnce(host, port, login, words);
  }
}

async function askOnce(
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
    connectTimeout: 0,
    retryStrategy: null,
  });
  redis.on("error", () => undefined); // the rejected command reports the error
  const [name = "", ...args] = words;
  const silence = Promise.withResolvers<never>();
  let ticks = 0;
  const timer = setInterval(() => {
    if (++ticks === ANSWER.ticks) silence.reject(new Error(`${host}:${port} did not answer ${name}`));
  }, ANSWER.tickMs);
  try {
    return lines(await Promise.race([redis.connect().then(() => redis.call(name, ...args)), silence.promise]));
  } catch (error) {
    if (error instanceof Error && error.name === "ReplyError") return [error.message];
    throw error;
  } finally {
    clearInterval(timer);
    redis.disconnect();
  }
}

function lines(reply: unknown): string[] {
  if (Array.isArray(reply)) return reply.flatMap(lines);
  return reply === null ? [""] : String(reply).replace(/\n$/, "").split("\n");
}
