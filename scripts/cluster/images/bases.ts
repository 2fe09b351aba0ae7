import { copyFileSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { busyboxProgram } from "../../release/inputs.ts";
import { PROJECT } from "../paths.ts";
import { run } from "../process.ts";
import { ARCHITECTURE } from "../versions.ts";
import { writeArchive } from "./archive.ts";
import { debianRootfs } from "./rootfs.ts";

const PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * Makes a substitute for the image node:24-bookworm-slim: Debian with the project's own Node, without npm. Its apt uses
 * the host's mirror.
 */
export async function makeNodeImage(tags: readonly string[], target: string, log: string): Promise<void> {
  const root = `${target}-root`;
  await debianRootfs("bookworm", ["libstdc++6", "libatomic1"], root, log, true);
  // Let apt stay root. In an unprivileged image build, apt cannot switch to its sandbox user.
  writeFileSync(join(root, "etc/apt/apt.conf.d/build"), 'APT::Sandbox::User "root";\n');
  const node = realpathSync(join(PROJECT, "node_modules", ".bin", "node"));
  copyFileSync(node, join(root, "usr/local/bin/node"));
  copyFileSync(join(node, "..", "..", "LICENSE"), join(root, "usr/local/LICENSE"));
  await run("chroot", [root, "useradd", "--uid", "1000", "--user-group", "--shell", "/bin/bash", "--create-home", "node"], {
    log,
  });
  const version = await run("chroot", [root, "node", "--version"], { log });
  const env = [PATH, `NODE_VERSION=${version.stdout.trim().slice(1)}`];
  await writeArchive(root, tags, { Env: env, Cmd: ["node"] }, target, log);
}

/** Makes a substitute for the haproxy image: Debian's package with the same command line and an unprivileged user. */
export async function makeHaproxyImage(tags: readonly string[], target: string, log: string): Promise<void> {
  const root = `${target}-root`;
  await debianRootfs("bookworm", ["haproxy"], root, log);
  const command = ["haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"];
  await writeArchive(root, tags, { Env: [PATH], Cmd: command, User: "99:99" }, target, log);
}

/** Makes a substitute for the busybox image from Debian's static build. */
export async function makeBusyboxImage(tags: readonly string[], target: string, log: string): Promise<void> {
  const root = `${target}-root`;
  for (const folder of ["bin", "etc", "tmp"]) mkdirSync(join(root, folder), { recursive: true });
  copyFileSync(await busyboxProgram(ARCHITECTURE), join(root, "bin/busybox"));
  const { stdout } = await run(join(root, "bin/busybox"), ["--list"], { log });
  for (const applet of stdout.split("\n").filter((name) => name !== "" && name !== "busybox"))
    symlinkSync("busybox", join(root, "bin", applet));
  writeFileSync(join(root, "etc/passwd"), "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n");
  writeFileSync(join(root, "etc/group"), "root:x:0:\nnobody:x:65534:\n");
  await writeArchive(root, tags, { Env: ["PATH=/bin"], Cmd: ["sh"] }, target, log);
}
