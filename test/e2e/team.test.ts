/** A team with only Kubernetes' role `admin` in its namespace runs its group, and strangers learn nothing about it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { handlerPods, proxyPath } from "../../cli/handlers.ts";
import { PATH } from "../../kube/paths.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { follow } from "../advice/follow.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { test } from "./lib/scenario.ts";

const WHOLE = { replicas: 2, sentinels: 3 };

test("a team waits for its group, reads its verdict, and changes it", async ({ k8s, space }) => {
  const { namespace } = space;
  const as = `--as=system:serviceaccount:${namespace}:team`;
  const kubectl = (...args) => k8s.kubectl(["-n", namespace, ...args]);
  const admin = (...args) => commandLine(ownCluster()).run(...args, "-n", namespace);
  const team = (...args) => admin(...args, as);
  const firstLine = async (who) => (await who("status", "cache")).stdout.split("\n")[0];
  const service = () => k8s.kube.get(PATH.services(namespace, "cache-master"));
  await kubectl("create", "rolebinding", "team", "--clusterrole=admin", `--serviceaccount=${namespace}:team`);
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });

  await kubectl(as, "wait", "service/cache-master", "--for=create", "--timeout=60s");
  await kubectl(as, "wait", "service/cache-master", "--for=condition=redis-ha.io/Ready", "--timeout=90s");
  await waitUntil("an unconfirmed verdict", WHOLE_MS, async () => expect(await firstLine(team)).toMatch(/cache {2}unconfirmed /));
  const reader = `read-lease-${namespace}`;
  await k8s.kubectl([
    "-n",
    SYSTEM,
    "create",
    "rolebinding",
    reader,
    "--role=redis-ha-read-lease",
    `--serviceaccount=${namespace}:team`,
  ]);
  await waitUntil("one verdict for all", WHOLE_MS, async () => {
    await space.group().whole(WHOLE);
    const line = await firstLine(admin);
    expect(line).toMatch(/cache {2}ok {2}takes writes/);
    expect(await firstLine(team)).toBe(line);
    expect((await service()).status.conditions).toContainEqual(
      expect.objectContaining({ type: "redis-ha.io/Ready", status: "True", reason: "ok", message: line }),
    );
  });

  const figures = async (who) => {
    const [{ pods }] = JSON.parse((await who("status", "cache", "--json")).stdout);
    const byName = pods.toSorted((a, b) => a.name.localeCompare(b.name));
    return byName.map(({ version, hasPassword, appendOnly, memory }) => [
      version,
      hasPassword,
      appendOnly,
      memory?.usedBytes > 0,
    ]);
  };
  await waitUntil("the same figures for all", WHOLE_MS, async () => expect(await figures(team)).toEqual(await figures(admin)));

  // The pod proxy calls the pod's own address, as any other pod would.
  const [handlers] = await handlerPods({ kube: k8s.kube, system: SYSTEM });
  const codes = ["groups", "timelines", "page/stream", "", "metrics", "readyz"].map(async (path) => {
    const answer = await k8s.kube.open(proxyPath(SYSTEM, handlers.metadata.name, path));
    answer.destroy();
    return answer.statusCode;
  });
  expect(await Promise.all(codes)).toEqual([403, 403, 403, 403, 200, 200]);

  // kubectl reads an object before it patches it.
  await kubectl("create", "role", "read", "--verb=get", "--resource=services/status");
  await kubectl("create", "rolebinding", "read", "--role=read", `--serviceaccount=${SYSTEM}:redis-ha`);
  await kubectl("create", "service", "loadbalancer", "shop", "--tcp=80");
  const condition = { type: "example.com/Other", status: "True", reason: "Forged", message: "", lastTransitionTime: new Date() };
  for (const status of [{ conditions: [condition] }, { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } }]) {
    const forged = ["patch", "service", "shop", "--subresource=status", "--dry-run=server", "-p", JSON.stringify({ status })];
    await expect(kubectl(`--as=system:serviceaccount:${SYSTEM}:redis-ha`, ...forged)).rejects.toThrow(
      /only their own conditions/,
    );
  }

  await k8s.kubectl(["-n", SYSTEM, "delete", "rolebinding", reader]);
  const doctor = await team("doctor", "cache");
  expect(doctor.stdout.match(/^not checked/gm), doctor.stdout).toHaveLength(2);
  expect(doctor.stdout).toContain("nothing confirms that they still run");
  expect(doctor.stdout).not.toContain("403");

  const { name: before } = await space.group().master();
  expect(await team("switchover", "cache", "--yes")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`took over from ${before}`),
  });
  expect((await team("history", "cache")).stdout).toMatch(/^WHEN.*\n.*switchover/);
  const folder = mkdtempSync(join(tmpdir(), "team-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  expect(await team("backup", "cache", join(folder, "dump.rdb"))).toMatchObject({ code: 0 });
  expect(await team("restart", "cache", "--yes")).toMatchObject({ code: 0 });

  const pods = async () => (await kubectl("get", "pods", "-l", "app=cache", "-o", "name")).stdout.trim().split("\n");
  await waitUntil("the end of the last old pod", WHOLE_MS, async () => expect(await pods()).toHaveLength(3));
  const three = await pods();
  await kubectl(as, "annotate", "--overwrite", "deployment", "cache", "redis-ha.io/replicas=4");
  await waitUntil("four pods", WHOLE_MS, () => space.group().whole({ replicas: 3, sentinels: 4 }));
  expect(await pods()).toEqual(expect.arrayContaining(three));

  await kubectl(as, "set", "image", "deployment/cache", "redis=registry.invalid/Wrong:1");
  const diagnosis = async () => (await team("doctor", "cache")).stdout;
  await waitUntil("the kubelet's reason, well before a stall", 30_000, async () =>
    expect(await diagnosis()).toContain("InvalidImageName"),
  );
  await follow(ADVICE.undoRollout({ namespace, kind: "deployment", name: "cache" }), diagnosis);
  await kubectl("rollout", "status", "deployment", "cache", "--timeout=90s");

  await kubectl(as, "scale", "deployment", "cache", "--replicas=0");
  await kubectl(as, "wait", "service/cache-master", "--for=condition=redis-ha.io/Ready=false", "--timeout=90s");
  await kubectl(as, "wait", "pods", "-l", "app=cache", "--for=delete", "--timeout=90s");
  await kubectl(as, "scale", "deployment", "cache", "--replicas=3");
  await waitUntil("a whole group", WHOLE_MS, () => space.group().whole(WHOLE));
  await waitUntil("a switchover", WHOLE_MS, async () =>
    expect(await team("switchover", "cache", "--yes")).toMatchObject({ code: 0 }),
  );
  expect((await team("status", "cache")).stdout).toContain("StartedEmpty");
});
