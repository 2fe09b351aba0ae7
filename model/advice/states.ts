/** Advice for a group that is not well, or that is changing. */

import type { GroupId } from "../facts.ts";
import { LABEL } from "../names.ts";
import { shell } from "../text/shell.ts";
import { command, look, say, wait } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

export const ON_STATES = {
  waitFor: wait((what: string) => `wait for ${what}`),
  seeStatus: look((group: string) => command(shell`redis-ha status ${group}`)),
  watchStatus: look((group: string) => command(shell`redis-ha status ${group} --watch`)),
  acceptSlowerPromotion: look(() => "allow about 0.3 s more for a change of master (docs/design/failover.md)"),
  seeControllerManager: look(
    () =>
      say`check that kube-controller-manager runs, or ask the provider of a hosted control plane: ${command("kubectl -n kube-system get pods -l component=kube-controller-manager")}`,
  ),
  readAboutMissingSecret: look(
    (namespace: string) =>
      say`put the Secret back, or correct what the message names (docs/runbooks.md, HaltedSecretMissing). See which Secrets exist: ${inNamespace(namespace, "get secrets")}`,
  ),
  findMissingPods: look(
    ({ namespace, cluster }: GroupId) =>
      say`bring back the pods that are missing or do not answer: ${inNamespace(namespace, shell`get pods -o wide -l ${`${LABEL.cluster}=${cluster}`}`)}`,
  ),
  readAboutInvalidSettings: look(() => "correct the annotation that the message names"),
  readAboutMissingService: look(() => "give the group a Service, as the message above says"),
  checkTlsSecrets: look(() => "check the TLS Secrets and the pods with TLS in this namespace"),
  readAboutDamagedFiles: look(() => "repair the files with the command in the message above"),
  readAboutSources: look(() => "choose the data with one of the commands in the message above"),
  verifyArchive: look(
    (group: string) =>
      say`see what is restorable: ${command(shell`redis-ha archive ${group} --verify`)}; then follow docs/runbooks.md under HaltedArchiveRefused`,
  ),
  runDoctor: look(() => command("redis-ha doctor")),
  seeSentinels: look(
    (namespace: string) => say`start the missing sentinels: ${inNamespace(namespace, `get pods -l ${LABEL.sentinel}=true`)}`,
  ),
  findRefusals: look(
    (namespace: string) =>
      say`find out why the workload gets no pods: ${inNamespace(namespace, "get events --field-selector reason=FailedCreate")}`,
  ),
  watchThenSeeWarnings: look(
    ({ namespace, cluster }: GroupId) =>
      say`watch the group: ${command(shell`redis-ha status ${namespace}/${cluster} --watch`)}; if this state lasts, read the warnings: ${inNamespace(namespace, "events --types=Warning")}`,
  ),
  findMissingReplicas: look(
    () =>
      "find out why the other pods do not replicate: redis-ha status shows the link of each, and redis-ha doctor what blocks it",
  ),
  waitForCopies: wait(() => "wait until the replicas have finished their full sync"),
  waitForUnpause: wait(() => "wait for the end of the pause, and find who sent it"),
};
