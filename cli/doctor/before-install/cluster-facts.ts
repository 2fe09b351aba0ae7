/** Reads the facts that show whether redis-ha can be installed in the cluster. Changes nothing. */
import type { Kube } from "../../../kube/client.ts";
import { isNotFound } from "../../../kube/error.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { messageOf } from "../../../model/text/error.ts";
import { Problem } from "../../exit.ts";
import { apiRootOf, pluralOf } from "../../install/manifests.ts";
import { readProxy } from "../proxy.ts";
import { type Right, rightsToInstall } from "./install-plan.ts";

/** A field that could not be read is undefined, and `unread` says why. */
export interface ClusterFacts {
  /** the version of the API server, such as `v1.37.2` */
  readonly kubernetes: string;
  readonly nodes: readonly { readonly name: string; readonly kubelet: string }[] | undefined;
  /** the resource kinds that redis-ha installs but the API server does not support */
  readonly missingKinds: readonly string[] | undefined;
  /** the RBAC permissions that the user lacks to install redis-ha */
  readonly missingRights: readonly Right[] | undefined;
  readonly proxy: string | undefined;
  readonly unread: readonly string[];
}

interface Node extends KubeObject {
  status?: { nodeInfo?: { kubeletVersion?: string } };
}

/**
 * Reads the facts for an installation of `objects`.
 * @throws Problem if the API server does not return its version
 */
export async function readCluster(kube: Kube, objects: readonly KubeObject[]): Promise<ClusterFacts> {
  const { gitVersion } = await kube.get<{ gitVersion: string }>("/version").catch((error: unknown) => {
    throw new Problem(`could not read the cluster: ${messageOf(error)}`);
  });
  const unread: string[] = [];
  const skip =
    (what: string) =>
    (error: unknown): undefined => {
      unread.push(`${what}: ${messageOf(error)}`);
    };
  const [nodes, missingKinds, missingRights, proxy] = await Promise.all([
    readNodes(kube).catch(skip("the nodes")),
    readMissingKinds(kube, objects).catch(skip("the APIs")),
    readMissingRights(kube, rightsToInstall(objects)).catch(skip("your rights")),
    readProxy(kube).catch(() => undefined),
  ]);
  if (proxy === undefined) unread.push("the network: kube-system has no readable ConfigMap of kube-proxy or Cilium");
  return { kubernetes: gitVersion, nodes, missingKinds, missingRights, proxy, unread };
}

async function readNodes(kube: Kube): Promise<ClusterFacts["nodes"]> {
  const { items } = await kube.list<Node>("/api/v1/nodes", { query: { labelSelector: "kubernetes.io/os=linux" } });
  return items.map(({ metadata, status }) => ({ name: metadata?.name ?? "?", kubelet: status?.nodeInfo?.kubeletVersion ?? "" }));
}

async function readMissingKinds(kube: Kube, objects: readonly KubeObject[]): Promise<string[]> {
  const ofEachApi = [...Map.groupBy(objects, ({ apiVersion = "" }) => apiVersion)].map(async ([apiVersion, wanted]) => {
    const { resources } = await kube.get<{ resources: { name: string }[] }>(apiRootOf(apiVersion)).catch((error: unknown) => {
      if (isNotFound(error)) return { resources: [] };
      throw error;
    });
    const missing = wanted.filter(({ kind = "" }) => !resources.some(({ name }) => name === pluralOf(kind.toLowerCase())));
    return missing.map(({ kind }) => `${kind} (${apiVersion})`);
  });
  return [...new Set((await Promise.all(ofEachApi)).flat())];
}

async function readMissingRights(kube: Kube, rights: readonly Right[]): Promise<Right[]> {
  const answers = rights.map(async (right) => {
    const review = {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SelfSubjectAccessReview",
      spec: { resourceAttributes: right },
    };
    const { status } = await kube.create<{ status?: { allowed?: boolean } }>(
      `${apiRootOf(review.apiVersion)}/selfsubjectaccessreviews`,
      review,
    );
    return status?.allowed === true ? [] : [right];
  });
  return (await Promise.all(answers)).flat();
}
