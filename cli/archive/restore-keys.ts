/**
 * `redis-ha restore --keys`: copies matching keys from a temporary server into the running group. The commands go through
 * the master's own redis-cli, so they need no password or network route. The batches are small, so clients get their turns.
 */
import { amountOf } from "../../model/servers/resources.ts";
import { plural } from "../../model/text/plural.ts";
import { EXIT, Problem } from "../exit.ts";
import { chooseMember } from "../inspect/client-command.ts";
import type { Target } from "../target.ts";
import { colorsFor, harmless, progress } from "../terminal.ts";
import { exportPod, withExportPod } from "./export-pod.ts";
import { type Group, idOf, type Member, readerOf } from "./group.ts";
import { archiveWords, askArchiver, askPlan, lastLines, type Place, placeOf } from "./in-pod.ts";
import { planKeys, planLines, quoted, restoreCommand, whyNoRoom } from "./key-plan.ts";
import { type Key, KeySource } from "./key-source.ts";
import { type AskingFlags, agreed, interruptible, printResult } from "./output.ts";
import { runInShell } from "./pod-shell.ts";
import { clientAsSystem, serverArguments, serverPath } from "./snapshot.ts";
import { type DataFiles, withServerOn } from "./temporary-server.ts";
import { iso, type Moment } from "./time.ts";

export interface KeyFlags extends AskingFlags {
  keys: string[];
  replace?: boolean;
  timeout: number;
}

const AGAIN = "the same command brings back the keys that are still missing";

export function restoreKeys(target: Target, group: Group, source: Moment | DataFiles, flags: KeyFlags): Promise<void> {
  const master = chooseMember(group, undefined);
  const seconds = flags.timeout;
  return interruptible(seconds, AGAIN, async (signal) => {
    const copyFrom = async (place: Place, name: string, load?: () => Promise<unknown>): Promise<void> => {
      const keySource = await progress(`loading ${name}`, KeySource.open(target, place, flags.keys, signal));
      try {
        await load?.();
        return await copyKeys({ target, group, master, signal }, keySource, name, flags);
      } finally {
        keySource.close();
      }
    };
    if (typeof source === "object")
      return await withServerOn(target, { group, like: master, files: source, seconds }, signal, (at) =>
        copyFrom(at, source.name),
      );
    const reader = readerOf(group);
    // With the master's image, the temporary server refuses what the master could not load.
    const [{ last }, settings, program] = await Promise.all([
      askPlan(target, group, reader, source, signal),
      serverArguments(target, master),
      serverPath(target, master),
    ]);
    const manifest = exportPod(group, { ...reader, redis: master.redis, serverPath: program }, settings, seconds);
    const words = ["export", "--load-only", ...archiveWords(group, source)];
    return await withExportPod(target, group.namespace, manifest, signal, (at) =>
      copyFrom(at, `the archive, up to the write at ${iso(last.at)}`, () =>
        askArchiver(target, at, words, `in pod ${at.pod}`, { signal }),
      ),
    );
  });
}

interface Destination {
  readonly target: Target;
  readonly group: Group;
  readonly master: Member;
  readonly signal: AbortSignal;
}

const SIZES = `EVAL "local r = {} for i, k in ipairs(KEYS) do r[i] = redis.call('MEMORY', 'USAGE', k) or 0 end return r"`;

