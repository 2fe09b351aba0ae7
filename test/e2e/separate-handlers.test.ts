/** Tests separate handlers (docs/design/security.md). A fault in the handlers of one namespace must not harm another namespace. */
import { join } from "node:path";
import { expect } from "vitest";
import { askHandlers, handlerPods } from "../../cli/handlers.ts";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Lease } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { DEPLOYMENT, handlersAccount, handlersName, secretName } from "../../model/names.ts";
import { messageOf } from "../../model/text/error.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { groupStatuses } from "../../scripts/driver/handlers-view.ts";
import { EXAMPLES, type K8s, SYSTEM, signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { follow } from "../advice/follow.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { CONFIRMED, underFault, verdict } from "./lib/fault.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { askedBy } from "./lib/rights.ts";
import { test } from "./lib/scenario.ts";
import { untilInjected } from "./lib/webhook-reach.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const QUICKSTART = join(EXAMPLES, "quickstart.yaml");

/** The holder of the Lease of a namespace's handlers, or of the shared handlers; "" if the Lease is free. */
const holderOf = (k8s: K8s, namespace: string | undefined): Promise<string> =>
  k8s.kube.get<Lease>(PATH.leases(SYSTEM, handlersName(namespace))).then(
    ({ spec }) => spec?.holderIdentity ?? "",
    (error: unknown) => (isNotFound(error) ? "" : Promise.reject(error)),
  );

const untilLed = (k8s: K8s, namespace: string | undefined): Promise<void> =>
  waitUntil(`a holder of ${handlersName(namespace)}`, 30_000, async () => expect(await holderOf(k8s, namespace)).not.toBe(""));

const scale = (k8s: K8s, name: string, replicas: number): Promise<unknown> =>
  k8s.kubectl(["-n", SYSTEM, "scale", "deployment", name, `--replicas=${replicas}`]);

/** Impersonates the handlers of the namespace `own`, and checks that they cannot access the namespace `other`. */
async function expectConfined(k8s: K8s, own: string, other: string): Promise<void> {
  const as = (namespace: string, command: string): Promise<string> =>
    k8s
      .kubectl([`--as=system:serviceaccount:${SYSTEM}:${handlersAccount(own)}`, "-n", namespace, ...command.split(" ")])
      .then(() => "allowed", messageOf);
  for (const command of [
    `get secret ${secretName("cache")}`,
    "get pods",
    "auth can-i patch services",
    "auth can-i create events",
  ]) {
    expect(await as(own, command), command).toBe("allowed");
    expect(await as(other, command), command).toMatch(command.startsWith("auth can-i") ? /^no\b/m : /forbidden/);
  }
  expect(await as(SYSTEM, `get lease ${handlersName(other)}`)).toContain("forbidden");
  // The admission policies also limit this account.
  expect(await as(own, "create secret generic foreign")).toContain("only the Secrets of groups");
  expect(await as(own, "create secret generic a-redis-ha --type=other")).toContain("only Secrets of the types");
}

test("a group fails over while the handlers of another namespace are down", { timeout: 360_000 }, async ({ k8s, space }) => {
  const cli = commandLine(ownCluster());
  const install = async (...flags: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cli.run("install", ...flags);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const doctor = async (): Promise<string> => (await cli.run("doctor", "-A")).stdout;
  const group = space.group();
  expect((await cli.run("install", "--separate-handlers")).stderr).toContain("need chosen namespaces");
  await inOtherNamespace(k8s, async (other) => {
    for (const namespace of [space.namespace, other]) await k8s.kubectl(["-n", namespace, "apply", "-f", QUICKSTART]);
    await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
    try {
      await install(`--only-namespaces=${space.namespace}`, "--separate-handlers");
      expect(await holderOf(k8s, undefined), "the shared handlers have ended").toBe("");
      expect(await doctor()).toContain(`namespace ${other} has a group, but no handlers`);
      await follow(ADVICE.addNamespace(other), doctor);
      expect(await install(), "one more namespace").toMatch(/separate handlers: t-\w+, t-\w+/);
      for (const namespace of [space.namespace, other]) {
        await untilLed(k8s, namespace);
        const answer = await askHandlers({ kube: k8s.kube, system: SYSTEM, namespace });
        expect(answer, "the command line finds the group").toMatchObject({ groups: [{ namespace }] });
      }
      // Ask the pods directly, because askHandlers drops the groups of other namespaces.
      for (const { pod, groups } of await groupStatuses(k8s))
        expect(
          groups.filter(({ namespace }) => !pod.startsWith(handlersName(namespace))),
          pod,
        ).toEqual([]);
      expect(await doctor()).not.toContain("install:");

      await scale(k8s, handlersName(other), 0);
      await waitUntil("the other handlers to end", 30_000, async () => expect(await holderOf(k8s, other)).toBe(""));
      expect((await cli.run("status", "-A")).stdout, "status still shows their group").toContain(other);
      await group.client.startWriters(await group.throughService(), CONFIRMED);
      await underFault(
        group,
        "kill -9",
        EXPECTED,
        async (master) => await signal(k8s, space.namespace, master, "redis", "SIGKILL"),
      );
      expect((await verdict(group)).missing).toBe(0);
      await expectConfined(k8s, space.namespace, other);
      const { used, denied } = await askedBy(SYSTEM, [ownCluster()], { name: handlersAccount(space.namespace) });
      expect(used.size).toBeGreaterThan(0);
      // A denied read of a Secret is expected. The handlers create their RoleBinding for Secrets only after a denial.
      expect([...denied].filter(([right]) => right !== "get /secrets")).toEqual([]);

      await scale(k8s, DEPLOYMENT.handlers, 1);
      await waitUntil("the shared handlers to wait for the separate handlers", 60_000, async () => {
        const [pod] = await handlerPods({ kube: k8s.kube, system: SYSTEM, namespace: other });
        const { stdout } = await k8s.kubectl(["-n", SYSTEM, "logs", pod?.metadata?.name ?? "none"]);
        expect(stdout).toContain("this replica cannot lead");
      });
      expect(await holderOf(k8s, undefined)).toBe("");
      expect(await doctor()).toContain("runs beside the separate handlers");
      await follow(ADVICE.chooseHandlers(), doctor);
      expect(await doctor()).not.toContain("runs beside");
    } finally {
      await install("--all-namespaces", "--no-separate-handlers");
      await untilInjected(k8s, other);
    }
  });
  await untilLed(k8s, undefined);
  const { stdout } = await k8s.kubectl(["-n", SYSTEM, "get", "deployments,pdb", "-o", "jsonpath={.items[*].metadata.name}"]);
  expect(new Set(stdout.split(" "))).toEqual(new Set(Object.values(DEPLOYMENT)));
  const left = await k8s.kubectl(["-n", SYSTEM, "get", "serviceaccounts,roles,clusterroles,clusterrolebindings", "-o", "name"]);
  expect(left.stdout).not.toContain(handlersAccount(""));
});
