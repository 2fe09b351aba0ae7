/** MinIO from conda-forge, as the S3 store of the demo and the tests. */
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { type CondaPackages, condaPrefix } from "./build/conda.ts";
import { writeArchive } from "./images/archive.ts";

export const MINIO: CondaPackages = { "minio-server": "2025.01.20.14.49.07" };
export const MINIO_IMAGE = "registry.invalid/minio:2025";

/** The program is linked statically, so the image needs nothing else. */
export async function makeMinioImage(target: string, log: string): Promise<void> {
  const root = `${target}-root`;
  mkdirSync(root);
  copyFileSync(join(await condaPrefix(MINIO), "bin", "minio"), join(root, "minio"));
  await writeArchive(
    root,
    [MINIO_IMAGE],
    { Entrypoint: ["/minio"], Env: ["MINIO_UPDATE=off", "MINIO_BROWSER=off"] },
    target,
    log,
  );
}
