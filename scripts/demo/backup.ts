/** The demo's last steps: lost data comes back from a file, and a lost namespace from the archive. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execPath } from "node:process";
import { bundle } from "../bundle/bundle.ts";
import { condaObstacle } from "../cluster/build/conda.ts";
import { kubeconfigPath } from "../cluster/cluster.ts";
import { MINIO } from "../cluster/object-store.ts";
import { run } from "../cluster/process.ts";
import { step } from "../cluster/progress.ts";
import { type Group, WHOLE_MS } from "../driver/group.ts";
import {
  archiveAt,
  type Comeback,
  loseAndReturn,
  quickstartWith,
  removeNamespace,
  startInNewNamespace,
} from "../driver/lost-namespace.ts";
import { startStore } from "../driver/store.ts";
import { waitUntil } from "../driver/wait.ts";
import { bold, green, line } from "./output.ts";

/** Returns the number of keys that came back. */
export async function showFile(group: Group): Promise<number> {
  const { where } = group.k8s;
  const access = "cluster" in where ? ["--kubeconfig", kubeconfigPath({ name: where.cluster })] : ["--context", where.context];
  const [program, folder] = [await bundle(), mkdtempSync(join(tmpdir(), "redis-ha-demo-"))];
  const redisHa = (...args: string[]): Promise<unknown> =>
    step(`redis-ha ${args.join(" ")}`, () =>
      run(execPath, [program, ...access, "-n", group.namespace, ...args], { cwd: folder }),
    );
  const ask = async (command: string): Promise<unknown> => await group.client.command(await group.throughService(), command);
  try {
    const before = await ask("DBSIZE");
    await redisHa("backup", group.cluster, "cache.rdb");
    await ask("FLUSHALL");
    line(`FLUSHALL: ${await ask("DBSIZE")} of ${before} keys are left`);
    await redisHa("restore", group.cluster, "--file", "cache.rdb", "--yes");
    const after = await waitUntil("the restored group", WHOLE_MS, () => ask("DBSIZE"));
    if (after !== before) throw new Error(`the restore brought back ${after} of ${before} keys`);
    line(green(`all ${after} keys are back`));
    return Number(after);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Uses a second group, and the client of the first. Returns undefined if no store can be started. */
export async function showArchive({ k8s, client }: Group): Promise<Comeback | undefined> {
  const { where } = k8s;
  const obstacle = condaObstacle(MINIO);
  if (!("cluster" in where) || obstacle !== undefined) {
    line(`skipped: ${obstacle ?? "the demo starts an S3 store only in the project's own cluster"} (docs/archive.md)`);
    return undefined;
  }
  await step("start MinIO", () => startStore(where.cluster));
  const namespace = `archived-${Date.now()}`;
  const manifest = quickstartWith(archiveAt(namespace));
  const group = await startInNewNamespace(k8s, client, namespace, manifest);
  const { comeback } = await loseAndReturn(group, manifest);
  const { acknowledgedWrites, lostWrites, writesPerSecond } = comeback;
  line(`the namespace was deleted by force at ${writesPerSecond} writes a second, and the same manifest was applied again`);
  line(
    `${green("the group is back")} with ${bold(`${acknowledgedWrites - lostWrites} of ${acknowledgedWrites}`)} acknowledged writes`,
  );
  await removeNamespace(k8s, namespace);
  return comeback;
}
