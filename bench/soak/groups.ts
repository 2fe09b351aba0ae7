/**
 * The three groups of the soak test. The first is a StatefulSet with volumes, the second is one Deployment, and the
 * third consists of three Deployments. Each group is named `cache` and has its own namespace.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { EXAMPLES } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { makeNamespace } from "../../test/e2e/lib/namespace.ts";
import { RedisHaStack } from "../failover/redis-ha-stack.ts";
import type { Site } from "../failover/site.ts";

export interface Kind {
  readonly name: string;
  readonly example: string;
  /** the workload that a roll-out restarts, in kubectl's form */
  readonly workload: string;
}

export const KINDS: readonly Kind[] = [
  { name: "StatefulSet with volumes", example: "statefulset.yaml", workload: "statefulset/cache" },
  { name: "one Deployment", example: "quickstart.yaml", workload: "deployment/cache" },
  { name: "three Deployments", example: "three-deployments.yaml", workload: "deployment/cache-replica" },
];

interface Manifest {
  kind: string;
  spec: {
    selector: { matchLabels: Record<string, string> };
    strategy?: object;
    template?: {
      metadata: { annotations: Record<string, string> };
      spec: { affinity?: object; containers: { image: string }[] };
    };
  };
}

const CLUSTER = "cache";

/** The manifests of the example, with this image. The group is named `cache`, and a node runs at most one Redis. */
export function manifestsOf({ example }: Kind, image: string): string {
  const text = readFileSync(join(EXAMPLES, example), "utf8").replaceAll(/\bstore\b/g, CLUSTER);
  const documents = parseAllDocuments(text).map((document) => document.toJS() as Manifest);
  for (const { kind, spec } of documents) {
    if (kind === "Service" || spec.template === undefined) continue;
    const { metadata, spec: pod } = spec.template;
    for (const container of pod.containers) container.image = image;
    // Spread the pods, so that a node failure hits at most one Redis and one sentinel of the group. This leaves no node
    // for a surge pod during a roll-out, so also set maxSurge to 0.
    const labelSelector = metadata.annotations[ANNOTATION.role] === "sentinel" ? spec.selector : REDIS;
    const term = { labelSelector, topologyKey: "kubernetes.io/hostname" };
    pod.affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    if (kind === "Deployment") spec.strategy = { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } };
  }
  // Return JSON, because Kubernetes would read an unquoted yes in YAML as a boolean.
  return JSON.stringify({ apiVersion: "v1", kind: "List", items: documents });
}

/** A label selector for all Redis pods of the group, across its workloads. */
const REDIS = { matchLabels: { [LABEL.cluster]: CLUSTER, [LABEL.redis]: "true" } };

export class SoakGroup extends RedisHaStack {
  readonly kind: Kind;
  override readonly workload: string;

  private constructor(site: Site, namespace: string, client: ClientPod, kind: Kind) {
    super(site.k8s, namespace, site.cluster, client);
    this.kind = kind;
    this.workload = kind.workload;
  }

  /** Creates the group and its client in a new namespace. Does not wait for the pods: call `whole` to check them. */
  static async make(site: Site, kind: Kind): Promise<SoakGroup> {
    const namespace = await makeNamespace(site.k8s);
    const client = await ClientPod.start(site.k8s, namespace, "client", site.clientNode);
    const group = new SoakGroup(site, namespace, client, kind);
    await group.deploy(site.image);
    return group;
  }

  override async deploy(image: string): Promise<void> {
    const input = manifestsOf(this.kind, image);
    // Retry: on a busy machine the webhook's pods can be unready for a moment, and the API server then refuses the
    // objects.
    await waitUntil(`the objects of ${this.kind.name}`, 60_000, async () => {
      await this.k8s.kubectl(["-n", this.namespace, "apply", "-f", "-"], { input });
    });
  }
}
