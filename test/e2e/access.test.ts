/** A running group keeps a restriction that its owner adds, or says that it cannot, with commands that end the warning. */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, REDIS_PORT, SECRET_KEY, secretName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { Cache, IN_GROUP, nameOf, ON_CLAIMS } from "../advice/cache.ts";
import { follow } from "../advice/follow.ts";
import { STEP_MS, untilPrinted, untilSlowly } from "../advice/printed.ts";
import { type Space, test } from "./lib/scenario.ts";

const LONG = { timeout: 3 * STEP_MS };

/** The Redis pods whose server answers a client with this password. */
async function admitting(cache: Cache, { client }: Space, password?: string): Promise<string[]> {
  const pods = (await cache.pods()).filter(({ status }) => status?.podIP !== undefined);
  const ask = (host = ""): Promise<unknown> => client.command({ host, port: REDIS_PORT, ...(password && { password }) }, "PING");
  const replies = await Promise.all(pods.map(({ status }) => ask(status?.podIP).catch(String)));
  return pods.filter((_, at) => replies[at] === "PONG").map(nameOf);
}

test.concurrent("a password from CONFIG SET replaces a leaked one on all servers, and lasts", LONG, async ({ k8s, space }) => {
  const cache = new Cache(k8s, space.namespace, "statefulset");
  await cache.start(ON_CLAIMS, 3);
  await untilPrinted(cache.status, "cache  ok");
  const leaked = await cache.exec("printenv", "REDISCLI_AUTH");
  const [replica] = await cache.pods("replica");
  await cache.kubectl("exec", nameOf(replica), "-c", "redis", "--", "redis-cli", "config", "set", "requirepass", "fresh");
  await untilSlowly("the end of the leaked password", async () => expect(await admitting(cache, space, leaked)).toEqual([]));
  cache.login = ["--no-auth-warning", "-a", "fresh"];
  await untilPrinted(cache.status, "cache  degraded");

  await follow(ADVICE.storeNewPassword(space.namespace, { name: secretName("cache"), key: SECRET_KEY }), cache.status, {
    before: "PASSWORD=fresh",
  });
  await follow(ADVICE.endFormerPassword([cache.workload]), cache.status);
  expect(await admitting(cache, space, leaked)).toEqual([]);
  await cache.untilRolledOut(3);
  await cache.expectMended();
  expect([await admitting(cache, space, leaked), (await admitting(cache, space, "fresh")).length]).toEqual([[], 3]);
});

test.concurrent(
  "an open group that is locked by CONFIG SET stays locked until its pods have the password",
  LONG,
  async ({ k8s, space }) => {
    const cache = new Cache(k8s, space.namespace, "deployment");
    await cache.start({ annotations: { ...IN_GROUP, [ANNOTATION.auth]: "none" } }, 3);
    await untilPrinted(cache.status, "cache  ok");
    const untilLocked = (): Promise<void> =>
      untilSlowly("locked servers", async () => expect(await admitting(cache, space)).toEqual([]));
    await cache.untilReply(cache.service, "OK", "config", "set", "requirepass", "fresh");
    await untilLocked();
    cache.login = ["--no-auth-warning", "-a", "fresh"];

    await follow(ADVICE.createPasswordSecret(space.namespace, "cache-password"), cache.status, { before: "PASSWORD=fresh" });
    await follow(ADVICE.addOptionalPassword([cache.workload], `secret:cache-password/${SECRET_KEY}`), cache.status);
    await cache.untilRolledOut(3);
    expect(await admitting(cache, space)).toEqual([]);
    await follow(ADVICE.demandPassword([cache.workload]), cache.status);
    await cache.untilRolledOut(3);
    await cache.expectMended();
    await untilLocked();
  },
);

test.concurrent(
  "a running group starts with a restriction that it cannot keep, and is degraded",
  LONG,
  async ({ k8s, space }) => {
    const cache = new Cache(k8s, space.namespace, "deployment");
    const configure = async (...lines: readonly string[]): Promise<void> => {
      const stringData = { "redis.conf": ["user default on >own ~* &* +@all", ...lines].join("\n") };
      await space.apply({ yaml: JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name: "conf" }, stringData }) });
    };
    await configure();
    const server = { args: ["/conf/redis.conf"], volumeMounts: [{ name: "conf", mountPath: "/conf" }] };
    const pod = { volumes: [{ name: "conf", secret: { secretName: "conf" } }] };
    await cache.start({ annotations: { ...IN_GROUP, [ANNOTATION.auth]: "container" }, server, pod });

    await cache.untilReply(cache.service, "OK", "acl", "setuser", "exporter", "on", ">metrics", "+config|get");
    await untilPrinted(cache.status, "cache  degraded");
    await follow(ADVICE.denyConfigGet({ group: cache.group, pod: nameOf((await cache.pods())[0]) }, "exporter"), cache.status);
    await cache.expectMended();

    // No sentinel is left that could show that the group runs.
    await configure("bind 127.0.0.1");
    await cache.scale(0);
    await cache.scale(1);
    await cache.fill();
    await untilPrinted(cache.status, REASON.AccessWidened);
    await configure();
    await follow(ADVICE.removeRestriction(cache.workload), cache.status);
    await cache.untilRolledOut(1);
    await cache.expectMended();
  },
);
