/** Lets real servers write the volumes of a group, puts data back on some, and reads them through the boot script. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";
import type { RedisUp } from "../../../model/facts.ts";
import type { Pod } from "../pod.ts";
import { Running } from "../running.ts";
import type { Sandbox } from "../sandbox.ts";
import { pause, until } from "../wait.ts";

export type Files = "RDB" | "AOF";
export type Held = "nothing ever" | "nothing after FLUSHALL" | "other keys";

export const BACKUP_KEYS = 1000;
/** Longer than the times that docker/boot/stop-note.sh allows a server after its hook. */
const STOPPED_MS = 5500;

export interface Restore {
  readonly way: string;
  readonly claim: "same" | "new" | "from a snapshot";
  readonly redis: RedisUp;
  /** the keys that a plain Redis loads from this volume */
  readonly plainKeys: number;
}

export interface Volumes {
  readonly createdAt: number;
  readonly promotedAt: number;
  readonly stoppedAt: number;
  readonly replid: string;
  readonly master: RedisUp;
  /** the replicas that nobody has touched */
  readonly replicas: Readonly<Record<"in sync" | "killed" | "behind", RedisUp>>;
  readonly restores: readonly Restore[];
}

const shell = (pod: Pod, command: string) => promisify(execFile)("sh", ["-ec", command], { cwd: pod.data });
const settingsFor = (files: Files) => ["--appendonly", files === "AOF" ? "yes" : "no", "--repl-diskless-sync-delay", "0"];
const fill = (pod: Pod, name: string, keys: number) =>
  pod.call("eval", `for i=1,${keys} do redis.call('SET','${name}'..i,i) end`, "0");

/** The servers without a boot script. */
class PlainServers {
  readonly #running = new Map<Pod, Running>();
  readonly #program: string;
  readonly #files: Files;

  constructor({ binary }: Sandbox, files: Files) {
    this.#program = join(binary.bin, `${binary.name}-server`);
    this.#files = files;
  }