async function copyKeys(to: Destination, source: KeySource, name: string, flags: KeyFlags): Promise<void> {
  const { group, master } = to;
  const replaces = flags.replace === true;
  const found = await progress("looking for the keys", source.find(flags.keys));
  const questions = [...batchesOf(found.keys)].flatMap((keys) => [
    `SELECT ${keys[0]?.db}`,
    `${SIZES} ${keys.length} ${keys.map((key) => quoted(key.name)).join(" ")}`,
  ]);
  const replies: string[] = [];
  const asking = send(to, [`EVAL "return redis.call('INFO', 'memory')" 0`, ...questions], (reply) => replies.push(reply));
  await progress(`comparing with ${master.name}`, asking);
  const [memory = "", ...sizes] = replies.filter((reply) => reply !== OK);
  const { plan, chosen } = planKeys(
    found,
    sizes.flatMap((line) => line.split(",").map(Number)),
    replaces,
  );
  const noRoom = whyNoRoom(plan, memory, amountOf(master.redis, master.pod.spec, "limits", "memory") / 1000);
  if (noRoom !== undefined) throw new Problem(noRoom, EXIT.refused);
  const planned = { ...idOf(group), source: name, ...plan };
  const lines = planLines(group.name, name, plan, replaces);
  if (!(await agreed({ ...flags, ...(chosen.length === 0 && { yes: true }) }, planned, lines, "Bring them back?"))) return;

  let restored = 0;
  async function* commands(): AsyncGenerator<string> {
    for (const keys of batchesOf(chosen)) {
      const dumps = (await source.dump(keys)).flatMap(([expiresAt, value], at) =>
        value === null ? [] : { name: keys[at]?.name as Buffer, expiresAt, value },
      );
      // WAIT lets the replicas keep up.
      yield [
        `SELECT ${keys[0]?.db}`,
        ...(dumps.length === 0 ? [] : [restoreCommand(dumps, replaces)]),
        `WAIT ${group.members.filter((one) => one.isReady && !one.isMaster).length} 1000`,
      ].join("\n");
    }
  }
  let isSelecting = true;
  const copying = send(to, commands(), (reply) => {
    if (!isSelecting) restored += reply.split(",").filter((one) => one === OK).length;
    isSelecting = /^\d+$/.test(reply);
  });
  await progress(() => `${restored} of ${chosen.length} keys are back`, copying);
  printResult(flags, { ...planned, outcome: "done", restored }, [
    `${colorsFor().green("done")}: ${plural(restored, "key")} restored`,
  ]);
}

const BATCH = { keys: 500, bytes: 1024 * 1024 } as const;

function* batchesOf(keys: readonly Key[]): Generator<Key[]> {
  let [batch, bytes] = [[] as Key[], 0];
  for (const key of keys) {
    if (batch.length > 0 && (batch[0]?.db !== key.db || batch.length >= BATCH.keys || bytes + key.bytes > BATCH.bytes)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(key);
    bytes += key.bytes;
  }
  if (batch.length > 0) yield batch;
}

const OK = '"OK"';
/** If the master's container or node ends while input waits for it, the API server keeps the connection open. */
const SILENCE_MS = 20_000;
/** Each piece that the pod takes is a sign of life, also within one large value. */
const PIECE_BYTES = 256 * 1024;

/** @throws Problem at the first error, unless it says that a client has written the key meanwhile */
async function send(
  { target, master, signal }: Destination,
  commands: AsyncIterable<string> | Iterable<string>,
  onReply: (reply: string) => void,
): Promise<void> {
  let [unanswered, rest] = [0, ""];
  const silent = new AbortController();
  const watchdog = setTimeout(() => unanswered > 0 && silent.abort(new Error(`no reply for ${SILENCE_MS / 1000} s`)), SILENCE_MS);
  async function* stdin(): AsyncGenerator<Buffer> {
    for await (const lines of commands) {
      unanswered += lines.split("\n").length;
      for (let left = Buffer.from(`${lines}\n`); left.length > 0; left = left.subarray(PIECE_BYTES)) {
        watchdog.refresh();
        yield left.subarray(0, PIECE_BYTES);
      }
    }
  }
  const stdout = (piece: Buffer): void => {
    watchdog.refresh();
    const lines = (rest + piece).split("\n");
    rest = lines.pop() ?? "";
    for (const reply of lines) {
      if (/^ERROR,"(?!BUSYKEY)/.test(reply)) throw new Error(harmless(reply.slice("ERROR,".length)));
      unanswered -= 1;
      onReply(reply);
    }
  };
  const place = placeOf(master.pod, master.redis.name);
  const streams = { stdin: stdin(), stdout, signal: AbortSignal.any([signal, silent.signal]) };
  const why = await runInShell(target, place, clientAsSystem("--csv"), streams)
    .then(
      ({ code, errors }) => (code === 0 && unanswered === 0 ? undefined : lastLines(errors) || "it has ended"),
      (error: Error) => (signal.aborted || error instanceof Problem ? Promise.reject(error) : error.message),
    )
    .finally(() => clearTimeout(watchdog));
  if (why !== undefined)
    throw new Problem(`pod ${master.name} has not taken all commands: ${why}\nWhen the group has a master, ${AGAIN}`);
}
