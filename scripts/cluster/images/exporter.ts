/** Stand-ins for the images of redis_exporter. Like the originals, they have only the program, and a numeric user. */
import { copyFileSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { EXPORTER } from "../../../model/settings/exporter.ts";
import { goInstall } from "../build/go.ts";
import { monitoringProgram } from "../build/monitoring.ts";
import { run } from "../process.ts";
import { writeArchive } from "./archive.ts";

/** Another version than the default, for the test in which a user chooses the image. */
export const EXPORTER_IMAGE = "docker.io/oliver006/redis_exporter:v1.45.0";

const CONFIG = { Entrypoint: ["/redis_exporter"], User: "59000:59000" };

/** Debian's build of the same version, with the host's C library. */
export async function makeExporterImage(target: string, log: string): Promise<void> {
  const root = `${target}-root`;
  const program = await monitoringProgram("prometheus-redis-exporter");
  const libraries = (await run("ldd", [program])).stdout.match(/\/\S+/g) ?? [];
  for (const library of libraries) {
    mkdirSync(join(root, dirname(library)), { recursive: true });
    copyFileSync(library, join(root, library));
  }
  copyFileSync(program, join(root, "redis_exporter"));
  await writeArchive(root, [EXPORTER_IMAGE], CONFIG, target, log);
}

/** The image that the webhook adds by default, compiled from the source of that version. */
export async function makeDefaultExporterImage(target: string, log: string): Promise<void> {
  const root = `${target}-root`;
  await goInstall(["github.com/oliver006/redis_exporter"], EXPORTER.version, root, { log });
  await writeArchive(root, [EXPORTER.image], CONFIG, target, log);
}
