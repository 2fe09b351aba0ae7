/** Advice about the Services through which clients reach a group. */
import type { GroupId } from "../facts.ts";
import { ANNOTATION, LABEL, LEADS_TO } from "../names.ts";
import { shell } from "../text/shell.ts";
import { change, say, type Wording } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

const annotateServices = (namespace: string, services: readonly string[], annotations: readonly string[]): Wording =>
  inNamespace(namespace, "annotate --overwrite service", ...services.map((name) => shell`${name}`), ...annotations);

export const ON_SERVICES = {
  // The handlers watch only Services with the label.
  leadToMaster: change(({ namespace, cluster }: GroupId, services: readonly string[]) => {
    const names = services.map((name) => shell`${name}`).join(" ");
    const annotate = inNamespace(namespace, `annotate service ${names} ${LEADS_TO.key}=${LEADS_TO.master} --overwrite`);
    const label = inNamespace(namespace, `label service ${names} ${shell`${LABEL.cluster}=${cluster}`}`);
    return say`lead ${services.length > 1 ? "them" : "it"} to the master, and then let the clients reconnect: ${annotate} && ${label}`;
  }),
  // On a cluster of many tenants, the handlers may change only a Service that names the group.
  letServicesFollow: change(({ namespace, cluster }: GroupId, services: readonly string[]) => {
    const annotations = [`${LEADS_TO.key}=${LEADS_TO.master}`, shell`${`${ANNOTATION.cluster}=${cluster}`}`];
    return say`If only the master is to get those clients, run: ${annotateServices(namespace, services, annotations)}`;
  }),
  keepAllPods: change(
    (namespace: string, services: readonly string[]) =>
      say`If they write nothing there, run: ${annotateServices(namespace, services, [`${LEADS_TO.key}=${LEADS_TO.allPods}`])}`,
  ),
  giveServiceToGroup: change(({ namespace, cluster }: GroupId, service: string) => {
    const annotate = inNamespace(namespace, shell`annotate service ${service} ${`${ANNOTATION.cluster}=${cluster}`} --overwrite`);
    return say`to give it to the group, run: ${annotate}`;
  }),
  writeThroughService: change(
    (service: string) => `write from a Job or from the application instead, through Service ${service}`,
  ),
  useClusterIp: change((service: string | undefined) =>
    service === undefined
      ? `name a Service with a cluster IP in ${ANNOTATION.masterService}, and let them connect to it`
      : `let them connect to Service ${service}, which follows the master at once`,
  ),
  restartApplication: change(() => "restart the application, so that it loads its scripts"),
  connectAnew: change((service: string) => `let them connect anew, to Service ${service}`),
};
