/** Advice about the Services through which clients reach a group. */
import type { GroupId } from "../facts.ts";
import { LABEL, LEADS_TO } from "../names.ts";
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
};
