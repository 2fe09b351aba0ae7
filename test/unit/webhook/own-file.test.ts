/** Tests that one change makes a group, and what the user's own manifest does to it afterwards. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { pendingReplicas } from "../../../model/adoption/growth.ts";
import { ANNOTATION } from "../../../model/names.ts";
import { disownOverridden } from "../../../webhook/field-managers.ts";
import { asObject, at, type JsonObject, named, stringMap } from "../../../webhook/json.ts";
import { type InjectResult, injectPod } from "../../../webhook/pod/pod.ts";
import { ADOPTIONS } from "../../../webhook/workload/adoption-table.ts";
import { endsAllPods } from "../../../webhook/workload/strategies.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { readWorkload } from "../../../webhook/workload/workload-reader.ts";
import { CELLS, type Cell, plainWorkload, titleOf } from "../../adoption-table.ts";
import { apply, contextAt } from "./support.ts";

type Result = InjectResult & { readonly stored: JsonObject };

const GROUP = "redis-ha.io/cluster=cache";
const THREE = "redis-ha.io/replicas=3";
const MEMORY: Cell = { kind: "Deployment", strategy: "Recreate", pods: 1, storage: "memory" };
const CLAIM: Cell = { ...MEMORY, storage: "claim" };
const STATEFUL: Cell = { ...MEMORY, kind: "StatefulSet", strategy: "Parallel" };

const merged = (one: JsonObject, key: string, more: JsonObject): JsonObject => ({
  ...one,
  [key]: { ...asObject(one[key]), ...more },
});
const generationOf = (one: JsonObject): number => Number(at(one, "metadata", "generation") ?? 1);
const bumped = (one: JsonObject): JsonObject => merged(one, "metadata", { generation: generationOf(one) + 1 });
const replicasOf = (one: JsonObject): number => readWorkload(one).replicas;
const templateOf = (one: JsonObject): JsonObject => readWorkload(one).template.json;
const pending = (one: JsonObject): number | undefined => pendingReplicas(readWorkload(one).progress);
const copiesFirst = (one: JsonObject): boolean => !endsAllPods(readWorkload(one).strategy, replicasOf(one));

/** The workload after its roll-out, and after a scaling by the handlers or the user. */
function settled(one: JsonObject, replicas = pending(one) ?? replicasOf(one)): JsonObject {
  const next = bumped(merged(one, "spec", { replicas }));
  return {
    ...next,
    status: { observedGeneration: generationOf(next), replicas, updatedReplicas: replicas, readyReplicas: replicas },
  };
}

/** A stand-in for the API server, which may call the webhook twice. */
function update(old: JsonObject, next: JsonObject): Result {
  const call = (one: JsonObject): InjectResult => injectWorkload(one, { ...contextAt(), oldObject: old });
  const result = call(next);
  const stored = apply(next, result);
  expect(apply(stored, call(stored))).toEqual(stored);
  for (const warning of result.warnings) expect(warning.length, warning).toBeLessThanOrEqual(256);
  return { ...result, stored: bumped(stored) };
}

/** Runs the words `KEY=VALUE` and `KEY-` of a command. */
function annotate(old: JsonObject, command: string, spec: JsonObject = {}): Result {
  const annotations = { ...stringMap(at(old, "metadata", "annotations")) };
  for (const [, key = "", value] of command.matchAll(/(redis-ha.io\/[a-z-]+)(?:=(\S+)|-(?= |$))/g)) {
    if (value === undefined) delete annotations[key];
    else annotations[key] = value;
  }
  return update(old, merged(merged(old, "metadata", { annotations }), "spec", spec));
}

const applied = (old: JsonObject, file: JsonObject): Result => update(old, { ...old, spec: file.spec });
const printed = ({ errors }: Result): string => /kubectl .* annotate .*empty-dir.*/.exec(errors.join())?.[0] ?? "";
const plain = (cell: Cell): JsonObject => settled(plainWorkload(cell));
const byThreeCommands = (cell: Cell): JsonObject => settled(annotate(plain(cell), GROUP).stored, 3);

function byOneCommand(cell: Cell): JsonObject {
  const first = annotate(plain(cell), `${GROUP} ${THREE}`);
  const { errors, stored } = cell.storage === "claim" ? annotate(plain(cell), printed(first)) : first;
  expect(errors).toEqual([]);
  return stored;
}

