/** The redis_exporter that the annotation `exporter` adds to a pod (docs/monitoring.md). */

const REPOSITORY = "docker.io/oliver006/redis_exporter";
const VERSION = "1.88.0";

export const EXPORTER = {
  container: "redis-ha-exporter",
  port: 9121,
  /** the PodMonitors find the port by this name */
  portName: "metrics",
  repository: REPOSITORY,
  version: VERSION,
  /** the default image */
  image: `${REPOSITORY}:v${VERSION}`,
  /** the webhook's variable that names another image */
  imageVariable: "REDIS_HA_EXPORTER_IMAGE",
} as const;
