/**
 * Tests the case that another pod reuses a member's IP address. The handlers must send no write commands to that pod,
 * and must soon stop connecting to it.
 */
import { expect, onTestFinished, test, vi } from "vitest";
import { isOutsider } from "../../../handlers/abandoned-services.ts";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import { addressState } from "../../../handlers/observe/watch/address-state.ts";
import { outsiderOf } from "../../../handlers/observe/watch/workload-refs.ts";
import { type AddressState, mayConnect } from "../../../handlers/redis/address-owner.ts";
import type { Link } from "../../../handlers/redis/link.ts";
import type { Pod } from "../../../kube/types.ts";
import { steadyNow } from "../../../model/clock.ts";
import type { PodFact } from "../../../model/facts.ts";
import { ADDRESS } from "../../../model/timing.ts";
import { expand } from "../../scenarios/expand.ts";
import { freePort, redisServer, startServer } from "./server.ts";

const binary = await redisServer();
const CHANGE = ["ACL", "SETUSER", "intruder", "on"];

/**
 * Starts a Redis with this `syslog-ident`. A test sets `address.state` to say whether the pod still has its IP address.
 */
async function setUp(ident: string, state: AddressState) {
  const port = await freePort();
  const server = await startServer(binary, port, ["--syslog-ident", ident]);
  const address = { state };
  const links = new GroupLinks({ masterName: "shop.cache", wake: vi.fn(), onEvent: vi.fn(), addressState: () => address.state });
  onTestFinished(() => {
    links.close();
    server.stop();
  });
  const [member] = expand({ redis: { a: "master 1000" } }).members;
  const pod = { ...member?.pod, uid: "own", ip: "127.0.0.1", port, hasSentinel: false } as PodFact;
  const connect = (password?: string): Link | undefined => {
    links.sync([pod], password);
    return links.redisLink(pod.uid);
  };
  return { links, port, address, connect, server, pod };
}

const reaches = (link: Link | undefined, state: string): Promise<void> => vi.waitFor(() => expect(link?.state).toBe(state));

test.each([
  ["redis-ha uid=own", "held", true],
  ["redis-ha uid=own", "left", true],
  ["redis-ha uid=other", "held", false],
  ["redis", "held", true],
  ["redis", "left", false],
] as const)("a server with the ident '%s' at an address that is %s gets changing commands: %s", async (ident, state, gets) => {
  const link = (await setUp(ident, state)).connect();
  await reaches(link, "up");
  expect(await link?.call(["ROLE"])).toContain("master");
  expect(await link?.call(CHANGE).catch(() => "refused")).toBe(gets ? "OK" : "refused");
});

test("a link does not connect to an outdated pod, and connects when the pod is up to date", async () => {
  const { address, connect } = await setUp("redis", "unknown");
  const link = connect();
  expect(link?.state).toBe("timeout");
  address.state = "held";
  await reaches(link, "up");
});

test("an open connection to an outdated pod keeps working; the next connection only reads until the pod is up to date", async () => {
  const { address, connect } = await setUp("redis", "held");
  const link = connect();
  await reaches(link, "up");
  address.state = "unknown";
  expect(await link?.call(["CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no"])).toBe(1);
  await vi.waitFor(() => expect(link?.call(CHANGE)).rejects.toThrow("another pod"));
  address.state = "held";
  expect(await link?.call(CHANGE)).toBe("OK");
});

test("the refusal of an outdated pod's server lasts long enough for a round to see it", async () => {
  const { address, connect, server } = await setUp("redis", "held");
  const link = connect();
  await reaches(link, "up");
  address.state = "unknown";
  const stoppedAt = steadyNow();
  server.stop();
  await reaches(link, "timeout");
  expect(steadyNow() - stoppedAt).toBeGreaterThanOrEqual(ADDRESS.doubtMs);
});

test("the link for an address belongs to the pod that has the address, not to a pod that has left it", async () => {
  const { pod, port } = await setUp("redis", "held");
  const state = ({ uid }: PodFact): AddressState => (uid === "evicted" ? "left" : "held");
  const links = new GroupLinks({ masterName: "shop.cache", wake: vi.fn(), onEvent: vi.fn(), addressState: state });
  onTestFinished(() => links.close());
  links.sync([{ ...pod, uid: "evicted" }, pod], undefined);
  expect(links.redisLinkAt({ ip: "127.0.0.1", port })).toBe(links.redisLink(pod.uid));
});

