/**
 * Faults that make a master busy, but not lost. A run fails if the master is replaced, or if the guard beside the
 * master (docs/guard.md) pauses writes.
 */
import { loadavg } from "node:os";
import { limitWrites } from "../../../scripts/cluster/containers.ts";
import { say, waitUntil } from "../../../scripts/driver/wait.ts";
import { guardLines, LONG_SCRIPT, untilArmed } from "../../../test/e2e/lib/guard.ts";
import type { Faults, MatrixFault, Scene } from "../fault.ts";
import { nameOf, seconds, victimPid } from "./steps.ts";

const REPLY_MS = 14_000;
const LOOPS = 7;
/** A Lua script that writes a value of 250 MB. The write is not replicated, so only the master needs the memory. */
const FILL = "redis.set_repl(redis.REPL_NONE) return redis.call('setrange', KEYS[1], '250000000', 'x')";
const LARGE_KEYS = Array.from({ length: 20 }, (_, at) => `large:${at}`);
const DISK_BYTES_PER_S = 100_000;

async function send({ stack, client, ip }: Scene, ...command: readonly string[]): Promise<unknown> {
  const [answer] = await client.commands(await stack.group.at(ip), [command], REPLY_MS);
  if (answer === undefined || "error" in answer) throw new Error(`${command[0]}: ${answer?.error}`);
  return answer.reply;
}

async function untilSaved(scene: Scene): Promise<void> {
  await waitUntil("the end of the child process", 180_000, async () => {
    if (/(in_progress|scheduled):1/.test(String(await send(scene, "INFO", "persistence")))) throw new Error("it still writes");
  });
}

function busy(what: string, act: (scene: Scene) => Promise<unknown>): MatrixFault {
  return {
    what,
    allowed: "none",
    act: async (scene) => {
      const { stack, pod } = scene;
      const state = async (): Promise<string> => {
        const pauses = (await guardLines(stack.group, pod)).filter((line) => line.includes("pauses writes"));
        // Include the replication ID, which changes with each promotion. The pod name alone would not reveal that the
        // master was demoted and promoted again.
        const history = /master_replid:\w+/.exec(String(await send(scene, "INFO", "replication")));
        return `master ${(await stack.master()).pod}, ${history}, ${pauses.length} pauses`;
      };
      await untilArmed(stack.group);
      const before = await state();
      await act(scene);
      // Wait, so that a failover that has just begun can finish and is noticed.
      await seconds(5);
      const after = await state();
      if (after !== before) throw new Error(`a needless failover or pause. Before: ${before}. After: ${after}`);
    },
  };
}

/**
 * Loads the CPU with endless loops. The loops run in the Redis containers, so they compete with the servers and guards.
 * If the loops had their own cgroup, the kernel's CPU weights could shield the servers from the load.
 */
function loaded(minutes: number): MatrixFault {
  return busy(`${LOOPS} endless loops in each Redis container for ${minutes} min`, async ({ stack, note }) => {
    const script = `for _ in $(seq ${LOOPS}); do timeout ${minutes}m sh -c 'while :; do :; done' >/dev/null 2>&1 & done`;
    for (const pod of await stack.group.pods())
      await stack.k8s.kubectl(["-n", stack.namespace, "exec", nameOf(pod), "-c", "redis", "--", "sh", "-c", script]);
    for (let minute = 1; minute <= minutes; minute += 1) {
      await seconds(60);
      say(`minute ${minute} of ${minutes}, load ${loadavg()[0]?.toFixed(0)}`);
    }
    note(`load ${loadavg()[0]?.toFixed(0)}`);
  });
}

export const BUSY: Faults = {
  "script-9": busy("a script of 9 s", (scene) => send(scene, ...LONG_SCRIPT)),
  "sleep-4": busy("DEBUG SLEEP 4", (scene) => send(scene, "DEBUG", "SLEEP", "4")),
  "fork-5gb": busy("BGSAVE of 5 GB", async (scene) => {
    for (const key of LARGE_KEYS) await send(scene, "EVAL", FILL, "1", key);
    await untilSaved(scene);
    await send(scene, "BGSAVE");
    await untilSaved(scene);
    scene.note(String(/latest_fork_usec:\d+/.exec(String(await send(scene, "INFO", "stats")))));
    await send(scene, "UNLINK", ...LARGE_KEYS);
  }),
  "slow-disk": busy("an fsync of the append-only file takes 8 s", async (scene) => {
    const pid = await victimPid(scene);
    await send(scene, "CONFIG", "SET", "appendonly", "yes", "appendfsync", "always");
    await untilSaved(scene);
    limitWrites(pid, DISK_BYTES_PER_S);
    try {
      await send(scene, "EVAL", "return redis.call('set', 'large', string.rep('x', ARGV[1]))", "0", `${8 * DISK_BYTES_PER_S}`);
    } finally {
      limitWrites(pid, 0);
    }
    await send(scene, "CONFIG", "SET", "appendonly", "no", "appendfsync", "everysec");
  }),
  "load-1": loaded(1),
  "load-30": loaded(30),
};
