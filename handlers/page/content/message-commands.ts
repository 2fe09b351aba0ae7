/**
 * Finds the commands in a message, so that the page can offer to copy them. A tenant or a compromised pod can forge a
 * message. So only the forms below count, only with plain words, and only in the group's own namespace. Pure.
 */
import { DEPLOYMENT, PREFIX } from "../../../model/names.ts";

/** A piece of a message. `command` is absent for prose. */
export interface MessagePart {
  readonly text: string;
  readonly command?: { readonly risky: boolean };
}

/** The name of an object. It cannot begin an option, and does not take the full stop of its sentence. */
const NAME = String.raw`\w(?:[\w.-]*\w)?`;
const VALUE = String.raw`\w(?:[\w.:/-]*\w)?`;
const OUR_KEY = `${PREFIX.replaceAll(".", "\\.")}[a-z-]+`;
const WORKLOAD = `(?:deployment|statefulset)[ /]${NAME}`;

/** What follows `kubectl -n NAMESPACE`. */
const HARMLESS = [
  "get pods",
  `describe pod ${NAME}`,
  `logs ${NAME}(?: -c ${NAME})?(?: --previous| --all-containers)?`,
  `get service ${NAME} -o yaml --show-managed-fields`,
];
const CHANGING = [
  `delete pod ${NAME}(?: --force)?`,
  `annotate(?: --overwrite)? (?:(?:service|pod|deployment) ${NAME}|pods -l ${OUR_KEY}=${NAME}) ${OUR_KEY}=${VALUE}(?: --overwrite)?`,
  `scale ${WORKLOAD} --replicas=\\d+`,
  `rollout (?:restart|undo) ${WORKLOAD}`,
];
/** redis-ha runs in another namespace than the group. */
const OF_REDIS_HA = `kubectl -n ${NAME} rollout restart deployment (?:${Object.values(DEPLOYMENT).join("|")})`;
/** A command that goes on in another way is not one of these forms, and its first part alone could do harm. */
const END = String.raw`(?=$|[.,;)](?: |$)| \()`;

export function messageParts(message: string, namespace: string): MessagePart[] {
  if (!/^[a-z\d-]+$/.test(namespace)) return [{ text: message }];
  const own = `kubectl -n ${namespace} (?:${HARMLESS.join("|")}|(?<changing>${CHANGING.join("|")}))`;
  const group = `${namespace}/${NAME}`;
  const preview = `redis-ha (?:status ${group}|promote ${group} ${NAME} --dry-run)`;
  const parts: MessagePart[] = [];
  let from = 0;
  for (const { 0: text, index, groups } of message.matchAll(new RegExp(`\\b(?:${own}|${preview}|${OF_REDIS_HA})${END}`, "g"))) {
    const risky = /^(delete|annotate)/.test(groups?.changing ?? "");
    parts.push({ text: message.slice(from, index) }, { text, command: { risky } });
    from = index + text.length;
  }
  return [...parts, { text: message.slice(from) }].filter(({ text }) => text !== "");
}