test.for(CELLS.filter(({ pods }) => pods === 1).map((cell) => [titleOf(cell), cell] as const))(
  "%s: gets three pods, and keeps them under its manifest",
  ([, cell]) => {
    const begun = applied(byOneCommand(cell), plainWorkload(cell)).stored;
    expect([replicasOf(begun), pending(begun)]).toEqual(cell.kind === "Deployment" ? [1, 3] : [3, undefined]);
    const { errors, stored } = applied(settled(begun), plainWorkload(cell));
    expect([errors, replicasOf(stored), copiesFirst(begun), copiesFirst(stored)]).toEqual([[], 3, true, true]);
    expect(templateOf(stored)).toEqual(templateOf(begun));
    expect(at(stored, "metadata", "annotations")).toEqual(at(begun, "metadata", "annotations"));
  },
);

describe.for([MEMORY, STATEFUL])("a change of redis-ha.io/replicas of a $kind", (cell) => {
  const sized = (old: JsonObject, pods: number): JsonObject => settled(annotate(old, `redis-ha.io/replicas=${pods}`).stored);

  test.for([byOneCommand, byThreeCommands])("changes the number of pods, and replaces none: %#", (make) => {
    const three = make(cell);
    const five = sized(three, 5);
    const four = sized(five, 4);
    expect([five, four].map(replicasOf)).toEqual([5, 4]);
    expect([five, four].map(templateOf)).toEqual([templateOf(three), templateOf(three)]);
  });

  test.for([byOneCommand, byThreeCommands])("replaces no pod when the workload is made again from its copy: %#", (make) => {
    const five = sized(make(cell), 5);
    const result = injectWorkload(five, contextAt());
    const again = apply(five, result);
    expect([templateOf(again), replicasOf(again)]).toEqual([templateOf(five), 5]);
    expect(result.warnings.join()).not.toContain("another value");
  });

  test("leaves a stopped group, and a larger number that somebody has chosen", () => {
    expect([0, 7].map((pods) => replicasOf(sized(settled(byOneCommand(cell), pods), 5)))).toEqual([0, 7]);
  });

  test("reaches the template with its next change, and is removed with the other annotations", () => {
    const five = sized(byOneCommand(cell), 5);
    expect(readWorkload(annotate(five, "redis-ha.io/down-after=7s").stored).template.settings.replicas).toBe(5);
    expect(readWorkload(annotate(five, "redis-ha.io/replicas-").stored).template.settings.replicas).toBeUndefined();
    expect(annotate(five, "redis-ha.io/replicas=many").errors).toEqual([expect.stringContaining("whole number")]);
  });
});

describe("the wish for more pods", () => {
  const committed = (): JsonObject => annotate(plain(MEMORY), GROUP, { replicas: 5 }).stored;

  test("outlasts other updates", () => expect(pending(annotate(committed(), "redis-ha.io/down-after=3s").stored)).toBe(5));

  test("does not undo a later scaling to one pod", () => expect(pending(settled(settled(committed()), 1))).toBeUndefined());

  test("ends with its annotation, and with the group", () => {
    expect(pending(annotate(byOneCommand(MEMORY), "redis-ha.io/replicas-").stored)).toBeUndefined();
    expect(at(annotate(committed(), "redis-ha.io/cluster-").stored, "metadata", "annotations")).toEqual({});
  });
});

test.for<[number, RegExp]>([
  [2, /from 3 to 2: too few pods/],
  [1, /from 3 to 1: too few pods.*redis-ha.io\/replicas=3/],
  [0, /from 3 to 0: .*data is lost/],
])("a manifest with %i pods says what it costs", ([pods, text]) => {
  expect(applied(byThreeCommands(MEMORY), plainWorkload({ ...MEMORY, pods })).warnings.join()).toMatch(text);
});