  async start(pod: Pod, ...more: string[]) {
    const words = ["--bind", pod.ip, "--protected-mode", "no", ...settingsFor(this.#files), ...more];
    this.#running.set(pod, new Running(this.#program, words, pod.data, pod.environment(), join(pod.home, "plain.log")));
    await until("a loaded server", async () => (await pod.info("persistence")).loading === "0");
  }

  async stop(pod: Pod, signal: NodeJS.Signals = "SIGTERM") {
    this.#running.get(pod)?.signal(signal);
    await this.#running.get(pod)?.ended;
    this.#running.delete(pod);
  }

  async keysOn(pod: Pod) {
    await shell(pod, "cp -a . ../for-plain");
    await this.start(pod, "--dir", "../for-plain");
    const [keys] = await pod.call("dbsize");
    await this.stop(pod, "SIGKILL");
    return Number(keys);
  }

  kill() {
    for (const server of this.#running.values()) server.kill();
  }
}

async function untilReplicated(master: Pod, replicas: readonly Pod[]) {
  await master.call("publish", "__sentinel__:hello", "raises the offset");
  const offset = Number((await master.info("replication")).master_repl_offset);
  for (const replica of replicas) {
    const isComplete = async () => {
      const info = await replica.info("default");
      const hasFile = info.aof_rewrite_in_progress === "0" && info.aof_rewrite_scheduled === "0";
      return hasFile && info.master_link_status === "up" && Number(info.slave_repl_offset) >= offset;
    };
    await until("a complete replica", isComplete, 120_000);
  }
}

/** The hook needs only a running server, and the owner of its configuration. */
async function runHook(pod: Pod) {
  await shell(pod, `mkdir -p ${pod.home}/redis; touch ${pod.home}/redis/redis.conf`);
  await pod.preStop({ REDIS_HA_CLAIM_PATHS: pod.data });
  await shell(pod, `test -s .redis-ha-stop.rdb; rm -r ${pod.home}/redis`);
}

/** Starts the pod without a master, and ends it as the kubelet does. Returns what the handlers would have read. */
async function boot(pod: Pod, files: Files): Promise<RedisUp> {
  pod.startRedis(settingsFor(files), { env: { REDIS_HA_CLAIM_PATHS: pod.data } });
  await pod.up();
  const config = Object.entries(await pod.config("syslog-ident", "save")).flat();
  const fact = redisFact((await pod.call("info")).map((line) => line.trim()).join("\r\n"), config);
  pod.redis.signal("SIGTERM");
  await pod.redis.ended;
  pod.kill();
  if (fact?.report === undefined) throw new Error(`no boot report:\n${await pod.redis.log()}`);
  return fact;
}

/** What a person, or an init container, runs in the data folder. */
function copies(files: Files, whose: string, backup: Pod) {
  const name = files === "AOF" ? "appendonlydir" : "dump.rdb";
  const direct = ["-R", "-Rp"].flatMap((flags) => {
    const copy = `cp ${flags} ${backup.data}/${name} .`;
    const what = `${whose} backup, ${flags === "-Rp" ? "old" : "new"} times`;
    return [
      { way: `copied over the files: ${what}`, command: copy },
      { way: `fetched into an empty folder: ${what}`, command: `find . -mindepth 1 -delete; [ -n "$(ls -A)" ] || ${copy}` },
    ];
  });
  // As through an object store, whose download keeps the time of the upload.
  const twice = `mkdir ../store; cp -R ${backup.data}/${name} ../store; rm -r ./*; cp -Rp ../store/${name} .`;
  return [...direct, { way: `copied twice: ${whose} backup, new times that were then kept`, command: twice }];
}

/** @param scripts the boot scripts of another commit */
export async function makeVolumes(sandbox: Sandbox, files: Files, held: Held, scripts?: string): Promise<Volumes> {
  const plain = new PlainServers(sandbox, files);
  const newPod = () => sandbox.pod(undefined, scripts);
  const [retained, master, inSync, killed, behind] = await Promise.all([newPod(), newPod(), newPod(), newPod(), newPod()]);
  const hadKeys = held !== "nothing ever";
  const ways = [...copies(files, "another server's", retained), ...(hadKeys ? copies(files, "its own", behind) : [])];
  const targets = await Promise.all(ways.map(async (way) => ({ ...way, pod: await newPod() })));
  const staying = [inSync, killed, ...targets.map(({ pod }) => pod)];
  try {
    await plain.start(retained);
    await fill(retained, "foreign", BACKUP_KEYS);
    await plain.stop(retained);

    const createdAt = Date.now();
    await plain.start(master);
    const promotedAt = Date.now();
    await Promise.all([behind, ...staying].map((pod) => plain.start(pod, "--replicaof", master.ip, "6379")));
    await untilReplicated(master, [behind, ...staying]);
    if (hadKeys) await fill(master, "own", BACKUP_KEYS);
    await untilReplicated(master, [behind]);
    await plain.stop(behind);
    await pause(STOPPED_MS / 2);
    if (hadKeys) await master.call("flushall");
    if (held === "other keys") await fill(master, "later", 7);
    await untilReplicated(master, staying);
    const { master_replid: replid = "" } = await master.info("replication");
    await plain.stop(killed, "SIGKILL");
    await Promise.all([master, ...staying.filter((pod) => pod !== killed)].map(runHook));
    await Promise.all(staying.map((pod) => plain.stop(pod)));
    await plain.stop(master);
    const stoppedAt = Date.now();
    await pause(STOPPED_MS);

    const restores: Restore[] = [];
    const read = async (way: string, claim: Restore["claim"], pod: Pod) => {
      const plainKeys = await plain.keysOn(pod);
      const restore = { way, claim, plainKeys, redis: await boot(pod, files) };
      restores.push(restore);
      return restore;
    };
    for (const { way, command, pod } of targets) {
      await shell(pod, command);
      const first = await read(way, "same", pod);
      if (pod === targets[0]?.pod) restores.push({ ...first, way: `${way}, restarted`, redis: await boot(pod, files) });
    }
    const first = await read("a retained volume", "new", retained);
    restores.push({ ...first, way: "a retained volume, restarted", redis: await boot(retained, files) });
    // A stand-in for a CSI snapshot, which keeps the files and all their times.
    const earlier = hadKeys ? (await read("a PVC from a snapshot", "from a snapshot", behind)).redis : await boot(behind, files);
    const replicas = { "in sync": await boot(inSync, files), killed: await boot(killed, files), behind: earlier };
    return { createdAt, promotedAt, stoppedAt, replid, master: await boot(master, files), replicas, restores };
  } finally {
    plain.kill();
  }
}
