/** Advice for a pod that is refused, does not start, or makes no progress. */

import { ANNOTATION, LABEL } from "../names.ts";
import { shell } from "../text/shell.ts";
import { change, command, look, risky, say } from "./advice.ts";
import { type AdvisedWorkload, inNamespace, onWorkload, setAnnotation } from "./kubectl.ts";

export const ON_PODS = {
  readLog: look((namespace: string, source: string) => inNamespace(namespace, shell`logs ${source}`)),
  describe: look((namespace: string, kind: string, name: string) => inNamespace(namespace, shell`describe ${kind} ${name}`)),
  replaceUninjectedPod: risky((namespace: string, pod: string) => {
    const seeLabels = command(shell`kubectl get namespace ${namespace} --show-labels`);
    const replace = inNamespace(namespace, shell`delete pod ${pod}`);
    return say`check that the namespace has no label ${LABEL.injection}=disabled: ${seeLabels}. Then let its workload replace the pod, which loses the data in its memory: ${replace}`;
  }),
  requestMoreMemory: change(() => "raise resources.requests.memory to what the server uses, and set maxmemory"),
  allowMoreEphemeralStorage: change(
    () =>
      "raise the limit and the request of ephemeral-storage (or the emptyDir's sizeLimit), or put the data folder on a PersistentVolumeClaim",
  ),
  allowMoreProcesses: change(
    () => "raise the kubelet's limit of processes (podPidsLimit), or find the program that starts so many",
  ),
  makeRoomOnVolume: change(() => "enlarge the volume, or free space on it"),
  raiseQuota: change(() => "raise the ResourceQuota, or lower the pod's resources. A rollout needs room for one more pod"),
  giveEachPodAClaim: change(() => "give each pod its own PVC: use a StatefulSet with volumeClaimTemplates"),
  provideClaim: change(() => "create the PVC, or give it a storage class that exists (kubectl describe pvc)"),
  provideNodeOfVolume: change(
    () => "its volume is tied to a node or zone: bring back that node, uncordon it, or make room there",
  ),
  makeRoomOnNodes: change(() => "add a node, or lower the pod's requests. A rollout needs room for one more pod"),
  removeSchedulingGates: change(() => "remove the pod's schedulingGates"),
  provideFittingNode: change(
    () => "add or uncordon a node that fits, or relax the pod's nodeSelector, affinity, tolerations or hostPort",
  ),
  endOldPodFirst: change((workload: AdvisedWorkload) => {
    const patch = JSON.stringify({ spec: { strategy: { rollingUpdate: { maxUnavailable: 1 } } } });
    return say`If the old pods take up all nodes that fit, let the rollout end one first, with maxUnavailable: 1 (also in your manifest): ${onWorkload(workload, "patch", shell`-p ${patch}`)}`;
  }),
  raisePodPriority: change(() => "give the pods a higher priorityClassName, or add a node"),
  correctImage: change(() => "correct the image's name or imagePullSecrets, or check that the node reaches the registry"),
  // With OrderedReady, a pod does not return while a lower one is not Ready. Another order could delete each copy of the data.
  removeOrRepairExporter: change(
    () =>
      `remove the annotation ${ANNOTATION.exporter}, or install redis-ha with an exporter image that the nodes can pull and run (--exporter-image, or the chart's exporterImage). Then delete the pods that stay like this, in a StatefulSet the lowest ordinal first, and wait each time until the new pod is Ready`,
  ),
  provideSecretOrConfigMap: change(() => "create the Secret or ConfigMap, or correct its name and key in the pod template"),
  correctVolume: change(() => "correct the volume in the pod template, or check its storage driver"),
  correctContainer: change(() => "correct the container's command, environment or securityContext"),
  correctProbe: change(() => "correct the probe's port, command, password or TLS options, or raise its timeoutSeconds"),
  checkClientOfImage: look(
    () => "check the redis-cli or valkey-cli of the image, and with TLS the certificate. The preStop hook needs that client too",
  ),
  bringNodeBack: change(() => "bring the node back, or delete the node if it is gone for good"),
  checkNodeNetwork: look(() => "check the network plugin and the container runtime of the node"),
  checkReadinessGate: look(() => "check the controller that sets this readiness gate"),
  changeTemplateOrRule: change(() => "change the pod template, or the rule that refuses it"),
  setInjectedResources: change(
    (workload: AdvisedWorkload, resources: string) =>
      say`if your own containers meet this rule, set the resources of those that redis-ha adds: ${setAnnotation(workload, ANNOTATION.injectedResources, resources)}`,
  ),
  inspectProbes: look(
    (namespace: string, pod: string) =>
      say`correct the container's startup or readiness probe: ${inNamespace(namespace, shell`describe pod ${pod}`)}`,
  ),
  readLastLog: look(
    (namespace: string, pod: string, container: string) =>
      say`correct what its log names: ${inNamespace(namespace, shell`logs ${pod} -c ${container} --previous`)}`,
  ),
  readPodEvents: look(
    (namespace: string, pod: string) => say`correct what its Events name: ${inNamespace(namespace, shell`describe pod ${pod}`)}`,
  ),
  readContainerLog: look(
    (namespace: string, pod: string, container: string) =>
      say`See: ${inNamespace(namespace, shell`logs ${pod} -c ${container}`)}`,
  ),
  checkScheduler: look(
    (namespace: string, pod: string) =>
      say`check its schedulerName and its node: ${inNamespace(namespace, shell`describe pod ${pod}`)}`,
  ),
  checkPort: look(
    (namespace: string, pod: string) =>
      say`check the server's port and bind, NetworkPolicies, and a service mesh (docs/compatibility.md): ${inNamespace(namespace, shell`describe pod ${pod}`)}`,
  ),
  restartForSecrets: change(() => "restart the pod, so that it reads the current Secrets"),
  readServerLog: look(
    (namespace: string, pod: string) => say`correct what the server's log names: ${inNamespace(namespace, shell`logs ${pod}`)}`,
  ),
  checkDiskAndCpu: look(() => "check its disk and its CPU limit"),
  letReplicaCatchUp: change(() => "give the pods more CPU or network bandwidth, or write less"),
  checkNetworkAndDisks: look(() => "check the network between the pods, and the disks of both"),
  allowSnapshot: change((pod: string) => `give ${pod} free disk space, and the memory and the process for a fork`),
  findWhoStopped: look(
    (namespace: string, pod: string, container: string) =>
      say`find the client that sent SHUTDOWN, or the probe that failed: ${inNamespace(namespace, shell`logs ${pod} -c ${container} --previous`)}`,
  ),
  replaceWaitingPod: change(
    (namespace: string, pod: string) =>
      say`A StatefulSet may keep this pod after you have changed its template. Then run: ${inNamespace(namespace, shell`delete pod ${pod}`)}`,
  ),
  readEndOfLog: look((namespace: string, pod: string) => inNamespace(namespace, shell`logs ${pod} --tail=50`)),
  list: look((namespace: string, what: string, labels: Readonly<Record<string, string>> = {}) => {
    const selector = Object.entries(labels).map(([key, value]) => shell`${key}=${value}`);
    return inNamespace(namespace, "get", what, ...(selector.length === 0 ? [] : ["-l", selector.join()]));
  }),
  findWhatBlocks: look(() => "the server accepts no connections, so check its node, its CPU limit, and a command that blocks it"),
};
