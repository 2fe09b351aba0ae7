/** One plain Redis behind a Service, with `appendfsync always`: what a crash costs without redis-ha. */
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { REDIS_PORT } from "../../model/names.ts";
import type { ClientPod, Target } from "../../scripts/driver/client-pod.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { ALWAYS_FSYNC } from "./redis-ha-stack.ts";
import type { ClientPath, MasterSeen, Stack } from "./stack.ts";

const NAME = "plain";
const TARGET: Target = { host: NAME, port: REDIS_PORT };

export class PlainStack implements Stack {
  readonly k8s: K8s;
  readonly namespace: string;
  readonly cluster: string;
  readonly paths: readonly [ClientPath];
  readonly selector = `app=${NAME}`;
  readonly workload = `pod/${NAME}`;
  readonly masterMayReturn = true;

  constructor(k8s: K8s, namespace: string, cluster: string, client: ClientPod) {
    this.k8s = k8s;
    this.namespace = namespace;
    this.cluster = cluster;
    this.paths = [{ solution: "plain", client, where: TARGET }];
  }

  async deploy(image: string): Promise<void> {
    const metadata = { name: NAME, labels: { app: NAME } };
    const container = { name: "redis", image, imagePullPolicy: "IfNotPresent", ...ALWAYS_FSYNC.container };
    const items = [
      { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [container], volumes: ALWAYS_FSYNC.volumes } },
      { apiVersion: "v1", kind: "Service", metadata, spec: { selector: metadata.labels, ports: [{ port: REDIS_PORT }] } },
    ];
    const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await this.k8s.kubectl(["-n", this.namespace, "apply", "-f", "-"], { input });
  }

  async master(): Promise<MasterSeen> {
    const { spec } = await this.k8s.kube.get<Pod>(PATH.pods(this.namespace, NAME));
    return { pod: NAME, node: spec?.nodeName ?? "" };
  }

  async addressOf(): Promise<Target> {
    return TARGET;
  }

  async whole(): Promise<void> {
    await this.paths[0].client.command(TARGET, "SET", "bench:writable", "yes");
  }

  async handover(): Promise<void> {
    throw new Error("a plain Redis has no replica to switch over to");
  }

  async steps(): Promise<undefined> {
    return undefined;
  }
}
