/** Collects a bug report with the user's own rights. A part that cannot be read is listed, and the others are still collected. */
import { listTrimmed } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { CoreEvent, KubeObject, Pod } from "../../kube/types.ts";
import { LABEL } from "../../model/names.ts";
import { withBootScripts } from "../archive/boot-scripts.ts";
import type { Group, Member } from "../archive/group.ts";
import { placeOf } from "../archive/in-pod.ts";
import { runInShell } from "../archive/pod-shell.ts";
import { askStatus } from "../change/follow.ts";
import { diagnose } from "../doctor/examine.ts";
import { gatherForGroup } from "../doctor/one-group.ts";
import type { Target } from "../target.ts";
import { VERSION } from "../version.ts";
import { readVersions } from "../version-command.ts";
import { plainText, prefixOf } from "./log-format.ts";
import { readLogs } from "./log-reader.ts";
import { findSources } from "./log-sources.ts";
import { HARMLESS_SETTINGS, reportedEvent, reportedObject, reportedPod } from "./report-objects.ts";
import { INFO_SECTIONS, reportedLines, withoutQuotedInput } from "./report-text.ts";

export interface Report {
  readonly notCollected: readonly string[];
  readonly [section: string]: unknown;
}

/** Keeps the file small enough to attach to an issue. */
const MAX_LOG_LINES = 20_000;
/** A server that hangs must not hold up the report, which is needed most then. */
const SERVER_TIMEOUT_MS = 20_000;

export const reportText = (report: Report): string => JSON.stringify(report, withoutQuotedInput, 2);

/** @param since the time of the oldest wanted log line */
export async function collectReport(target: Target, group: Group, since: string | undefined): Promise<Report> {
  const { namespace, cluster } = group;
  const notCollected: string[] = [];
  const attempt = <T>(what: string, work: Promise<T>): Promise<T | undefined> =>
    work.catch((error: Error) => {
      notCollected.push(`${what} could not be read: ${error.message}`);
      return undefined;
    });
  const ofGroup = async <T extends KubeObject>(path: string): Promise<T[]> =>
    (await target.kube.list<T>(path, { query: withLabels({ [LABEL.cluster]: cluster }) })).items;
  const objects = async (what: string, path: string): Promise<object[] | undefined> =>
    (await attempt(what, ofGroup<KubeObject & Pick<Pod, "metadata">>(path)))?.map(reportedObject);

  const pods = (await attempt("the pods", ofGroup<Pod>(PATH.pods(namespace)))) ?? [];
  const servers = group.members.map(async (one) => [
    one.name,
    await attempt(`the server of ${one.name}`, askServer(target, one)),
  ]);
  const sections: Record<string, Promise<unknown> | unknown> = {
    versions: attempt("the versions", readVersions(target)),
    status: attempt("the handlers' status", askStatus(target, group)),
    doctor: attempt(
      "doctor's findings",
      gatherForGroup(target, group).then((facts) => diagnose(facts).findings),
    ),
    servers: Promise.all(servers).then(Object.fromEntries),
    pods: pods.map(reportedPod),
    services: objects("the Services", PATH.services(namespace)),
    claims: objects("the PVCs", PATH.persistentVolumeClaims(namespace)),
    disruptionBudgets: objects("the PodDisruptionBudgets", PATH.podDisruptionBudgets(namespace)),
    networkPolicies: objects("the NetworkPolicies", PATH.networkPolicies(namespace)),
    events: attempt("the Events", readEvents(target, group, pods)),
    log: attempt("the logs", readReportedLog(target, group, since, notCollected)),
  };
  const collected = await Promise.all(Object.entries(sections).map(async ([name, content]) => [name, await content]));
  return { namespace, cluster, time: new Date().toISOString(), client: VERSION, notCollected, ...Object.fromEntries(collected) };
}

/** Prints INFO, the harmless settings, and what the pod's sentinel knows. None of these replies has a key or a value. */
export const SERVER_FACTS: readonly string[] = withBootScripts(`
if [ -n "$(cli 2 "$HA_LOCAL" "$HA_PORT" ping)" ]; then
  for section in ${INFO_SECTIONS.join(" ")}; do cli 2 "$HA_LOCAL" "$HA_PORT" info "$section"; done
  echo "# Settings"
  for name in ${HARMLESS_SETTINGS.join(" ")}; do
    cli 2 "$HA_LOCAL" "$HA_PORT" config get "$name" | { read -r _ && read -r value && echo "$name:$value"; }
  done
else
  echo "the server does not answer"
fi
cli 2 "$HA_LOCAL" "$HA_SENTINEL_PORT" info sentinel`);

async function askServer(target: Target, { pod, redis }: Member): Promise<string[]> {
  const signal = AbortSignal.timeout(SERVER_TIMEOUT_MS);
  const { output } = await runInShell(target, placeOf(pod, redis.name), SERVER_FACTS, { signal });
  return output.split(/\r?\n/).filter((line) => line !== "");
}

/** The Events of the group's pods, also of deleted ones, and of its Services and workloads. */
async function readEvents({ kube }: Target, { namespace, cluster, service }: Group, pods: readonly Pod[]): Promise<object[]> {
  const workloads = pods.flatMap(({ metadata }) => {
    const hash = metadata?.labels?.["pod-template-hash"];
    return (metadata?.ownerReferences ?? []).map(({ name }) => (hash === undefined ? name : name.replace(`-${hash}`, "")));
  });
  const stems = [cluster, service?.metadata?.name, ...workloads, ...pods.map(({ metadata }) => metadata?.name)];
  const concernsGroup = ({ involvedObject: { name = "" } }: CoreEvent): boolean =>
    stems.some((stem) => stem !== undefined && (name === stem || name.startsWith(`${stem}-`)));
  const timeOf = ({ lastTimestamp, eventTime }: CoreEvent): string => lastTimestamp ?? eventTime ?? "";
  const events = await listTrimmed<CoreEvent>(kube, PATH.events(namespace), {}, concernsGroup);
  return events.sort((a, b) => timeOf(a).localeCompare(timeOf(b))).map(reportedEvent);
}

async function readReportedLog(target: Target, group: Group, after: string | undefined, problems: string[]): Promise<string[]> {
  const found = await findSources(target, group);
  // Nothing is known about what the user's other containers write.
  const sources = found.sources.filter(({ part }) => part !== "other");
  const log = await readLogs(target, group, sources, { after, tail: MAX_LOG_LINES });
  problems.push(...found.problems, ...log.problems);
  return reportedLines(log.lines)
    .slice(-MAX_LOG_LINES)
    .map((line) => `${prefixOf(line)} ${plainText(line)}`);
}
