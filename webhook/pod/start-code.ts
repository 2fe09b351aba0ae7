/**
 * Finds code in a pod that expects its own server to be a master. In a group each server starts as a replica, and most stay
 * one. The webhook and `doctor` warn of such code. Pure.
 */
import { asString, at, field, type JsonObject, objects, strings } from "../json.ts";
import type { ServerInPod } from "./password-source.ts";

/** A script can be as long as the pod. */
const MAX_TEXT = 16 * 1024;
const MAX_PLACES = 3;
/** Captures a pipe into the client, and the client's arguments. */
const CLIENT_CALL = /(?:(?<!\|)(\|) {0,8}[\w/]{0,32})?\b(?:redis|valkey)-cli\b([^;&|\n]{0,512})/g;
const OPTION_WITH_VALUE = /^(-[hpsanurtid]|--(user|pass|sni|cacert|cacertdir|cert|key))$/;
const OWN_HOST = /^(localhost|127\.0\.0\.1|::1|\$.*)$/;
/** Commands that a replica takes too. */
const WORKS_ON_REPLICA =
  /^(ping|echo|info|role|time|auth|hello|quit|config|acl|client|module|script|memory|latency|slowlog|sentinel|cluster|replicaof|slaveof|shutdown|save|bgsave|bgrewriteaof|lastsave|monitor|dbsize|scan|keys|exists|type|ttl|\w*get\w*|\w*len|\w*card|\w*range)$/i;
const RUNS_FILE = /\.(sh|bash|py|lua|js)\b/;

/** Says for each place what it does, such as "the postStart hook of container redis writes to the server". */
export function codeThatNeedsMaster({ pod, container: server }: ServerInPod): string[] {
  const containers = objects(at(pod, "spec", "containers")).map(({ object }) => object);
  const places = containers.flatMap((container) => {
    const name = asString(field(container, "name")) ?? "";
    const hook = textOf(at(container, "lifecycle", "postStart", "exec", "command"));
    const isServer = name === field(server, "name");
    const writers = Object.entries({ "postStart hook": hook, ...otherCodeOf(container, isServer) }).filter(([, text]) =>
      writes(text),
    );
    const hidesCommands = isServer && !writes(hook) && RUNS_FILE.test(hook);
    return [
      ...writers.map(([place]) => `the ${place} of container ${name} writes to the pod's own server`),
      ...(hidesCommands
        ? [`the postStart hook of container ${name} runs a script, which may write to the pod's own server`]
        : []),
    ];
  });
  return places.slice(0, MAX_PLACES);
}

/** The server's own startup and liveness probes run only if it does not answer (docker/boot/alive), so they write nothing. */
const otherCodeOf = (container: JsonObject, isServer: boolean): Record<string, string> => ({
  command: `${textOf(field(container, "command"))} ${textOf(field(container, "args"))}`,
  ...Object.fromEntries(
    [...(isServer ? [] : ["startupProbe", "livenessProbe"]), "readinessProbe"].map((probe) => [
      probe,
      textOf(at(container, probe, "exec", "command")),
    ]),
  ),
});

const textOf = (words: unknown): string => (strings(words) ?? []).join(" ").slice(0, MAX_TEXT).replaceAll("\\\n", " ");

const writes = (text: string): boolean =>
  [...text.matchAll(CLIENT_CALL)].some(([, pipe, words = ""]) => callWrites(words, pipe !== undefined));

/** @param isPiped the client reads its commands from a pipe */
function callWrites(text: string, isPiped: boolean): boolean {
  const words = text.match(/"[^"]*"|'[^']*'|\$\([^)]*\)|[^\s"']+/g)?.map((word) => word.replaceAll(/["']/g, "")) ?? [];
  // A write through a Service reaches the master.
  if (words.includes("-h") && !OWN_HOST.test(words[words.indexOf("-h") + 1] ?? "")) return false;
  if (words.includes("--pipe") || words.includes("--eval")) return true;
  const command = words.find((word, index) => !/^[-$]/.test(word) && !OPTION_WITH_VALUE.test(words[index - 1] ?? ""));
  if (command === undefined || command.startsWith("<")) return isPiped || command !== undefined;
  const name = /^[a-z][\w.]*/i.exec(command)?.[0];
  return name !== undefined && !WORKS_ON_REPLICA.test(name);
}
