/** The watches keep only the fields that the handlers read. */
import { expect, test } from "vitest";
import { kubeletWords } from "../../../handlers/observe/watch/kubelet-words.ts";
import { usedOfPod, usedOfService } from "../../../handlers/observe/watch/used-fields.ts";
import type { Pod } from "../../../kube/types.ts";
import { INJECTED } from "../../../model/names.ts";

test("only the first ports and selector keys of an oversized Service are kept", () => {
  const numbers = Array.from({ length: 2000 }, (_, at) => at + 1);
  const whole = { ports: numbers.map((port) => ({ port })), selector: Object.fromEntries(numbers.map((at) => [`k${at}`, "v"])) };
  const { spec } = usedOfService({ spec: whole });
  expect([spec?.ports?.length, Object.keys(spec?.selector ?? {}).length]).toEqual([101, 101]);
});

test("a readiness probe keeps its times and the programs of redis-ha, and none of the user's words", () => {
  const command = [INJECTED.readyCommand, "--once", "3", "redis-cli", "-a", "hunter2", INJECTED.aliveCommand, "6379"];
  const readinessProbe = { exec: { command }, periodSeconds: 5, timeoutSeconds: 3, failureThreshold: 4 };
  const status = { containerStatuses: [{ name: "redis", ready: false }] };
  const pod = usedOfPod({ spec: { containers: [{ name: "redis", readinessProbe }] }, status } as Pod);
  expect(pod.spec?.containers[0]?.readinessProbe?.exec?.command).toEqual([INJECTED.readyCommand, INJECTED.aliveCommand]);
  expect(kubeletWords(pod, "redis")).toMatchObject({ unready: true, verdictMs: 25_000 });
});
