/** Objects of applications that do not use redis-ha. They start no container. */
import { PATH } from "../../../kube/paths.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";

const AT_ONCE = 20;

export const foreignPodSpec = {
  schedulingGates: [{ name: "example.org/never" }],
  containers: [{ name: "app", image: "registry.invalid/none" }],
};

/** Creates the pods and Services `other-FROM` to `other-(TO - 1)`. */
export async function addForeignObjects(
  { kube }: K8s,
  namespace: string,
  [from, to]: readonly [number, number],
  serviceSpec: (name: string) => object,
): Promise<void> {
  const names = Array.from({ length: to - from }, (_, at) => `other-${from + at}`).values();
  const createRemaining = async (): Promise<void> => {
    for (const name of names) {
      await kube.create(PATH.pods(namespace), { metadata: { name, labels: { app: name } }, spec: foreignPodSpec });
      await kube.create(PATH.services(namespace), { metadata: { name }, spec: serviceSpec(name) });
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, createRemaining));
}
