/**
 * Runs the real boot scripts with real servers, but without Kubernetes. Each "pod" consists of a loopback address and a
 * folder. The scripts run in the boot image's BusyBox, as in a pod. A stand-in for `guard resolve` replaces the headless
 * sentinel Service. Closing the sandbox kills the processes of all pods.
 */
import { execFile } from "node:child_process";
import { chmod, cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { INJECTED } from "../../model/names.ts";
import { busyboxBinary, type ServerBinary } from "../servers/install.ts";
import { reserveNetwork } from "../servers/network.ts";
import type { Login } from "./ask.ts";
import { DOCKER_FOLDER } from "./docker-folder.ts";
import { guardBinary } from "./guard-binary.ts";
import { Pod } from "./pod.ts";
import { collectLogs, runningTest } from "./running-test.ts";
import { refuseWildcardListeners } from "./wildcard.ts";

const run = promisify(execFile);
const scripts = join(DOCKER_FOLDER, "boot");

/** The shell and the tools of the user's image: those of Debian, those of Alpine, or none. */
export type Shell = "dash" | "ash" | "none";

/** The password has special characters, to reveal quoting bugs in shell code, configuration files and patterns. */
export const PASSWORD = `p"a\\ss 'w$o#r*d\``;

export class Sandbox {
  readonly #folder: string;
  /** the prefix of the IP addresses of all pods */
  readonly #network: string;
  readonly #ipv6: boolean;
  readonly #pods: Pod[] = [];
  readonly #test = runningTest.getStore();
  readonly binary: ServerBinary;
  readonly shell: Shell;
  readonly password: string;
  /** the TLS settings of all pods of the sandbox; undefined: no TLS */
  tls: Login["tls"];

  private constructor(folder: string, binary: ServerBinary, shell: Shell, password: string, network: string, ipv6: boolean) {
    this.#folder = folder;
    this.binary = binary;
    this.shell = shell;
    this.password = password;
    this.#network = ipv6 ? `fd99:${network.replaceAll(".", ":")}::` : `${network}.`;
    this.#ipv6 = ipv6;
    this.#test?.openSandboxes.add(this);
  }

  /** @param options `ipv6`: the pods have IPv6 addresses, which needs the rights of root */
  static async make(
    binary: ServerBinary,
    shell: Shell = "dash",
    password = PASSWORD,
    { ipv6 = false }: { readonly ipv6?: boolean } = {},
  ): Promise<Sandbox> {
    const folder = await mkdtemp(join(tmpdir(), "redis-ha-boot-"));
    const sandbox = new Sandbox(folder, binary, shell, password, await reserveNetwork(), ipv6);
    await mkdir(join(folder, "fake"));
    await writeFile(join(folder, "addresses"), "");
    await sandbox.fake("resolver", `exec /bin/cat ${folder}/addresses`);
    if (shell === "ash") await sandbox.#applets();
    return sandbox;
  }

  /** Adds or removes a pod's IPv6 address on the loopback interface. For IPv4, all of 127.0.0.0/8 is already there. */
  async #assign(change: "replace" | "delete", ip: string): Promise<void> {
    if (this.#ipv6) await run("ip", ["-6", "address", change, `${ip}/128`, "dev", "lo"]);
  }

  /** Adds a program that comes first in PATH. */
  async fake(name: string, body: string): Promise<void> {
    const path = join(this.#folder, "fake", name);
    await writeFile(path, `#!/bin/sh\n${body}\n`);
    await chmod(path, 0o755);
  }

  /** Creates a link for each BusyBox command, as in an Alpine image. The links replace /usr/bin and /bin in PATH. */
  async #applets(): Promise<void> {
    const busybox = await busyboxBinary();
    const folder = join(this.#folder, "applets");
    await mkdir(folder);
    const { stdout } = await run(busybox, ["--list"]);
    for (const applet of stdout.trim().split("\n")) await symlink(busybox, join(folder, applet));
  }

  get path(): string {
    const system = { dash: ["/usr/bin", "/bin"], ash: [join(this.#folder, "applets")], none: [] }[this.shell];
    return [join(this.#folder, "fake"), this.binary.bin, ...system].join(":");
  }

  /** @param otherScripts a folder with the scripts and the guard of another commit */
  async pod(slot?: string, otherScripts?: string): Promise<Pod> {
    const number = this.#pods.length + 1;
    const home = join(this.#folder, `pod${number}`);
    const pod = new Pod(this, `${this.#network}${number}`, home, number);
    this.#pods.push(pod);
    await this.#assign("replace", pod.ip);
    await cp(otherScripts ?? scripts, join(home, "bin"), { recursive: true });
    for (const name of ["redis", "sentinel", "data", "info"]) await mkdir(join(home, name));
    await writeFile(join(home, "termination-log"), "");
    await this.#relocate(join(home, "bin"));
    await symlink(await busyboxBinary(), join(home, "bin/busybox"));
    if (otherScripts === undefined) await symlink(await guardBinary(), join(home, "bin/guard"));
    if (slot !== undefined) await pod.giveSlot(slot);
    return pod;
  }

  /** The first line of each script names the place of BusyBox in a real pod. */
  async #relocate(folder: string): Promise<void> {
    const [inPod, here] = [`#!${INJECTED.busybox} `, `#!${join(folder, "busybox")} `];
    for (const entry of await readdir(folder, { withFileTypes: true, recursive: true })) {
      if (!entry.isFile()) continue;
      const file = join(entry.parentPath, entry.name);
      const text = await readFile(file, "utf8");
      if (text.startsWith(inPod)) await writeFile(file, text.replace(inPod, here));
    }
  }

  /** Sets the addresses to which the sentinel Service resolves. */
  async publish(pods: readonly Pod[]): Promise<void> {
    await writeFile(join(this.#folder, "addresses"), pods.map(({ ip }) => `${ip}\n`).join(""));
  }

  async close(): Promise<void> {
    this.#test?.openSandboxes.delete(this);
    try {
      await refuseWildcardListeners();
    } finally {
      for (const pod of this.#pods) pod.kill();
      for (const { ip } of this.#pods) await this.#assign("delete", ip);
      if (this.#test !== undefined) await collectLogs(this.#folder, this.#test);
      await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 });
    }
  }
}
