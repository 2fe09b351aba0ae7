/**
 * Exports the functions of scripts/cluster that the demo, the tests and the benchmarks use. Their option `name` selects
 * the cluster; the default is "redis-ha". If a function needs a cluster that is not running, its error says what to do.
 */
export { addressInUse, giveNext } from "./addresses.ts";
export { buildCertManager } from "./build/cert-manager.ts";
export { containerPid, limitMemory, oomKills } from "./containers.ts";
export { delay } from "./delay/delay.ts";
export { buildProjectImages, type ProjectImage, projectImageName } from "./images/project.ts";
export { DEFAULT_NAME, down, type UpOptions, up } from "./lifecycle.ts";
export {
  auditLogPaths,
  type ClusterOption,
  certificateFiles,
  heal,
  kubeconfigPath,
  kubectl,
  load,
  nodeCommand,
  nodeExec,
  nodeNames,
  partition,
  poweroff,
  poweron,
  signalDaemon,
} from "./operate.ts";
export { type PodLog, podLogs } from "./pod-logs.ts";
export { type RunOptions, type RunResult, waitFor } from "./process.ts";
