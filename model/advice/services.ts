/** Advice about the Services through which clients reach a group. */
import type { GroupId } from "../facts.ts";
import { ANNOTATION, LABEL, LEADS_TO } from "../names.ts";
import { shell } from "../shell.ts";
import { change, say } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

export const ON_SERVICES = {
  // The handlers watch only Services with the label.
  leadToMaster: change(({ namespace, cluster }: GroupId, services: readonly string[]) => {
    const names = services.map((name) => shell`${name}`).join(" ");
    const annotate = inNamespace(namespace, `annotate service ${names} ${LEADS_TO.key}=${LEADS_TO.master} --overwrite`);
    const label = inNamespace(namespace, `label service ${names} ${shell`${LABEL.cluster}=${cluster}`}`);
    return say`lead ${services.length > 1 ? "them" : "it"} to the master, and then let the clients reconnect: ${annotate} && ${label}`;
  }),
  giveServiceToGroup: change(({ namespace, cluster }: GroupId, service: string) => {
    const annotate = inNamespace(namespace, shell`annotate service ${service} ${`${ANNOTATION.cluster}=${cluster}`} --overwrite`);
    return say`to give it to the group, run: ${annotate}`;
  }),
  writeThroughService: change(
    (service: string) => `write from a Job or from the application instead, through Service ${service}`,
  ),
  connectAnew: change((service: string) => `let them connect anew, to Service ${service}`),
};
