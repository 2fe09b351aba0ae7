/**
 * Builds the images redis-ha and redis-ha-boot without a container engine (docs/design/kubernetes.md). They have the same content as the
 * images from docker/Dockerfile.
 */
import { basename, join } from "node:path";
import { PROGRAM, ROOT } from "../bundle/bundle.ts";
import { PROGRAM_FILES } from "../bundle/for-image.ts";
import { copiesOf, copyOf, type Entry, EXECUTABLE, pack } from "./archive.ts";
import { compile } from "./compile.ts";
import { BUSYBOX_SOURCE, busyboxProgram, type DebianPackage, debianPackage, nodePackage } from "./inputs.ts";
import { type Architecture, PLATFORM } from "./names.ts";
import type { Image } from "./oci.ts";

const USER = "65532:65532";
const PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * The libraries that Node and TOOLS load. `name` is the Debian package, and `licence` another one with its licence text.
 */
const LIBRARIES: readonly { name: DebianPackage; folder: string; files: string[]; licence?: DebianPackage }[] = [
  {
    name: "libc6",
    folder: "lib",
    files: ["libc.so.6", "libdl.so.2", "libm.so.6", "libpthread.so.0", "libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"],
  },
  { name: "libgcc-s1", folder: "lib", files: ["libgcc_s.so.1"], licence: "gcc-12-base" },
  { name: "libstdc++6", folder: "usr/lib", files: ["libstdc++.so.6"], licence: "gcc-12-base" },
  { name: "libbsd0", folder: "usr/lib", files: ["libbsd.so.0"] },
  { name: "libcap2", folder: "lib", files: ["libcap.so.2"] },
  { name: "libcom-err2", folder: "lib", files: ["libcom_err.so.2"] },
  { name: "libgssapi-krb5-2", folder: "usr/lib", files: ["libgssapi_krb5.so.2"] },
  { name: "libk5crypto3", folder: "usr/lib", files: ["libk5crypto.so.3"] },
  { name: "libkeyutils1", folder: "lib", files: ["libkeyutils.so.1"] },
  { name: "libkrb5-3", folder: "usr/lib", files: ["libkrb5.so.3"] },
  { name: "libkrb5support0", folder: "usr/lib", files: ["libkrb5support.so.0"] },
  { name: "libmd0", folder: "usr/lib", files: ["libmd.so.0"] },
  { name: "libmnl0", folder: "usr/lib", files: ["libmnl.so.0"] },
  { name: "libnetfilter-conntrack3", folder: "usr/lib", files: ["libnetfilter_conntrack.so.3"] },
  { name: "libnfnetlink0", folder: "usr/lib", files: ["libnfnetlink.so.0"] },
  { name: "libpcre2-8-0", folder: "usr/lib", files: ["libpcre2-8.so.0"] },
  { name: "libselinux1", folder: "lib", files: ["libselinux.so.1"] },
  { name: "libtirpc3", folder: "lib", files: ["libtirpc.so.3"] },
];

/** The programs that the node agent runs. */
const TOOLS = [
  { name: "conntrack", file: "usr/sbin/conntrack" },
  { name: "iproute2", file: "bin/ss" },
  { name: "util-linux", file: "usr/bin/nsenter" },
] as const;

const copyright = (name: string): string => `usr/share/doc/${name}/copyright`;

/**
 * Builds the image redis-ha. The files of redis-ha have their own layer, so an upgrade does not pull Node again.
 * @param program the folder with the files that scripts/bundle/for-image.ts has built
 */
export async function serverImage(architecture: Architecture, program: string): Promise<Image> {
  const node = await nodePackage(architecture);
  const runtime = await pack([
    copyOf(join(node, "bin/node"), "usr/local/bin/node", EXECUTABLE),
    copyOf(join(node, "LICENSE"), copyright("node")),
    ...(await debianFiles(architecture)),
    copyOf(join(await debianPackage("base-files", architecture), "usr/lib/os-release"), "etc/os-release"),
    { path: "etc/passwd", content: `root:x:0:0:root:/:/\nredis-ha:x:${USER}:redis-ha:/:/\n` },
    { path: "etc/group", content: "root:x:0:\nredis-ha:x:65532:\n" },
    { path: "etc/nsswitch.conf", content: "hosts: files dns\n" },
    { path: "tmp", mode: 0o1777 },
  ]);
  const app = await pack(
    PROGRAM_FILES.map((name) => copyOf(join(program, name), `app/${name}`, name === PROGRAM ? EXECUTABLE : undefined)),
  );
  const config = {
    User: USER,
    Env: [PATH, "NODE_ENV=production"],
    Entrypoint: ["/usr/local/bin/node", `/app/${PROGRAM}`],
    Cmd: ["serve"],
  };
  return { architecture, config, layers: [runtime, app] };
}

async function debianFiles(architecture: Architecture): Promise<Entry[]> {
  const { cpu, loader } = PLATFORM[architecture];
  const system = `${cpu}-linux-gnu`;
  const entries = [copyOf(join(await debianPackage("libc6", architecture), "lib", system, basename(loader)), loader, EXECUTABLE)];
  for (const { name, folder, files, licence } of LIBRARIES) {
    const root = await debianPackage(name, architecture);
    entries.push(
      ...files.map((file) => copyOf(join(root, folder, system, file), join("lib", system, file))),
      ...(await recordsOf(name, architecture, licence)),
    );
  }
  for (const { name, file } of TOOLS)
    entries.push(
      copyOf(join(await debianPackage(name, architecture), file), `usr/local/bin/${basename(file)}`, EXECUTABLE),
      ...(await recordsOf(name, architecture)),
    );
  return entries;
}

/** A package's version for vulnerability scanners, and its licence. */
async function recordsOf(name: DebianPackage, architecture: Architecture, licence: DebianPackage = name): Promise<Entry[]> {
  return [
    copyOf(join(await debianPackage(name, architecture), "DEBIAN/control"), `var/lib/dpkg/status.d/${name}`),
    copyOf(join(await debianPackage(licence, architecture), copyright(licence)), copyright(name)),
  ];
}

/** The image redis-ha-boot. */
export async function bootImage(architecture: Architecture): Promise<Image> {
  const layer = await pack([
    { path: "install", content: await compile("docker/install.c", architecture), mode: EXECUTABLE },
    { path: "boot/guard", content: await compile("docker/guard/*.c", architecture), mode: EXECUTABLE },
    ...copiesOf(join(ROOT, "docker/boot"), "boot", EXECUTABLE),
    ...(await busyboxFiles(architecture)),
    copyOf(join(await debianPackage("musl-dev", architecture), copyright("musl-dev")), copyright("musl")),
  ]);
  return { architecture, config: { User: USER, Env: [PATH], Entrypoint: ["/install"] }, layers: [layer] };
}

/** The shell and the tools of the boot scripts, with their licences and the place of their source. */
async function busyboxFiles(architecture: Architecture): Promise<Entry[]> {
  const baseFiles = await debianPackage("base-files", architecture);
  const licences = ["GPL-2", "LGPL-2.1"].map((name) => `usr/share/common-licenses/${name}`);
  return [
    copyOf(await busyboxProgram(architecture), "boot/busybox", EXECUTABLE),
    ...(await recordsOf("busybox-static", architecture)),
    copyOf(join(await debianPackage("libc6", architecture), copyright("libc6")), copyright("libc6")),
    ...licences.map((path) => copyOf(join(baseFiles, path), path)),
    copyOf(BUSYBOX_SOURCE, "usr/share/doc/busybox-static/SOURCE"),
  ];
}