describe("an update that would end all pods", () => {
  test.for<JsonObject>([
    { persistentVolumeClaim: { claimName: "old" } },
    { hostPath: { path: "/old" } },
    { nfs: { path: "/old" } },
  ])("and bring back %j copies the data in a Deployment, and is refused in a StatefulSet", (source) => {
    const file = (cell: Cell): JsonObject =>
      plainWorkload({ ...cell, storage: "claim" }, {}, { volumes: [{ name: "data", ...source }] });
    const { stored } = applied(byThreeCommands(MEMORY), file(MEMORY));
    const again = [stored, settled(stored)].map((old) => applied(old, file(MEMORY)).stored);
    expect([stored, ...again].map(copiesFirst)).toEqual([true, true, false]);
    expect(applied(byThreeCommands(STATEFUL), file(STATEFUL)).errors).toEqual([expect.stringContaining("empty-dir=data")]);
  });

  test.for([3, "100%"])("by maxUnavailable %s starts a new pod first", (maxUnavailable) => {
    const strategy = { type: "RollingUpdate", rollingUpdate: { maxUnavailable } };
    const { stored } = annotate(byThreeCommands(MEMORY), "", { strategy });
    expect(at(stored, "spec", "strategy", "rollingUpdate", "maxUnavailable")).toBe(0);
  });

  test("of a StatefulSet keeps two, or warns if there is only one", () => {
    const file = plainWorkload(STATEFUL, { image: "redis:7.4" });
    const { stored } = applied(byThreeCommands(STATEFUL), file);
    expect([stored, applied(stored, file).stored, applied(settled(stored), file).stored].map(replicasOf)).toEqual([2, 2, 1]);
    expect(applied(settled(byThreeCommands(STATEFUL), 1), file).warnings.join()).toContain("loses its data in memory");
  });
});

describe("a Deployment with one claim", () => {
  test("keeps the claim in its template, and its pods get an emptyDir", () => {
    const pod = templateOf(byOneCommand(CLAIM));
    const volume = (one: JsonObject): unknown => named(at(one, "spec", "volumes"), "data")?.object;
    expect(volume(pod)).toHaveProperty("persistentVolumeClaim");
    expect(volume(apply(pod, injectPod(pod, contextAt())))).toEqual({ name: "data", emptyDir: {} });
    expect(annotate(plain(CLAIM), `${GROUP} ${ANNOTATION.emptyDir}=dta`).errors.join()).toContain('no volume "dta"');
  });

  test("that was restarted as one pod grows by the printed command, after the copy", () => {
    const one = settled(annotate(plain(CLAIM), GROUP).stored);
    const { errors, stored } = annotate(one, printed(annotate(one, "", { replicas: 3 })));
    expect([errors, replicasOf(stored), pending(stored), copiesFirst(stored)]).toEqual([[], 1, 3, true]);
  });

  test("leaves its group only when the data is back on the claim", () => {
    const one = settled(byOneCommand(CLAIM), 1);
    const [back, leave] = ["redis-ha.io/empty-dir- redis-ha.io/replicas-", "redis-ha.io/cluster-"];
    const refused = [expect.stringContaining('older data of volume "data"')];
    expect(annotate(one, `${back} ${leave}`).errors).toEqual(refused);
    expect(update(one, plainWorkload(CLAIM)).errors).toEqual(refused);
    const moving = annotate(one, back).stored;
    expect(annotate(merged(moving, "status", { replicas: 2 }), leave).errors).toEqual(refused);
    const { errors, stored } = annotate(settled(moving), leave);
    expect([errors, copiesFirst(moving), copiesFirst(stored)]).toEqual([[], true, false]);
  });
});

test("only a client-side kubectl loses the fields that the webhook overrides", () => {
  const fieldsV1 = { "f:spec": { "f:replicas": {}, "f:paused": {} } };
  const managers = [
    ["kubectl", "Apply"],
    ["kube-controller-manager", "Update"],
    ["kubectl-client-side-apply", "Update"],
  ];
  const object = { metadata: { managedFields: managers.map(([manager, operation]) => ({ manager, operation, fieldsV1 })) } };
  expect(disownOverridden(object, [{ op: "add", path: "/spec/replicas", value: 3 }])).toEqual([
    { op: "remove", path: "/metadata/managedFields/2/fieldsV1/f:spec/f:replicas" },
  ]);
});

const RULES_PAGE = new URL("../../../docs/adoption.md", import.meta.url);

test("docs/adoption.md has the rows of the table", () => {
  const page = readFileSync(RULES_PAGE, "utf8").replaceAll(/ +/g, " ");
  const rows = ADOPTIONS.map(({ name, way, addsPod, refuses = {} }) => {
    const outcome = Object.values(refuses).flat().includes(way) ? "refused" : `\`${way}\``;
    return `| ${name} | ${outcome}${addsPod ? ", with one more pod" : ""} |`;
  });
  expect(page).toContain(rows.join("\n"));
});
