/**
 * The webhook's match condition normally searches a pod's annotations for any `redis-ha.io/` key. With very many
 * annotations, that CEL loop would take many seconds. So above 1000 annotations, the condition looks only for
 * `redis-ha.io/cluster`.
 */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { ANNOTATION } from "../../model/names.ts";
import { messageOf } from "../../model/text/error.ts";
import { plainPod } from "./lib/admission-load.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { test } from "./lib/scenario.ts";

test("with over 1000 annotations, only the annotation `cluster` sends a pod to the webhook", async ({ k8s }) => {
  await inOtherNamespace(k8s, async (namespace) => {
    const create = (others: number, key: string): Promise<string> => {
      const annotations = Object.fromEntries(Array.from({ length: others }, (_, at) => [`k${at}`, ""]));
      const body = plainPod("probe", { ...annotations, [key]: "not valid!" });
      const request = k8s.kube.request({ method: "POST", path: PATH.pods(namespace), query: { dryRun: "All" }, body });
      return request.then(() => "admitted", messageOf);
    };
    expect(await create(1000, ANNOTATION.cluster)).toContain("denied the request");
    expect(await create(30_000, ANNOTATION.quorum)).toBe("admitted");
  });
});
