/** `redis-ha backup GROUP|URL FILE [--to TIME]`: writes the data of a group or an archive to an RDB file. */
import { Command } from "commander";
import type { LastWrite } from "../../model/archive/archiver.ts";
import { INJECTED } from "../../model/names.ts";
import { type StoreLocation, shortLocation } from "../../model/settings/archive-settings.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { groupName, onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { bytes, colorsFor, progress } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { archiverImage } from "./archiver-image.ts";
import { ANY_SOURCE, exportPod, templateFor, withExportPod } from "./export-pod.ts";
import { findGroup, firstMember, type Group, idOf, type Member, readerOf, restorationOf } from "./group.ts";
import { archiveWords, askArchiver, askPlan, runIn } from "./in-pod.ts";
import { withServer } from "./keys/connect.ts";
import { exportLocally } from "./local-export.ts";
import { agreeToOverwrite, interruptible, type OutputFlags, printResult, say } from "./output.ts";
import { type RdbFile, STANDARD, saveRdb } from "./rdb-file.ts";
import { serverArguments, serverPath, snapshotOf } from "./snapshot.ts";
import { GROUP_OR_URL, storeNamed } from "./store-url.ts";
import { DATA_FOLDER, keptFiles, withServerOn } from "./temporary-server.ts";
import { iso, type Moment, readMoment, TIME_FORMS } from "./time.ts";

interface Flags extends TargetFlags, OutputFlags {
  to?: string;
  kept?: string | true;
  server?: string;
  image?: string;
  secret?: string;
  serviceAccount?: string;
  yes?: boolean;
  timeout: number;
}

type Saved = RdbFile & { readonly pod?: string; readonly lastWrite?: string | undefined };

export function backupCommand(): Command {
  return withTarget(
    new Command("backup")
      .argument("<group>", GROUP_OR_URL)
      .argument("<file>", "RDB file to write; NAME.gz is gzipped, and - is standard output"),
  )
    .option("--to <time>", `the data as it was then, from the archive: ${TIME_FORMS}`)
    .option("--kept [pod]", "from a former master's kept files (default: the newest)")
    .option("--server <program>", "with a URL: the local server that loads it (default: redis-server or valkey-server on PATH)")
    .option("--image <image>", "with a URL: load it in a temporary pod with this image of Redis or Valkey instead")
    .option("--secret <name>", "with --image: the Secret with the store's credentials")
    .option("--service-account <name>", "with --image: the pod's service account, for a workload identity")
    .option("-y, --yes", "overwrite the file without asking, as without a terminal")
    .option("--timeout <seconds>", "how long the backup may take", wholeNumber, 3600)
    .option("--json", "print the result as JSON")
    .action((group: string, file: string, flags: Flags) => runCommand(() => backup(group, file, flags)));
}

async function backup(text: string, file: string, flags: Flags): Promise<void> {
  const moment = flags.to === undefined ? undefined : readMoment(flags.to, Date.now());
  const location = storeNamed(text);
  checkFlags(flags, location);
  const save = async (name: string, id: object, work: (signal: AbortSignal) => Promise<Saved>): Promise<void> => {
    await agreeToOverwrite(file, flags);
    const saved = await interruptible(flags.timeout, `${file} was not written`, work);
    const result = { ...id, file, ...saved };
    const origin = saved.pod === undefined ? `up to the write at ${saved.lastWrite}` : `from pod ${saved.pod}`;
    const what = `has the data of ${name} ${origin} (${bytes(saved.bytes)}, ${saved.format})`;
    // Standard output then has only the file.
    if (file === STANDARD) say({ json: true }, [flags.json ? JSON.stringify(result) : `done: standard output ${what}`]);
    else printResult(flags, result, [`${colorsFor().green("done")}: ${file} ${what}`]);
  };
  if (location !== undefined) {
    const name = shortLocation(location);
    return await save(name, { location: name }, (signal) => fromStore(location, file, moment, flags, signal));
  }
  return await onCluster(flags, async (target) => {
    const group = await findGroup(target, text);
    if (flags.kept !== undefined)
      return await save(group.name, idOf(group), (signal) => fromKept(target, group, file, flags, signal));
    return await save(group.name, idOf(group), (signal) =>
      moment === undefined ? fromMember(target, group, file, signal) : fromArchive(target, group, file, moment, flags, signal),
    );
  });
}

