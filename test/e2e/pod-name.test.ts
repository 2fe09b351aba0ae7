/** The DNS name of an adopted pod leads to the master, and clients that reach a replica do not stay there. */
import { expect } from "vitest";
import { ANNOTATION, LABEL, REDIS_PORT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { forChosen, isFullRun } from "../full-run.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { waitForEvent } from "./lib/events.ts";
import { GROUP, KEYS, Plain, STEP_MS } from "./lib/plain.ts";
import { changeMasterThreeWays, ONE_POD, POD_NAME, startNamedClients } from "./lib/pod-name.ts";
import { test } from "./lib/scenario.ts";

const RUNS = [
  { what: "the adoption and a hand-over", dnsCacheMs: 0, isLong: false },
  { what: "each change, with a cache of DNS", dnsCacheMs: 30_000, isLong: true },
];

forChosen(test.concurrent, RUNS, ({ isLong }) => !isLong || isFullRun())(
  "default clients on the pod's name outlive $what",
  { timeout: 900_000 },
  async ({ dnsCacheMs, isLong }, { k8s, space, onTestFinished }) => {
    const where = { k8s, cluster: ownCluster(), namespace: space.namespace };
    const kubectl = async (...words) => (await k8s.kubectl(["-n", space.namespace, ...words])).stdout;
    const plain = new Plain(k8s, space, ONE_POD, { host: POD_NAME });
    await plain.start();
    await kubectl("patch", "service", "cache-pods", "-p", '{"spec":{"publishNotReadyAddresses":true}}');
    const clients = await startNamedClients(where, dnsCacheMs);
    onTestFinished(clients.stop);
    await clients.writeAfter("the start");

    expect(await plain.change("annotate", GROUP, `${ANNOTATION.replicas}=3`)).toBe("");
    await plain.untilGroup(3);
    await clients.writeAfter("the adoption");

    // This Service only follows the master Service `redis`, but has a cluster IP too.
    await space.client.startWriters({ host: "cache-master", port: REDIS_PORT }, { writers: 2, pauseMs: 20 });
    await waitUntil("a write", STEP_MS, async () => expect((await space.client.window()).acked).toBeGreaterThan(0));
    expect(await commandLine(ownCluster()).run("switchover", "--yes", `${space.namespace}/cache`)).toMatchObject({ code: 0 });
    await plain.untilGroup(3);
    expect(Object.keys((await space.client.stopWriters()).errors).join()).not.toMatch(/readonly/i);
    await clients.writeAfter("the first hand-over");
    if (isLong) await changeMasterThreeWays(where, plain, clients, 3);

    const printed = async (command) => (await commandLine(ownCluster()).run(command, `${space.namespace}/cache`)).stdout;
    const [status, doctor] = await Promise.all([printed("status"), printed("doctor")]);
    expect(status).toMatch(/headless cache-pods.* cache-0\.cache-pods:/);
    expect(doctor.replaceAll(/\s+/g, " ")).toContain("Service redis, which follows the master at once");

    // As `helm upgrade --force` does, this removes all that redis-ha has written.
    const asInManifest = [
      { op: "remove", path: "/metadata/labels" },
      { op: "remove", path: "/metadata/annotations" },
      { op: "replace", path: "/spec/selector", value: { app: "cache" } },
    ];
    for (const service of ["cache-pods", "redis"]) {
      const selector = async () => await kubectl("get", "service", service, "-o", "jsonpath={.spec.selector}");
      const ofMaster = await selector();
      await kubectl("patch", "service", service, "--type=json", "-p", JSON.stringify(asInManifest));
      await waitUntil(`Service ${service} at the master again`, STEP_MS, async () => expect(await selector()).toBe(ofMaster));
    }
    await clients.writeAfter("the replacement of the Services");

    expect(await plain.keys()).toBe(KEYS);
    for (const service of ["cache-pods", "redis"])
      expect(await kubectl("get", "service", service, "-o", "jsonpath={.spec.selector.app}")).toBe("cache");
    const writers = await kubectl(
      "get",
      "endpointslices",
      "-o",
      "jsonpath={.items[*].metadata.labels.endpointslice\\.kubernetes\\.io/managed-by}",
    );
    expect(new Set(writers.split(" "))).toEqual(new Set(["endpointslice-controller.k8s.io"]));
    // kubectl finds the pod of a Service by its selector, as for port-forward.
    expect(await kubectl("exec", "service/cache-pods", "-c", "redis", "--", "redis-cli", "role")).toMatch(/^master/);
  },
);

/** Each line is sent again and again on a connection of its own. */
const CONNECTIONS = {
  reader: "GET k",
  readingScript: `EVAL "return redis.call('get', 'k')" 0`,
  failingScript: `EVALSHA ${"0".repeat(40)} 0`,
  writer: "SET k v",
};

test.concurrent("a replica's writers are disconnected, and its readers are not", async ({ k8s, sharedGroup }) => {
  const { namespace } = sharedGroup;
  const kubectl = async (...words) => (await k8s.kubectl(["-n", namespace, ...words])).stdout;
  const replica = await kubectl("get", "pods", "-l", `${LABEL.role}=replica`, "-o", "jsonpath={.items[0].metadata.name}");
  const inReplica = async (script) => await kubectl("exec", replica, "-c", "redis", "--", "bash", "-c", script);
  const login = `AUTH ${await sharedGroup.password()}`;
  const open = ([name, line]) =>
    `(exec 3<>/dev/tcp/127.0.0.1/6379; cat <&3 & printf '${login}\\r\\nCLIENT SETNAME test-${name}\\r\\n' >&3; touch /tmp/${name}; ` +
    `while printf $'${line.replaceAll("'", "\\'")}\\r\\n' >&3; do sleep 0.2; done) >/dev/null 2>&1 &`;
  await inReplica(Object.entries(CONNECTIONS).map(open).join("\n"));
  await waitUntil("only the readers", STEP_MS, async () => {
    const list = await inReplica(
      `cd /tmp && ls ${Object.keys(CONNECTIONS).join(" ")} && redis-cli -a ${login.slice(5)} client list`,
    );
    expect(list.match(/(?<= name=test-)\w+/g)?.sort()).toEqual(["failingScript", "reader", "readingScript"]);
  });
  await waitForEvent(k8s, namespace, "group", "cache", REASON.ConnectionsCut, {
    withinMs: STEP_MS,
    containing: `the replica ${replica}`,
  });
});