test("a password goes to a former address only right after a lost connection", () => {
  const endpoint = { owner: { state: (): AddressState => "left" } };
  expect([0, ADDRESS.doubtMs, undefined].map((ms) => mayConnect(endpoint, true, ms))).toEqual([true, false, false]);
});

test("a link to an outsider connects only while its list is recent", async () => {
  const { links, port } = await setUp("redis", "held");
  const outsider = { pod: "plain", uid: "plain", address: { ip: "127.0.0.1", port }, createdAt: 0, terminating: false };
  await links.readOutsiders([outsider], steadyNow() - ADDRESS.listedMs - 1);
  const link = links.outsiderLinkAt(outsider.address)?.link;
  expect(link?.state).toBe("timeout");
  await links.readOutsiders([outsider]);
  await reaches(link, "up");
});

test.each([
  ["the same process answers again", { isReplaced: false, terminating: true }, "OK"],
  ["its container has restarted", { isReplaced: true, terminating: false }, "OK"],
  ["another process answers while it terminates", { isReplaced: true, terminating: true }, "refused"],
])("changing commands for an outsider, if %s", async (_, { isReplaced, terminating }, afterNextList) => {
  const { links, port, server } = await setUp("redis", "held");
  const outsider = { pod: "plain", uid: "plain", address: { ip: "127.0.0.1", port }, createdAt: 0, terminating: false };
  await links.readOutsiders([outsider]);
  const link = links.outsiderLinkAt(outsider.address)?.link;
  await reaches(link, "up");
  const connectionId = () =>
    link?.call(["INFO", "stats"]).then((info) => /total_connections_received:\d+/.exec(String(info))?.[0]);
  const first = await connectionId();
  if (isReplaced) {
    server.stop();
    await reaches(link, "refused");
    onTestFinished((await startServer(binary, port)).stop);
    await reaches(link, "up");
  } else {
    await link?.call(["CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no"]);
    await vi.waitFor(async () => expect(await connectionId()).not.toBe(first));
  }
  const change = () => link?.call(CHANGE).catch(() => "refused");
  expect(await change()).toBe(isReplaced ? "refused" : "OK");
  await links.readOutsiders([{ ...outsider, terminating }]);
  expect(await change()).toBe(afterNextList);
});

test.each([
  ["runs", "own", "Running", "10.0.0.1", ADDRESS.doubtMs, "held"],
  ["is outdated", "own", "Running", "10.0.0.1", ADDRESS.doubtMs + 1, "unknown"],
  ["has ended", "own", "Failed", "10.0.0.1", 0, "left"],
  ["has moved", "own", "Running", "10.0.0.2", 0, "left"],
  ["was replaced", "other", "Running", "10.0.0.1", 0, "left"],
])("the state of the address of a pod that %s", (_, uid, phase, podIP, outdatedMs, expected) => {
  const items = new Map([["shop/a", { metadata: { uid }, status: { phase, podIP } } as Pod]]);
  const pods = { items: () => items, outdatedForMs: () => outdatedMs };
  expect(addressState(pods, "shop", { name: "a", uid: "own", ip: "10.0.0.1" })).toBe(expected);
});

test("a running pod without a sandbox has left its address, as a member and as an outsider", async () => {
  const { links, port } = await setUp("redis", "held");
  const podWith = (status: string): Pod => ({
    metadata: { name: "a", uid: "own" },
    spec: { containers: [{ name: "redis", ports: [{ containerPort: port }] }] },
    status: { phase: "Running", podIP: "127.0.0.1", conditions: [{ type: "PodReadyToStartContainers", status }] },
  });
  const pods = { items: () => new Map([["shop/a", podWith("False")]]), outdatedForMs: () => 0 };
  expect(addressState(pods, "shop", { name: "a", uid: "own", ip: "127.0.0.1" })).toBe("left");
  expect(["False", "True"].map(podWith).map(isOutsider)).toEqual([false, true]);
  const read = (status: string) => links.readOutsiders([outsiderOf(podWith(status))].filter((one) => one !== undefined));
  expect(await read("False")).toHaveLength(1);
  const link = links.outsiderLinkAt({ ip: "127.0.0.1", port })?.link;
  expect(link?.state).toBe("timeout");
  await read("True");
  await reaches(link, "up");
});
