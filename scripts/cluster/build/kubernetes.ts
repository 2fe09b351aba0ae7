import { copyFileSync, mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { SOURCES } from "../paths.ts";
import { COREDNS, KUBERNETES_COMMANDS } from "../versions.ts";
import { cached, sourceHash } from "./artifact.ts";
import { go, goBuild } from "./go.ts";

/** The commands that the binary contains. */
const COMMANDS = ["coredns", "etcd", ...KUBERNETES_COMMANDS];

const MAIN = join(SOURCES, "go", "kubernetes", "main.go");

/** With these flags the compiler writes no debug data, and collects garbage only when its heap exceeds 768 MiB. */
const LESS_WORK = "-dwarf=false -d=gcstart=768";
const QUICK = {
  // Turn off optimization and inlining, except in the standard library, whose garbage collector and TLS must be fast.
  buildFlags: [`-gcflags=all=-N -l ${LESS_WORK}`, `-gcflags=std=${LESS_WORK}`, `-p=${availableParallelism()}`],
  // Give each compiler one thread, because `-p` already starts one compiler per CPU.
  // Clear GOGC, because the flag `gcstart` works only with the default GOGC.
  env: { GOMAXPROCS: "1", GOGC: "" },
};

/** Tests and benchmarks use `optimized`. The demo uses `quick` when it must compile Kubernetes itself (docs/design/kubernetes.md). */
const BUILDS = {
  optimized: { name: "kubernetes", time: "7 to 16 minutes", download: ["mod", "tidy"], options: {} },
  quick: {
    name: "kubernetes-quick",
    time: "about 8 minutes",
    // Use `go list`, because `go mod tidy` would also download the modules for tests and for other operating systems.
    download: ["list", "-mod=mod", "."],
    options: QUICK,
  },
};
type Build = keyof typeof BUILDS;

/** Go downloads at most GOMAXPROCS modules at once, so a higher value makes the download faster. */
const PARALLEL_DOWNLOADS = { GOMAXPROCS: "16" };

/** Returns the path of a build, relative to the cache folder. */
export const kubernetesPath = (version: string, build: Build): string =>
  `bin/${BUILDS[build].name}-${version}-${sourceHash(MAIN)}`;

/** Builds Kubernetes, etcd and CoreDNS as one binary with a link for each command; returns their folder. */
export async function buildKubernetes(version: string, build: Build = "optimized"): Promise<string> {
  const { time, download, options } = BUILDS[build];
  return await cached({
    path: kubernetesPath(version, build),
    what: `build Kubernetes ${version} with etcd and CoreDNS (the first time: ${time} on 2 cores)`,
    make: async (target, log) => {
      const source = `${target}-source`;
      rmSync(source, { recursive: true, force: true });
      mkdirSync(source, { recursive: true });
      copyFileSync(MAIN, join(source, "main.go"));
      await writeModule(source, version, log);
      await go(download, { cwd: source, log, env: build === "quick" ? PARALLEL_DOWNLOADS : {} });
      const [major = "", minor = ""] = version.split(".");
      const stamp = "-X k8s.io/component-base/version.git";
      const flags = `${stamp}Version=v${version} ${stamp}Major=${major} ${stamp}Minor=${minor}`;
      mkdirSync(target);
      await goBuild(["."], join(target, "kubernetes"), { cwd: source, log, flags, ...options });
      for (const command of COMMANDS) symlinkSync("kubernetes", join(target, command));
      rmSync(source, { recursive: true });
    },
  });
}

/**
 * Writes a go.mod that requires k8s.io/kubernetes. Kubernetes finds its staging modules, such as k8s.io/api, through
 * `replace` lines in its own go.mod. Go ignores those lines in a dependency. So the new go.mod replaces each staging
 * module with its published version (v0.MINOR.PATCH).
 */
async function writeModule(source: string, version: string, log: string): Promise<void> {
  const options = { cwd: source, log };
  await go(["mod", "init", "redis-ha.test/kubernetes"], options);
  const answer = await go(["mod", "download", "-json", `k8s.io/kubernetes@v${version}`], options);
  const { GoMod } = JSON.parse(answer.stdout) as { GoMod: string };
  const requirements = readFileSync(GoMod, "utf8");
  const etcd = /go\.etcd\.io\/etcd\/client\/v3 (v\S+)/.exec(requirements)?.[1];
  if (etcd === undefined) throw new Error(`no etcd version in ${GoMod}`);
  const published = `v0.${version.split(".").slice(1).join(".")}`;
  const replaced = stagingModules(requirements).map((name) => `-replace=${name}=${name}@${published}`);
  const required = [
    `-require=k8s.io/kubernetes@v${version}`,
    `-require=go.etcd.io/etcd/server/v3@${etcd}`,
    `-require=github.com/coredns/coredns@v${COREDNS}`,
  ];
  await go(["mod", "edit", ...required, ...replaced], options);
}

/** The modules that Kubernetes' go.mod replaces with folders of its own repository. */
export function stagingModules(goMod: string): string[] {
  const names = [...goMod.matchAll(/^\s*(k8s\.io\/[a-z0-9-]+) v0\.0\.0(?:\s|$)/gm)].map((match) => match[1] ?? "");
  return [...new Set(names)].sort();
}
