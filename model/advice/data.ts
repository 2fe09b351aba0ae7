/** Advice about a group's volumes, archive, passwords and TLS. */

import { ANNOTATION } from "../names.ts";
import { shell } from "../text/shell.ts";
import type { Advice } from "./advice.ts";
import { change, command, look, risky, say } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

/** Whoever deletes the old workload first loses the data. */
const TO_VOLUMES =
  "use a StatefulSet with volumeClaimTemplates, as in manifests/examples/statefulset.yaml. Give it the same redis-ha.io settings, and delete the present workload only when the new pods are Ready";

export const ON_DATA = {
  readArchiveRunbook: look(() => "see docs/runbooks.md under RedisHaArchiveBehind"),
  createArchiveSecret: change((namespace: string, secret: string) =>
    inNamespace(
      namespace,
      shell`create secret generic ${secret}`,
      "--from-literal=AWS_ACCESS_KEY_ID=KEY_ID --from-literal=AWS_SECRET_ACCESS_KEY=SECRET_KEY",
    ),
  ),
  startOrGiveUpClaim: risky((remove: Advice) => say`start the group again, or ${remove}`),
  deleteClaim: risky((namespace: string, claim: string) => {
    const describe = inNamespace(namespace, shell`describe pvc ${claim}`);
    return say`check the PVC: ${describe}. To give up its data: ${inNamespace(namespace, shell`delete pvc ${claim}`)}`;
  }),
  deleteClaimKeepVolume: change((namespace: string, claim: string, volume: string) => {
    const retain = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: "Retain" } });
    return say`${command(shell`kubectl patch pv ${volume} -p ${retain}`)} && ${inNamespace(namespace, shell`delete pvc ${claim}`)}`;
  }),
  addArchive: change(() => `unless it is a cache, set ${ANNOTATION.archive}=s3://BUCKET/PATH, as docs/archive.md shows`),
  readAboutTls: look(
    () =>
      "if others share an unencrypted network, add TLS: for the clients by a second port, or for all by a stop of the group (docs/tls.md)",
  ),
  addVolumes: change(() => TO_VOLUMES),
  keepCarriedSettings: change(
    (options: readonly string[], lines: readonly string[]) =>
      `add to the container's args: ${options.join(", ")}   (or to its configuration file, one a line: ${lines.join("; ")})`,
  ),
  keepUsers: change(
    () =>
      `unless a program makes them again, put their lines of ACL LIST into a Secret, and name it in the annotation ${ANNOTATION.usersFrom} (docs/password.md)`,
  ),
  inspectCertificate: look(
    (namespace: string) =>
      say`${command(shell`kubectl -n ${namespace} describe certificate`)}   (cert-manager), or put the right files into it: docs/tls.md`,
  ),
  useOwnSecret: change(() => `give each group a Secret of its own: ${ANNOTATION.auth}=secret:NAME/KEY`),
  useVolumesUnlessCache: change(() => `unless it is a cache, ${TO_VOLUMES}`),
  readAboutClosingService: look(
    () =>
      `give the Service the type ClusterIP in your manifest, and remove ${ANNOTATION.expose} if it is set. If clients outside need it, add a password or a firewall (docs/clients.md#clients-outside-the-cluster)`,
  ),
  readAboutPasswordChange: look(() => "see docs/password.md for the next step"),
};
