/**
 * Captures the INFO and CONFIG GET replies of a real Redis. Simulated servers return only the fields that redis-ha
 * uses. The benchmark adds the other fields, so that parsing a reply costs a realistic amount of CPU time.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { waitFor } from "../../scripts/cluster/cluster.ts";
import { Connection, type Reply } from "../../scripts/writer/resp.ts";
import { Running } from "../../test/boot/running.ts";
import { serverBinary } from "../../test/servers/supported.ts";

export interface RealReplies {
  /** INFO */
  readonly info: string;
  /** CONFIG GET * */
  readonly settings: Reply;
}

const PORT = 26_377;
const HOST = "127.0.0.1";

/** Starts a Redis for a moment, and returns its replies. The first call on a machine downloads the Redis binary. */
export async function realReplies(): Promise<RealReplies> {
  const { server } = await serverBinary("redis 8.0");
  const folder = await mkdtemp(join(tmpdir(), "redis-ha-scale-"));
  const running = new Running(server, ["--port", String(PORT), "--bind", HOST, "--save", ""], folder, {}, join(folder, "log"));
  try {
    const connection = await waitFor({ what: "a Redis to copy replies from", timeoutMs: 10_000 }, () =>
      Connection.open({ host: HOST, port: PORT }, 1000),
    );
    const replies = {
      info: String(await connection.command(["INFO"])),
      settings: await connection.command(["CONFIG", "GET", "*"]),
    };
    connection.close();
    return replies;
  } finally {
    running.kill();
    await rm(folder, { recursive: true, force: true });
  }
}
