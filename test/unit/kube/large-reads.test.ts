/** Tests how the Kubernetes client reads large objects. */
import { expect, onTestFinished, test } from "vitest";
import { PATH } from "../../../kube/paths.ts";
import { startFakeApi } from "./fake-api.ts";

test("large objects of a namespace are read one at a time, and other objects do not wait", async () => {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  const [large, small, other] = [PATH.secrets("a", "large"), PATH.secrets("a", "small"), PATH.secrets("b", "large")];
  for (const path of [large, other]) api.put(path, { kind: "x".repeat(500_000) });
  api.put(small, {});
  const asked = (): number => api.seen.filter((one) => one === `GET ${large}`).length;
  const held = Promise.withResolvers<() => void>();
  // Each read of a large object makes two GETs: one that exceeds the size limit, and one without a limit. So two reads
  // make four GETs. Delay the answer to the second GET, so that the fourth has to wait.
  api.fault = ({ url }, response) => {
    if (url !== large || asked() !== 2) return false;
    held.resolve(() => response.end("{}"));
    return true;
  };
  const first = api.kube.get(large, { timeoutMs: 60_000 });
  const answer = await held.promise;
  const second = api.kube.get(large);
  await Promise.all([api.kube.get(small), api.kube.get(other)]);
  expect(asked()).toBeLessThan(4);
  answer();
  await Promise.all([first, second]);
  expect(asked()).toBe(4);
});
