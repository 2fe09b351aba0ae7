/** A real BuildKit daemon with its own socket and storage. It needs no Docker engine and no registry. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { env } from "node:process";
import { buildBuildKit } from "../../scripts/cluster/build/buildkit.ts";
import { installPackage } from "../../scripts/cluster/build/debian.ts";
import { debianRuntime } from "../../scripts/cluster/build/packages.ts";
import { imageArchive } from "../../scripts/cluster/images/catalog.ts";
import { baseImages, withoutDigests } from "../../scripts/cluster/images/project.ts";
import { BUILD_LOGS, PROJECT } from "../../scripts/cluster/paths.ts";
import { run, waitFor } from "../../scripts/cluster/process.ts";

export interface BuildKit {
  /** Builds a target of docker/Dockerfile, and returns the path of a docker-archive. */
  build(target: string): Promise<string>;
  stop(): Promise<void>;
}

const DOCKER_FOLDER = join(PROJECT, "docker");
const BUILD_MS = 900_000;

/** Returns the flags that replace the stage `base` by the stand-in for its image. The Dockerfile stays as it is. */
async function standInFlags(folder: string): Promise<string[]> {
  await installPackage("skopeo", "/usr/bin/skopeo");
  const [base = ""] = baseImages(withoutDigests(readFileSync(join(DOCKER_FOLDER, "Dockerfile"), "utf8")));
  const [layout, digest] = [join(folder, "base"), join(folder, "base.digest")];
  const flags = ["--dest-oci-accept-uncompressed-layers", `--digestfile=${digest}`];
  await run("skopeo", ["copy", ...flags, `docker-archive:${await imageArchive(base)}`, `oci:${layout}`]);
  return [`--oci-layout=stand-in=${layout}`, `--opt=context:base=oci-layout://stand-in@${readFileSync(digest, "utf8")}`];
}

/** Starts BuildKit with its files in `folder`, and waits until it answers. */
export async function startBuildKit(folder: string): Promise<BuildKit> {
  const programs = await buildBuildKit();
  const { runc } = await debianRuntime();
  const standIn = await standInFlags(folder);
  const address = `--addr=unix://${join(folder, "buildkitd.sock")}`;
  const buildctl = (...args: string[]): Promise<unknown> =>
    run(join(programs, "buildctl"), [address, ...args], { timeoutMs: BUILD_MS });

  const log = join(BUILD_LOGS, "buildkitd.log");
  const files = [`--root=${join(folder, "storage")}`, `--otel-socket-path=${join(folder, "otel.sock")}`];
  const worker = ["--containerd-worker=false", "--oci-worker-net=host"];
  const daemon = spawn(join(programs, "buildkitd"), [address, ...files, ...worker], {
    env: { ...env, PATH: `${runc}:${env.PATH}` },
    stdio: ["ignore", "ignore", openSync(log, "w")],
  });
  const ended = once(daemon, "exit");
  const stop = async (): Promise<void> => {
    daemon.kill();
    await ended;
  };
  try {
    const keepWaiting = (): boolean => daemon.exitCode === null;
    await waitFor({ what: "BuildKit", timeoutMs: 60_000, log, keepWaiting }, () => buildctl("debug", "workers"));
  } catch (error) {
    await stop();
    throw error;
  }

  const build = async (target: string): Promise<string> => {
    const archive = join(folder, `${target}.tar`);
    await buildctl(
      "build",
      "--frontend=dockerfile.v0",
      `--local=context=${PROJECT}`,
      `--local=dockerfile=${DOCKER_FOLDER}`,
      ...standIn,
      `--opt=target=${target}`,
      // Fail on the warnings that `docker build` would print about the Dockerfile.
      "--opt=build-arg:BUILDKIT_DOCKERFILE_CHECK=error=true",
      `--output=type=docker,name=${target},compression=uncompressed,dest=${archive}`,
    );
    return archive;
  };
  return { build, stop };
}
