/** Tests that the CLI tolerates a malformed status, which a compromised handler pod could send. */
import { expect, test } from "vitest";
import { states } from "../../../cli/doctor/group-checks.ts";
import { consequences } from "../../../cli/install/uninstall-command.ts";
import { readStatus } from "../../../cli/status/read.ts";
import { renderGroup, renderList } from "../../../cli/status/render.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import type { Kube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";
import { LABEL } from "../../../model/names.ts";
import { STATUS_VERSION } from "../../../model/status/status.ts";
import { expand } from "../../scenarios/expand.ts";
import { healthy } from "./doctor-facts.ts";

const GOOD = groupStatus({
  group: { namespace: "shop", cluster: "good" },
  facts: expand({
    at: "60s",
    redis: { a: "master 1000", b: "replica a 900" },
    sentinels: { a: "a 7", b: "a 7" },
    service: { selects: "a", record: "a epoch 7 since=-60s" },
  }),
  plan: undefined,
  halted: { reason: "HaltedSecretMissing", message: "no Secret" },
  timelines: [{ kind: "handover", cause: "", startedAt: "", from: "b", to: "a", outcome: "", steps: [{ step: "s", ms: 1 }] }],
});

/**
 * Renders the handlers' answer as the CLI does. Returns "GROUP SOURCE" for each group. SOURCE says where the group's
 * status came from: "handlers" or "kubernetes".
 */
async function sources(answered: unknown): Promise<string[]> {
  const pods = ["good", "x"].map((name) => ({ metadata: { namespace: "shop", name, labels: { [LABEL.cluster]: name } } }));
  const kube = {
    list: async (path: string) => ({ items: path === PATH.pods("sys") ? [{ status: { phase: "Running" } }] : pods }),
    forward: async () =>
      Object.assign([Buffer.from(JSON.stringify({ version: STATUS_VERSION, groups: answered }))], { statusCode: 200 }),
  } as unknown as Kube;
  const groups = await readStatus({ kube, system: "sys", namespace: undefined });
  const isMixed = new Set(groups.map(({ source }) => source)).size > 1;
  expect(renderList(groups, PLAIN, 0).includes("  This applies only to shop/x")).toBe(isMixed);
  for (const group of groups) renderGroup(group, PLAIN, 0);
  consequences(groups);
  states({ ...healthy(), groups });
  return groups.map(({ cluster, source }) => `${cluster} ${source}`);
}

test.each([null, { namespace: "shop", cluster: "x", readAt: 1, changes: [] }])("Kubernetes' data replaces %j", async (bad) => {
  expect(await sources([bad, GOOD])).toEqual(["good handlers", "x kubernetes"]);
  expect(await sources(bad)).toEqual(["good kubernetes", "x kubernetes"]);
});

/** Copies of a value. In each copy, one part is missing or has another type. */
function damaged(value: unknown): unknown[] {
  const parts = typeof value === "object" && value !== null ? Object.entries(value) : [];
  const copies = parts.flatMap(([key, part]) =>
    damaged(part).map((bad) => Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: bad })),
  );
  return [undefined, null, 1, "x", { toString: 1 }, ...copies];
}

test("no damaged field stops a command or hides another group", async () => {
  for (const bad of damaged({ ...GOOD, cluster: "x" })) expect(await sources([bad, GOOD])).toContain("good handlers");
});

test("a change whose kind is the name of an inherited property stops no command", async () => {
  const since = "2026-01-01T00:00:00Z";
  const changes = [{ ...GOOD.changes[0], kind: "constructor", startedAt: since }];
  const bad = { ...GOOD, cluster: "x", record: { ...GOOD.record, since, reason: "MasterRouted" }, changes };
  expect(await sources([bad, GOOD])).toEqual(["good handlers", "x handlers"]);
});
