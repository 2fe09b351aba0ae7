/** Tests the indexes that the handlers use to look up watched Kubernetes objects. */
import { expect, test } from "vitest";
import { indexes } from "../../../handlers/observe/watch/indexes.ts";
import { createStore, type Store } from "../../../kube/store.ts";
import type { KubeObject, NetworkPolicy, PodDisruptionBudget } from "../../../kube/types.ts";
import { LABEL } from "../../../model/names.ts";

function watch<T extends KubeObject>(...items: T[]): Store<T> {
  const store = createStore<T>(() => undefined);
  store.replace({ items });
  return store;
}

const object = (name: string, app: string, resourceVersion = "1"): NetworkPolicy => ({
  metadata: { name, resourceVersion, labels: { app } },
});

test("an index follows each change, and reads only the changed object", () => {
  const store = watch(object("1", "a"), object("2", "b"), object("3", "a"));
  const read = new Set<unknown>();
  const ofApp = store.indexBy(({ metadata }) => {
    read.add(metadata?.name);
    return metadata?.labels?.app ?? "";
  });
  const names = (): string[] =>
    ["a", "b"].map((app) =>
      ofApp(app)
        .map(({ metadata }) => metadata?.name)
        .join(),
    );
  read.clear();
  store.apply("MODIFIED", object("1", "a", "2"));
  expect(ofApp("a")).toEqual([object("1", "a", "2"), object("3", "a")]);
  store.apply("MODIFIED", object("1", "b", "3"));
  expect(names()).toEqual(["3", "2,1"]);
  store.apply("DELETED", object("1", "another label at its deletion", "4"));
  expect(names()).toEqual(["3", "2"]);
  expect([...read]).toEqual(["1"]);
});

test("a group sees the budgets and policies that may select its pods, and none that names another group", () => {
  const budget = (namespace: string, name: string, matchLabels?: Record<string, string>): PodDisruptionBudget => ({
    metadata: { namespace, name },
    spec: { selector: matchLabels === undefined ? {} : { matchLabels } },
  });
  const policy = (name: string, matchLabels: Record<string, string>): NetworkPolicy => ({
    metadata: { namespace: "a", name },
    spec: { podSelector: { matchLabels } },
  });
  const found = indexes({
    pods: watch(),
    slices: watch(),
    services: watch(),
    disruptionBudgets: watch(
      budget("a", "own", { [LABEL.cluster]: "cache" }),
      budget("a", "other group", { [LABEL.cluster]: "queue" }),
      budget("a", "by app", { app: "cache" }),
      budget("a", "everything"),
      budget("b", "other namespace"),
    ),
    policies: watch(policy("own", { [LABEL.cluster]: "cache" }), policy("other group", { [LABEL.cluster]: "queue" })),
  });
  const group = { namespace: "a", cluster: "cache" };
  const names = (objects: readonly KubeObject[]): unknown[] => objects.map(({ metadata }) => metadata?.name);
  expect(names(found.budgetsFor(group))).toEqual(["by app", "everything", "own"]);
  expect(names(found.policiesFor(group))).toEqual(["own"]);
});
