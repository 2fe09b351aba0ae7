/** Recognizes the clusters on a developer's machine, and says how an image gets into their nodes. Pure. */
import type { Node } from "../../kube/types.ts";
import { Problem } from "../exit.ts";

export interface Loader {
  /** the command that loads an image archive, without the file */
  readonly load: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** the command that lists the nodes' images, if the exit code of `load` does not tell of a failure */
  readonly list?: readonly string[];
}

/** The nodes of these clusters use the images of the machine's Docker. */
const ON_DOCKERS_STORE = ["docker-desktop", "orbstack"];

/**
 * Unlike the name of a context, the nodes say who made them. Returns undefined if they need no load.
 * @throws Problem if the cluster is none of the known ones
 */
export function loaderOf(nodes: readonly Node[], tool: string, hasProgram: (name: string) => boolean): Loader | undefined {
  const [first] = nodes;
  if (tool === "docker" && ON_DOCKERS_STORE.includes(first?.metadata?.name ?? "")) return undefined;

  const [, provider, kind] = /^kind:\/\/([^/]+)\/([^/]+)\//.exec(first?.spec?.providerID ?? "") ?? [];
  if (provider !== undefined) {
    // Docker Desktop makes its cluster "desktop" with kind's library, and serves Docker's images to it through a mirror.
    if (kind === "desktop" && tool === "docker" && !hasProgram("kind")) return undefined;
    // On a machine with both, kind would look for its nodes in Docker and not in podman.
    return { load: ["kind", "load", "image-archive", `--name=${kind}`], env: { KIND_EXPERIMENTAL_PROVIDER: provider } };
  }

  const minikube = first?.metadata?.labels?.["minikube.k8s.io/name"];
  if (minikube !== undefined) {
    const profile = `--profile=${minikube}`;
    return { load: ["minikube", "image", "load", profile], list: ["minikube", "image", "ls", profile] };
  }

  const [k3d] = nodes.flatMap(({ spec }) => /^k3s:\/\/k3d-(.+)-server-\d+$/.exec(spec?.providerID ?? "")?.[1] ?? []);
  // In its default mode k3d reports success after a failed import.
  if (k3d !== undefined) return { load: ["k3d", "image", "import", "--mode=direct", `--cluster=${k3d}`] };

  throw new Problem(
    "this is not a cluster of kind, minikube, k3d, Docker Desktop or OrbStack, so its nodes must pull the images: add --registry HOST/PATH. If they use the images of this machine, add --no-load",
  );
}

/** Goes through a file, because the loaders do not look into the storage of every tool. */
export const saveCommand = (tool: string, image: string, file: string): string[] =>
  tool === "buildah" ? [tool, "push", image, `docker-archive:${file}:${image}`] : [tool, "save", "--output", file, image];
