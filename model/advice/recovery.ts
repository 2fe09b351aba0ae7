/** Advice for a group that waits for a person's choice. */

import type { GroupId } from "../facts.ts";
import { ANNOTATION, LABEL, REPAIR, REQUEST } from "../names.ts";
import { shell } from "../text/shell.ts";
import { change, command, look, risky, say } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

export const ON_RECOVERY = {
  promoteByHand: change(
    (group: string, pod: string) =>
      say`bring back missing pods, or choose a master: ${command(shell`redis-ha promote ${group} ${pod}`)} (it shows first what would be lost)`,
  ),
  previewChoice: look(
    ({ namespace, cluster }: GroupId, pod: string) =>
      say`To see first what a choice loses: ${command(shell`redis-ha promote ${namespace}/${cluster} ${pod} --dry-run`)}`,
  ),
  seePodsFirst: look(
    ({ namespace, cluster }: GroupId) =>
      say`First see what the pods have: ${command(shell`redis-ha status ${namespace}/${cluster}`)}`,
  ),
  forceDeletePod: risky((namespace: string, pod: string) => {
    const describe = inNamespace(namespace, shell`describe pod ${pod}`);
    const force = inNamespace(namespace, shell`delete pod ${pod} --force`);
    return say`Check the pod and its node: ${describe}. If the node is off or gone for good, give up the writes that only this pod has: ${force}`;
  }),
  giveUpLastPod: risky((namespace: string, pod: string) => {
    const list = inNamespace(namespace, "get pods");
    return say`See the new pod: ${list}. To end ${pod} now, which can lose the data, run: ${inNamespace(namespace, shell`delete pod ${pod}`)}`;
  }),
  chooseMaster: risky((namespace: string, service: string, pod: string) =>
    inNamespace(namespace, shell`annotate service ${service} ${REQUEST.promote}=${pod}`),
  ),
  repairFiles: risky((namespace: string, pod: string, request: string) =>
    inNamespace(namespace, shell`annotate --overwrite pod ${pod} ${REPAIR}=${request}`),
  ),
  freePodForClaim: change((namespace: string) => say`The next new pod gets it: ${inNamespace(namespace, "delete pod POD")}`),
  // Names the pods and not their workload, because a StatefulSet does not replace a pod that is not Ready.
  startEmpty: risky(({ namespace, cluster }: GroupId) => {
    const [pods, choice] = [`${LABEL.cluster}=${cluster}`, `${ANNOTATION.adoption}=start-empty`];
    return say`To give up that data, run: ${inNamespace(namespace, shell`annotate --overwrite pods -l ${pods} ${choice}`)}`;
  }),
  requestRestore: risky((namespace: string, service: string, value: string) =>
    inNamespace(namespace, shell`annotate service ${service} ${REQUEST.restore}=${value}`),
  ),
  requestOnMasterService: change((namespace: string, service: string, request: string) =>
    inNamespace(namespace, shell`annotate service ${service} ${request}`),
  ),
  replaceVolume: risky(({ namespace, cluster }: GroupId, claim: string, pod: string) => {
    const status = command(shell`redis-ha status ${namespace}/${cluster}`);
    const remove = inNamespace(namespace, shell`delete ${`pvc/${claim}`} ${`pod/${pod}`}`);
    return say`Check that the master has the data: ${status}. Then give up this pod's volume, so that it does a full sync: ${remove}`;
  }),
  deleteLostClaim: risky(
    (namespace: string, claim: string) =>
      say`If its volume was lost with the node, first run: ${inNamespace(namespace, shell`delete pvc ${claim} --wait=false`)}`,
  ),
};