function checkFlags({ server, image, secret, serviceAccount, kept, to }: Flags, location: StoreLocation | undefined): void {
  if (kept !== undefined && (location ?? to) !== undefined) throw new Problem("--kept needs a group, and takes no --to");
  if (location === undefined && (server ?? image) !== undefined)
    throw new Problem("--server and --image need an archive's URL instead of a group");
  if (server !== undefined && image !== undefined) throw new Problem("give only one of --server and --image");
  if ((image === undefined) !== ((secret ?? serviceAccount) === undefined))
    throw new Problem("a temporary pod needs --image, and --secret or --service-account to read the store");
}

async function fromStore(
  location: StoreLocation,
  file: string,
  moment: Moment | undefined,
  flags: Flags,
  signal: AbortSignal,
): Promise<Saved> {
  const { server: program, image, secret } = flags;
  if (image === undefined) {
    const time = typeof moment === "number" ? moment : undefined;
    const { last, ...saved } = await exportLocally({ location, time, file, program }, signal);
    return { ...saved, lastWrite: last && iso(last.at) };
  }
  return await onCluster(flags, async (target) => {
    const owner = { ...groupName("archive", target), service: undefined };
    const settings = { archive: location, ...(secret === undefined ? {} : { archiveSecret: secret }) };
    const images = { server: image, ...(await archiverImage(target, owner.namespace)) };
    const template = templateFor(settings, images, flags.serviceAccount);
    return await throughPod(target, owner, exportPod(owner, template, ANY_SOURCE, flags.timeout), file, moment, signal);
  });
}

/** A replica that is in sync, or else the master. Pure. */
export function memberToCopy(group: Group): Member {
  const step = restorationOf(group.service)?.step;
  if (step === "playing" || step === "undoing")
    throw new Problem(`${group.name} is being restored, and a pod may have only part of the data; try again later`, EXIT.refused);
  return group.members.find(({ isReady, isMaster }) => isReady || isMaster) ?? firstMember(group);
}

async function fromMember(target: Target, group: Group, file: string, signal: AbortSignal): Promise<Saved> {
  const member = memberToCopy(group);
  return { ...(await saveRdb(file, snapshotOf(target, member, signal))), pod: member.name };
}

async function fromKept(target: Target, group: Group, file: string, flags: Flags, signal: AbortSignal): Promise<Saved> {
  const files = await keptFiles(target, group, flags.kept);
  const wanted = { group, like: firstMember(group), files, seconds: flags.timeout };
  return await withServerOn(target, wanted, signal, async (place) => {
    const saving = withServer(target, { place, isSlow: true }, signal, (redis) => redis.save());
    await progress(`loading and saving ${files.name}`, saving);
    const saved = await saveRdb(file, async (stdout) => {
      await runIn(target, place, [INJECTED.busybox, "cat", `${DATA_FOLDER}/dump.rdb`], { stdout, signal });
      return {};
    });
    return { ...saved, pod: files.pod ?? "" };
  });
}

async function fromArchive(
  target: Target,
  group: Group,
  file: string,
  moment: Moment,
  flags: Flags,
  signal: AbortSignal,
): Promise<Saved> {
  const member = readerOf(group);
  // An impossible time is refused before a pod is made.
  const [, settings, program] = await Promise.all([
    askPlan(target, group, member, moment, signal),
    serverArguments(target, member),
    serverPath(target, member),
  ]);
  const template = { ...member, serverPath: program };
  return await throughPod(target, group, exportPod(group, template, settings, flags.timeout), file, moment, signal);
}

async function throughPod(
  target: Target,
  group: Pick<Group, "namespace" | "service">,
  manifest: object,
  file: string,
  moment: Moment | undefined,
  signal: AbortSignal,
): Promise<Saved> {
  let last: LastWrite | undefined;
  const saved = await saveRdb(file, (stdout) =>
    withExportPod(target, group.namespace, manifest, signal, async (place) => {
      const words = ["export", ...archiveWords(group, moment)];
      const sent = await askArchiver<RdbFile & { last: LastWrite }>(target, place, words, `in pod ${place.pod}`, {
        stdout,
        signal,
      });
      last = sent.last;
      return sent;
    }),
  );
  return { ...saved, lastWrite: last && iso(last.at) };
}
