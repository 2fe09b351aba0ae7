import { expect, test } from "vitest";
import { grow } from "../../../handlers/growth.ts";
import type { Kube } from "../../../kube/client.ts";
import { errorFromAnswer } from "../../../kube/error.ts";
import { ADOPTED } from "../../../model/names.ts";
import { silentLog } from "../../../report/log.ts";
import type { Occurrence } from "../../../report/report.ts";
import { recordText } from "../../../webhook/workload/adoption-record.ts";

const REF = { apiVersion: "apps/v1", kind: "Deployment", namespace: "shop", name: "cache" };
const PATCH = [
  "/apis/apps/v1/namespaces/shop/deployments/cache/scale",
  { metadata: { resourceVersion: "7" }, spec: { replicas: 3 } },
];

test.for([
  { title: "waits for the plain pod", pods: 2, isDone: false },
  { title: "grows after the roll-out", patches: [PATCH], told: /^ScaledUp/ },
  { title: "stays at one pod after a later scaling", generation: 4 },
  { title: "is read again after a conflict", status: 409, patches: [PATCH], isDone: false },
  {
    title: "gets the command after a refusal",
    status: 403,
    patches: [PATCH],
    told: /^Stalled.*scale deployment cache --replicas=3/,
  },
])(
  "a Deployment that asked for three pods $title",
  async ({ pods = 1, generation = 2, status, patches = [], isDone = true, told = /^$/ }) => {
    const annotations = { [ADOPTED]: recordText({ settings: {}, pods: 1 }, { replicas: 3, generation: 2 }) };
    const sent: unknown[] = [];
    const reports: string[] = [];
    const standIn = {
      get: async (): Promise<object> => ({
        metadata: { generation, resourceVersion: "7", annotations },
        spec: { replicas: 1 },
        status: { observedGeneration: generation, replicas: pods, updatedReplicas: 1 },
      }),
      mergePatch: async (path: string, body: unknown): Promise<void> => {
        sent.push([path, body]);
        if (status !== undefined) throw errorFromAnswer(path, status, "", undefined);
      },
    };
    const reporter = { report: ({ reason, message }: Occurrence): void => void reports.push(`${reason} ${message}`) };
    const options = { kube: standIn as unknown as Kube, reporter, log: silentLog() };
    expect(await grow(options, REF, "cache", new AbortController().signal)).toBe(isDone);
    expect(sent).toEqual(patches);
    expect(reports.join()).toMatch(told);
  },
);
