/**
 * The webhook's match condition skips its loop over the annotation keys if a pod has over 1000 annotations, because
 * that CEL loop would take many seconds. It then looks only for the annotation `cluster`.
 */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { ANNOTATION } from "../../model/names.ts";
import { plainPod } from "./lib/admission-load.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { test } from "./lib/scenario.ts";
import { messageOf } from "./lib/wait.ts";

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
