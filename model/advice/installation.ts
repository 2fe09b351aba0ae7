/** Advice about redis-ha's own installation, and about the cluster. */

import { DEDICATED_LABEL, POD_SECURITY } from "../names.ts";
import { shell } from "../text/shell.ts";
import { change, command, look, say } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

export const ON_INSTALLATION = {
  install: change((remark?: string) => say`${command("redis-ha install")}${remark === undefined ? "" : `   (${remark})`}`),
  buildAndInstall: change(
    (registry: string) =>
      say`${command(shell`redis-ha images --run --registry ${registry}`)}   (in a clone, npm run deploy takes the same flags)`,
  ),
  keepImages: change((image: string, bootImage: string) =>
    command(shell`redis-ha install --image=${image} --boot-image=${bootImage}`),
  ),
  createPullSecret: change((namespace: string, secret: string, host: string) =>
    inNamespace(
      namespace,
      shell`create secret docker-registry ${secret} --docker-server=${host}`,
      "--docker-username=USER --docker-password=PASSWORD",
    ),
  ),
  upgradeCluster: change(() => "upgrade the cluster"),
  useProgramOfVersion: look((running: string) => `use the redis-ha command of version ${running}`),
  restartWebhook: change(
    (system: string) =>
      say`${inNamespace(system, "rollout restart deployment redis-ha")}; ${inNamespace(system, "logs deployment/redis-ha")}`,
  ),
  limitNamespaces: change(
    () =>
      say`${command("redis-ha install --only-namespaces=NAMES")}   (optional; docs/tenants.md has the steps for Helm and kustomize)`,
  ),
  seeDnsPods: look(() => command("kubectl -n kube-system get pods -l k8s-app=kube-dns")),
  describeNode: look((node: string) => command(shell`kubectl describe node ${node}`)),
  synchronizeClocks: change(
    () => "synchronize the clocks of this machine, the nodes and the control plane (chronyc tracking, timedatectl)",
  ),
  openAdminPort: change(
    () =>
      "let the control plane reach that port, so that doctor can ask why a pod is not ready (docs/install.md#managed-clusters)",
  ),
  checkInNamespace: look(
    () => "run redis-ha doctor -n NAMESPACE for a namespace that may have groups, with the right to create Deployments there",
  ),
  chooseHandlers: change(
    () =>
      say`${command("redis-ha install --separate-handlers")}   (or --no-separate-handlers; with Helm: helm upgrade with your values)`,
  ),
  addNamespace: change(
    (namespace: string) =>
      say`${command(shell`redis-ha install --only-namespaces=${namespace}`)}   (with Helm: add the namespace to onlyNamespaces)`,
  ),
  inspectOwnDeployment: look((system: string, name: string) =>
    command(shell`kubectl -n ${system} describe deployment ${name}; kubectl -n ${system} logs deployment/${name}`),
  ),
  scaleOwnDeployment: change((system: string, name: string) =>
    command(shell`kubectl -n ${system} scale deployment ${name} --replicas=2`),
  ),
  setPriorityClass: change(() => "set priorityClassName: redis-ha in their pod templates"),
  pinOwnImages: change(
    () =>
      say`${command("redis-ha install --image=IMAGE:TAG@sha256:DIGEST --boot-image=IMAGE:TAG@sha256:DIGEST")}   (with Helm: image.tag and bootImage.tag; see docs/install.md)`,
  ),
  installAlerts: change(
    () =>
      say`${command("kubectl apply -k manifests/overlays/monitoring")}   (with Helm: --set monitoring.enabled=true; both need the Prometheus Operator)`,
  ),
  installNodeAgent: change(() => say`${command("redis-ha install --node-agent")}   (with Helm: --set nodeAgent.enabled=true)`),
  setClientTimeouts: change(() => "give the clients of any other connection a timeout (docs/clients.md)"),
  allowNodeAgent: change((system: string) =>
    command(shell`kubectl label --overwrite namespace ${system} ${POD_SECURITY.label}=privileged`),
  ),
  readAgentLogs: look(
    (system: string) =>
      say`${command(shell`kubectl -n ${system} logs -l app.kubernetes.io/component=node-agent --prefix`)}   (docs/install.md#the-node-agent)`,
  ),
  letAgentTolerate: change(
    () =>
      "if clients of a group run there, let the agent tolerate the taints of these nodes   (with Helm: nodeAgent.tolerations; docs/install.md#the-node-agent)",
  ),
  upgradeNodes: change((minor: number) => `upgrade these nodes to 1.${minor} or newer`),
  addLinuxNode: change(() => "add a Linux node"),
  useThreeNodes: change(() => "use at least 3 nodes in production"),
  enableApis: change(() => "upgrade the cluster, or enable these APIs with --runtime-config of the API server"),
  askAdministrator: change(() => "ask an administrator of the cluster to install redis-ha"),
  rehearseAfterInstall: change(() => "after the installation, run redis-ha switchover while a client writes"),
  installWithImages: change(() => say`${command("redis-ha install --image IMAGE --boot-image IMAGE")}   (docs/install.md)`),
  enforcePodSecurity: change(
    (namespace: string) =>
      say`${command(shell`kubectl label namespace ${namespace} ${POD_SECURITY.label}=baseline --overwrite`)}   (with --dry-run=server it lists the pods that do not meet the standard)`,
  ),
  dedicateNamespace: change(
    (namespace: string) =>
      say`${command(shell`kubectl label namespace ${namespace} ${DEDICATED_LABEL}=true --overwrite`)}   (this limits all new pods there, so first allow what they need; see docs/tenants.md)`,
  ),
  useInstalledProgram: look(() => "use the redis-ha command of the installed version"),
  renewOwnPods: change((system: string, deployment: string) =>
    inNamespace(system, shell`rollout restart deployment ${deployment}`),
  ),
};
