/**
 * A stand-in for the Prometheus Operator, and for the discovery of pods that Debian's Prometheus lacks. It turns a
 * PodMonitor into a scrape job, with the labels `namespace`, `pod`, `container` and `job` that the Operator adds. The host
 * has no route to pods, so the scrapes go through the API server's proxy.
 */
import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { PATH } from "../../../kube/paths.ts";
import { withLabels } from "../../../kube/selector.ts";
import type { Pod } from "../../../kube/types.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";

interface Relabeling {
  readonly action?: string;
  readonly sourceLabels: readonly string[];
  readonly regex?: string;
  readonly targetLabel?: string;
}

interface Endpoint {
  readonly port: string;
  readonly path?: string;
  readonly interval?: string;
  readonly honorLabels?: boolean;
  readonly relabelings?: readonly Relabeling[];
  readonly metricRelabelings?: readonly Relabeling[];
}

export interface PodMonitor {
  readonly name: string;
  /** where it finds pods; undefined: in every namespace */
  readonly namespace: string | undefined;
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly endpoint: Endpoint;
  /** 0: no limit */
  readonly sampleLimit: number;
}

/** @throws if the PodMonitor has a field that this stand-in would ignore */
export function readPodMonitor(file: string, namespace: string | undefined): PodMonitor {
  const { metadata, spec } = parse(readFileSync(file, "utf8"));
  const { selector, podMetricsEndpoints, namespaceSelector, sampleLimit = 0, ...ofSpec } = spec;
  const [endpoint, ...others] = podMetricsEndpoints as Endpoint[];
  if (endpoint === undefined || others.length > 0) throw new Error(`${file} must have one endpoint`);
  const { port, path, interval, honorLabels, relabelings, metricRelabelings, ...ofEndpoint } = endpoint;
  const { any: isEverywhere = false, ...ofNamespaces } = namespaceSelector ?? {};
  const ignored = Object.keys({ ...ofSpec, ...ofNamespaces, ...ofEndpoint });
  if (ignored.length > 0) throw new Error(`${file}: the drill does not know the fields ${ignored.join(", ")}`);
  return {
    name: metadata.name,
    namespace: isEverywhere ? undefined : namespace,
    matchLabels: selector.matchLabels,
    endpoint,
    sampleLimit,
  };
}

/** The job in Prometheus' configuration, without the login to the API server. */
export const scrapeJob = ({ name, endpoint, sampleLimit }: PodMonitor, targetsFile: string): object => ({
  job_name: name,
  scheme: "https",
  honor_labels: endpoint.honorLabels ?? false,
  file_sd_configs: [{ files: [targetsFile], refresh_interval: "2s" }],
  relabel_configs: (endpoint.relabelings ?? []).map(relabelConfig),
  metric_relabel_configs: (endpoint.metricRelabelings ?? []).map(relabelConfig),
  sample_limit: sampleLimit,
});

const relabelConfig = ({ sourceLabels, targetLabel, ...others }: Relabeling): object => ({
  ...others,
  source_labels: sourceLabels,
  target_label: targetLabel,
});

/** The content of the job's file of targets. */
export async function targetsOf(k8s: K8s, monitor: PodMonitor, apiServer: string): Promise<object[]> {
  const { items } = await k8s.kube.list<Pod>(PATH.pods(monitor.namespace), { query: withLabels(monitor.matchLabels) });
  return items.flatMap(({ metadata: { namespace, name, labels = {} } = {}, spec, status }) => {
    const container = spec?.containers.find(({ ports }) => ports?.some((one) => one.name === monitor.endpoint.port));
    const port = container?.ports?.find((one) => one.name === monitor.endpoint.port)?.containerPort;
    if (port === undefined || status?.podIP === undefined || status.phase === "Failed" || status.phase === "Succeeded") return [];
    const meta = Object.entries(labels).map(([key, value]) => [
      `__meta_kubernetes_pod_label_${key.replaceAll(/\W/g, "_")}`,
      value,
    ]);
    const own = {
      __metrics_path__: `${PATH.pods(namespace)}/${name}:${port}/proxy${monitor.endpoint.path ?? "/metrics"}`,
      __meta_kubernetes_pod_container_name: container?.name,
      instance: `${status.podIP}:${port}`,
      job: `${namespace}/${monitor.name}`,
      namespace,
      pod: name,
      container: container?.name,
    };
    return [{ targets: [apiServer], labels: { ...Object.fromEntries(meta), ...own } }];
  });
}
