/**
 * Runs the code of docs/promise.md with real ioredis and redis-py, and kills a real master while WAIT blocks. A TCP
 * relay is the stand-in for the master Service, and the test promotes the replica.
 */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../../scripts/bundle/bundle.ts";
import { until } from "../boot/wait.ts";
import { freePort, LocalServer, PASSWORD, Relay } from "../clients/local-environment.ts";
import { build, programOf } from "../clients/programs.ts";
import { serverBinary } from "../servers/supported.ts";

const run = promisify(execFile);

/** "pipeline" is the function of the docs. */
type Way = "pipeline" | "two calls";

function documented(language: string): string {
  const page = readFileSync(join(ROOT, "docs/promise.md"), "utf8");
  const code = new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``).exec(page)?.[1];
  if (code === undefined) throw new Error(`docs/promise.md has no ${language} code`);
  return code;
}

/** Each client writes one key with default settings, and prints the result. WAIT has no timeout, so only the kill ends it. */
const CLIENTS = {
  ioredis: async (way: Way, port: number, key: string): Promise<string[]> => {
    const write =
      way === "pipeline"
        ? `await setConfirmed(redis, "${key}", "v", 1, 0); console.log("confirmed");`
        : `console.log(await redis.set("${key}", "v"), String(await redis.wait(1, 0)));`;
    const code = `import { Redis } from "ioredis";
${documented("js")}
const redis = new Redis({ host: "127.0.0.1", port: ${port}, password: "${PASSWORD}" }).on("error", () => {});
try { ${write} } catch (error) { console.log("unknown:", error.message); }
redis.disconnect();`;
    return [process.execPath, "--input-type=module", "-e", code];
  },
  "redis-py": async (way: Way, port: number, key: string): Promise<string[]> => {
    const write =
      way === "pipeline"
        ? `set_confirmed(client, "${key}", "v", 1, 0); print("confirmed")`
        : `print("OK" if client.set("${key}", "v") else "refused", client.wait(1, 0))`;
    const code = `import redis
${documented("python")}
client = redis.Redis(host="127.0.0.1", port=${port}, password="${PASSWORD}")
try: ${write}
except (redis.RedisError, RuntimeError) as error: print("unknown:", error)`;
    const python = (await programOf("redis-py").start()).slice(0, -1);
    return [...python, "-c", code];
  },
};

const untilInfo = (server: LocalServer, text: string): Promise<unknown> =>
  until(`${text} on port ${server.port}`, async () => String(await server.command("INFO")).includes(text), 30_000);

/** A master, its replica `next`, and a replica of `next` that confirms writes after the promotion. */
interface Trio {
  readonly master: LocalServer;
  readonly next: LocalServer;
  write(way: Way, key: string): Promise<string>;
  /** Writes while the replicas receive nothing, and replaces the master when WAIT blocks. */
  writeDuringFailover(way: Way, key: string): Promise<string>;
}

async function withTrio(version: string, client: keyof typeof CLIENTS, use: (trio: Trio) => Promise<void>): Promise<void> {
  const { server: binary } = await serverBinary(version);
  const servers: LocalServer[] = [];
  const start = async (): Promise<LocalServer> => {
    const [server, source] = [new LocalServer(binary, await freePort()), servers.at(-1)];
    servers.push(server);
    await server.start();
    if (source === undefined) return server;
    await server.command("REPLICAOF", "127.0.0.1", String(source.port));
    await untilInfo(server, "master_link_status:up");
    return server;
  };
  const service = new Relay(0);
  try {
    const [master, next] = [await start(), await start(), await start()];
    service.target = master.port;
    await service.listen();
    const write = async (way: Way, key: string): Promise<string> => {
      const [program = "", ...words] = await CLIENTS[client](way, service.port, key);
      return (await run(program, words, { cwd: ROOT, timeout: 60_000 })).stdout.trim();
    };
    const failOver = async (): Promise<void> => {
      await untilInfo(master, "blocked_clients:1");
      service.target = next.port;
      master.kill();
    };
    const writeDuringFailover = async (way: Way, key: string): Promise<string> => {
      await next.command("REPLICAOF", "NO", "ONE");
      await untilInfo(next, "state=online");
      return (await Promise.all([write(way, key), failOver()]))[0];
    };
    await use({ master, next, write, writeDuringFailover });
  } finally {
    service.close();
    for (const server of servers) server.remove();
  }
}

beforeAll(() => build("redis-py"));

const CASES = ["redis 8.0", "valkey 9.1"].flatMap((version) =>
  (["ioredis", "redis-py"] as const).map((client) => ({ version, client })),
);

describe.each(CASES)("$client with $version", { timeout: 120_000 }, ({ version, client }) => {
  test("SET and WAIT as two calls return OK and 1 for a write that is lost", () =>
    withTrio(version, client, async ({ next, writeDuringFailover }) => {
      expect(await writeDuringFailover("two calls", "key")).toBe("OK 1");
      expect(await next.command("EXISTS", "key")).toBe(0);
    }));

  test("the documented pipeline confirms only writes that the new master has", () =>
    withTrio(version, client, async ({ master, next, write, writeDuringFailover }) => {
      expect(await write("pipeline", "before")).toBe("confirmed");
      // WAIT answers 1 after a refused write too.
      await master.command("CONFIG", "SET", "min-replicas-to-write", "2");
      expect(await write("pipeline", "refused")).toMatch(/^unknown: .*good replicas/);
      await master.command("CONFIG", "SET", "min-replicas-to-write", "0");

      const result = await writeDuringFailover("pipeline", "during");
      const isKept = (await next.command("EXISTS", "during")) === 1;
      expect(result).toMatch(isKept ? /^confirmed$/ : /^unknown: /);
      expect(await write("pipeline", "during")).toBe("confirmed");
      expect(await next.command("EXISTS", "before", "during")).toBe(2);
    }));
});
