/** Advice for a group that waits for a person's choice. */

import type { GroupId } from "../facts.ts";
import { ANNOTATION, LABEL, REPAIR, REQUEST } from "../names.ts";
import { shell } from "../text/shell.ts";
import { change, command, say } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

export const ON_RECOVERY = {
  promoteByHand: change(
    (group: string, pod: string) =>
      say`bring back missing pods, or choose a master: ${command(shell`redis-ha promote ${group} ${pod}`)} (it shows first what would be lost)`,
  ),
  forceDeletePod: change((namespace: string, pod: string) => inNamespace(namespace, shell`delete pod ${pod} --force`)),
  giveUpLastPod: change((namespace: string, pod: string) => inNamespace(namespace, shell`delete pod ${pod}`)),
  chooseMaster: change((namespace: string, service: string, pod: string) =>
    inNamespace(namespace, shell`annotate service ${service} ${REQUEST.promote}=${pod}`),
  ),
  repairFiles: change((namespace: string, pod: string, request: string) =>
    inNamespace(namespace, shell`annotate --overwrite pod ${pod} ${REPAIR}=${request}`),
  ),
  freePodForClaim: change((namespace: string) => say`The next new pod gets it: ${inNamespace(namespace, "delete pod POD")}`),
  startEmpty: change(({ namespace, cluster }: GroupId) => {
    const [pods, choice] = [`${LABEL.cluster}=${cluster}`, `${ANNOTATION.adoption}=start-empty`];
    return say`To give up that data, run: ${inNamespace(namespace, shell`annotate --overwrite pods -l ${pods} ${choice}`)}`;
  }),
  requestRestore: change((namespace: string, service: string, value: string) =>
    inNamespace(namespace, shell`annotate service ${service} ${REQUEST.restore}=${value}`),
  ),
  requestOnMasterService: change((namespace: string, service: string, request: string) =>
    inNamespace(namespace, shell`annotate service ${service} ${request}`),
  ),
  deleteLostClaim: change(
    (namespace: string, claim: string) =>
      say`If its volume was lost with the node, first run: ${inNamespace(namespace, shell`delete pvc ${claim} --wait=false`)}`,
  ),
};
