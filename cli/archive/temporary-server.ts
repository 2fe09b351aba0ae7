/** Loads an RDB file, or the files that a former master has kept, into the server of a temporary pod. */
import { PassThrough } from "node:stream";
import { INJECTED, REDIS_PORT } from "../../model/names.ts";
import { KEPT_FILES } from "../../model/servers/kept-files.ts";
import { lineOf } from "../../model/text/shell.ts";
import { EXIT, Problem } from "../exit.ts";
import type { Target } from "../target.ts";
import { progress } from "../terminal.ts";
import { withBootScripts } from "./boot-scripts.ts";
import { exportPod, SERVER, withExportPod } from "./export-pod.ts";
import type { Group, Member } from "./group.ts";
import { lastLines, type Place, placeOf, runIn } from "./in-pod.ts";
import { runInShell } from "./pod-shell.ts";
import type { OpenRdb } from "./rdb-file.ts";
import { serverArguments, serverPath } from "./snapshot.ts";

/** Files for a server's data folder. */
export interface DataFiles {
  readonly name: string;
  /** the pod that has kept them */
  readonly pod?: string;
  /** a script that reads them from its input into the current folder */
  readonly unpack: string;
  readonly content: (signal: AbortSignal) => AsyncIterable<Buffer>;
  /** the arguments with which a server loads them */
  readonly settings: readonly string[];
}

export const filesOfRdb = ({ name, content }: OpenRdb): DataFiles => ({
  name,
  unpack: `${INJECTED.busybox} cat >dump.rdb`,
  content: () => content,
  settings: [],
});

/** Prints when the files were kept, their folder, the name of the snapshot, and the settings that load them; nothing if there are none. */
const FIND_KEPT = withBootScripts(`
get() { cli 10 "$HA_LOCAL" "$HA_PORT" config get "$1" | sed -n 2p; }
cd "$(get dir)/${KEPT_FILES.folder}" 2>/dev/null || exit 0
stat -c %Y . && pwd && get dbfilename
folder=$(get appenddirname) name=$(get appendfilename)
[ ! -e "./$folder/$name\${folder:+.manifest}" ] || printf '%s\\n' --appendonly yes --appendfilename "$name" \${folder:+--appenddirname "$folder"}`);

/** @param wanted a pod's name; otherwise the files that were kept last are chosen */
export async function keptFiles(target: Target, { name, members }: Group, wanted: unknown): Promise<DataFiles> {
  const pod = typeof wanted === "string" ? wanted : undefined;
  const asked = members.filter((member) => pod === undefined || member.name === pod);
  const found = await Promise.all(
    asked.map(async (member) => {
      const place = placeOf(member.pod, member.redis.name);
      const [at = "", folder = "", snapshot = "", ...settings] = (await runInShell(target, place, FIND_KEPT)).output
        .trim()
        .split("\n");
      return { place, at: Number(at), folder, snapshot, settings };
    }),
  );
  const [newest] = found.filter(({ at }) => at > 0).sort((a, b) => b.at - a.at);
  if (newest === undefined)
    throw new Problem(`no running pod ${pod === undefined ? "" : `${pod} `}of ${name} has kept files`, EXIT.refused);
  const { place, folder, snapshot, settings } = newest;
  const content = (signal: AbortSignal): AsyncIterable<Buffer> => {
    const archive = new PassThrough();
    const stdout = (piece: Buffer): Promise<void> => new Promise((resolve) => archive.write(piece, () => resolve()));
    runIn(target, place, [INJECTED.busybox, "tar", "-cC", folder, "."], { stdout, signal }).then(
      ({ code, errors }) => (code === 0 ? archive.end() : archive.destroy(new Problem(lastLines(errors)))),
      (error: Error) => archive.destroy(error),
    );
    return archive;
  };
  const unpack = `${INJECTED.busybox} tar -xo && { ${lineOf([INJECTED.busybox, "mv", `./${snapshot}`, "dump.rdb"])} 2>/dev/null || true; }`;
  return { name: `the files that ${place.pod} has kept`, pod: place.pod, unpack, content, settings };
}

/** The boot container lets every user write into its parent. */
export const DATA_FOLDER = `${INJECTED.mountPath}/redis/data`;
const AWAIT_FILES = `until [ -e ${DATA_FOLDER}/.complete ]; do ${INJECTED.busybox} sleep 0.1; done; exec "$@"`;

/**
 * Runs `work` with a server that loads the files, and always removes its pod. The server is a replica without a master, so
 * it keeps the keys that have expired.
 * @param like the pod whose image and modules the server gets
 */
export async function withServerOn<T>(
  target: Target,
  { group, like, files, seconds }: { group: Group; like: Member; files: DataFiles; seconds: number },
  signal: AbortSignal,
  work: (server: Place) => Promise<T>,
): Promise<T> {
  const [settings, program] = await Promise.all([serverArguments(target, like), serverPath(target, like)]);
  const boot = like.pod.spec?.initContainers?.find(({ name }) => name === INJECTED.bootContainer);
  const volumeMounts = [{ name: INJECTED.volume, mountPath: INJECTED.mountPath }];
  const helper = { ...boot, name: INJECTED.bootContainer, env: [], volumeMounts };
  const args = [...settings, ...files.settings, "--dir", DATA_FOLDER, "--replicaof", "127.0.0.1", String(REDIS_PORT + 1)];
  const manifest = exportPod(group, { ...like, archiver: helper, serverPath: program }, args, seconds);
  const [server] = manifest.spec.containers;
  const waiting = { ...server, command: [INJECTED.busybox, "sh", "-c", AWAIT_FILES, SERVER, ...(server?.command ?? [])] };
  const spec = { ...manifest.spec, initContainers: [helper], containers: [waiting] };
  return await withExportPod(target, group.namespace, { ...manifest, spec }, signal, async (place) => {
    const script = `${INJECTED.busybox} mkdir ${DATA_FOLDER} && cd ${DATA_FOLDER} && ${files.unpack} && : >.complete`;
    const sending = runIn(target, place, [INJECTED.busybox, "sh", "-c", script], { stdin: files.content(signal), signal });
    const { code, errors } = await progress(`sending ${files.name} to pod ${place.pod}`, sending);
    if (code !== 0) throw new Problem(`pod ${place.pod} cannot store ${files.name}: ${lastLines(errors)}`);
    return await work(place);
  });
}
