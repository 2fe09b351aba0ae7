/** What redis-ha knows about service meshes, by their documentation (docs/compatibility.md#service-meshes). Pure. */

export type Mesh = "Istio" | "Istio ambient" | "Linkerd" | "Consul" | "Kuma";

/** Linkerd and Istio ambient carry connections to any port of a pod over these ports, and a NetworkPolicy sees only them. */
export const TUNNEL_PORTS: readonly number[] = [4143, 15008];

/** Istio ambient adds no container. It sets this annotation on a pod whose traffic it redirects. */
export const AMBIENT_ANNOTATION = "ambient.istio.io/redirection";

const BY_SIDECAR: ReadonlyMap<string, Mesh> = new Map([
  ["istio-proxy", "Istio"],
  ["linkerd-proxy", "Linkerd"],
  ["consul-dataplane", "Consul"],
  ["kuma-sidecar", "Kuma"],
]);

type Containers = readonly { readonly name: string }[];

interface MeshedPod {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: { readonly containers?: Containers; readonly initContainers?: Containers };
}

export function meshOf({ metadata, spec }: MeshedPod): Mesh | undefined {
  if (metadata?.annotations?.[AMBIENT_ANNOTATION] === "enabled") return "Istio ambient";
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].flatMap(({ name }) => BY_SIDECAR.get(name) ?? [])[0];
}
