/** Follows the advice for an adoption or a way back that is refused, or that waits (test/advice/README.md). */
import { expect } from "vitest";
import { issueLeaf } from "../../certs/authority.ts";
import { PATH } from "../../kube/paths.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, REDIS_PORT } from "../../model/names.ts";
import { MIB } from "../../model/text/amounts.ts";
import { CLAIM_SPEC, PASSWORD } from "../adoption-table.ts";
import { type Cache, IN_GROUP, type Manifest, nameOf, ON_CLAIMS, onVolume } from "../advice/cache.ts";
import { follow, followByHand } from "../advice/follow.ts";
import { untilAdvised, untilPassed, untilPrinted } from "../advice/printed.ts";
import { sideBySide } from "../advice/rows.ts";
import { keepOnSibling, pastWebhook } from "./lib/pool.ts";
import { makeDayAuthority } from "./lib/tls.ts";

const ON_CLAIM = onVolume({ persistentVolumeClaim: { claimName: "cache" } });
const SIBLING = "cache-1-redis-ha";
const OPEN = { open: true, port: REDIS_PORT, isValkey: false };
const DAY_MS = 86_400_000;

async function expectGroup(cache: Cache, pods: number): Promise<void> {
  await cache.untilRolledOut(pods);
  await cache.expectMended();
}

/** The original claim keeps a snapshot of the keys, and the group goes on with SIBLING. */
async function adoptOnClaim(cache: Cache): Promise<void> {
  await cache.applyObject("v1", "PersistentVolumeClaim", "cache", CLAIM_SPEC);
  await cache.startPlain(ON_CLAIM);
  await cache.adopt();
  await keepOnSibling(cache.k8s, cache.namespace);
  await cache.untilRolledOut(1);
  await cache.expectKeys();
}

async function recreateOnOlderClaim(cache: Cache): Promise<void> {
  await cache.change("delete", "--cascade=foreground");
  await pastWebhook(cache.k8s, cache.namespace, () => cache.apply({ ...ON_CLAIM, annotations: {}, spec: { replicas: 0 } }));
}

async function refusalOf({ k8s, namespace }: Cache, annotations: Readonly<Record<string, string>>): Promise<string> {
  const pairs = Object.entries(annotations).map((pair) => pair.join("="));
  return (await k8s.kubectl(["-n", namespace, "annotate", "deployment", "cache", ...pairs], { allowFailure: true })).stderr;
}

sideBySide("adoption", 4, {
  async "two masters with a password, another port and a sidecar"(space) {
    const cache = space.other("statefulset");
    cache.login = ["-p", "6380", "-a", PASSWORD];
    const server = { args: ["--port", "6380", "--requirepass", PASSWORD], ports: [{ containerPort: 6380 }] };
    const [first] = await cache.startPlain({ server, sidecar: { name: "exporter" } }, 2, 6380);
    await cache.adopt();
    const second = {
      group: cache.group,
      pod: "cache-1",
      plain: { container: "redis", open: false, port: 6380, isValkey: false },
    };
    await follow(ADVICE.followOtherSource(second, first?.status?.podIP ?? "", 6380), cache.events, {
      before: `exec <<< '${PASSWORD}'`,
    });
    await expectGroup(cache, 3);
  },

  async "two masters whose data is given up"(space) {
    const cache = space.other("statefulset");
    await cache.startPlain({}, 2);
    await cache.adopt();
    await follow(ADVICE.startEmpty(cache.group), cache.events);
    await cache.untilRolledOut(3);
    await cache.expectKeys("0");
  },

  async "several pods with a password in their arguments"(cache) {
    cache.login = ["-a", PASSWORD];
    await cache.startPlain({ server: { args: ["--requirepass", PASSWORD] } }, 2);
    const asked = { ...IN_GROUP, [ANNOTATION.role]: "master", [ANNOTATION.sentinel]: "sidecar" };
    const refusal = await refusalOf(cache, asked);
    await follow(ADVICE.scale(cache.workload, 1), refusal);
    await follow(ADVICE.watchRollOut(cache.workload), refusal);
    await follow(ADVICE.createPasswordSecret(cache.namespace, "cache-password"), refusal, { before: `PASSWORD='${PASSWORD}'` });
    await follow(ADVICE.adoptWith(cache.workload, { ...asked, [ANNOTATION.auth]: "secret:cache-password/password" }), refusal);
    await expectGroup(cache, 1);
  },

  async "a server that speaks only TLS"(cache) {
    const authority = await makeDayAuthority();
    const names = ["cache", "cache-master"].map((service) => `${service}.${cache.namespace}.svc`);
    const { cert, key } = await issueLeaf(authority, names, DAY_MS, Date.now());
    await cache.k8s.kube.create(PATH.secrets(cache.namespace), { metadata: { name: "own" }, stringData: { cert, key } });
    const args = "--port 0 --tls-port 6379 --tls-cert-file /own/cert --tls-key-file /own/key --tls-auth-clients no".split(" ");
    cache.login = ["--tls", "--insecure"];
    await cache.startPlain({
      pod: { volumes: [{ name: "own", secret: { secretName: "own" } }] },
      server: { args, volumeMounts: [{ name: "own", mountPath: "/own" }] },
    });
    const refusal = await refusalOf(cache, IN_GROUP);
    const before = `echo '${cert}' > tls.crt; echo '${key}' > tls.key; echo '${authority.cert}' > ca.crt`;
    await follow(ADVICE.createTlsSecret(cache.namespace, "cache-tls"), refusal, { before });
    await follow(ADVICE.adoptWith(cache.workload, { ...IN_GROUP, [ANNOTATION.tls]: "secret:cache-tls" }), refusal);
    await expectGroup(cache, 1);
  },

  async "a file name that the manifest lacks"(space) {
    const cache = space.other("statefulset");
    await cache.startPlain({ ...ON_CLAIMS, server: { ...ON_CLAIMS.server, args: ["--enable-protected-configs", "yes"] } });
    await cache.untilReply(cache.service, "OK", "config", "set", "dbfilename", "other.rdb");
    await cache.adopt();
    const printed = await untilPrinted(cache.events, "AdoptionBlocked");
    await follow(ADVICE.addArguments(cache.workload, JSON.parse(/-p '(.*?)'/.exec(printed)?.[1] ?? ""), "cache-1"), printed);
    await expectGroup(cache, 2);
    await cache.untilReply(cache.service, "dbfilename\nother.rdb", "config", "get", "dbfilename");
  },

  async "settings and users that are only in memory"(cache) {
    const started = (openFiles: number, more = ""): Manifest => ({
      server: { command: ["sh", "-c", `ulimit -n ${openFiles}; exec redis-server --protected-mode no --maxclients 100 ${more}`] },
    });
    const [plain] = await cache.startPlain(started(1000));
    await cache.untilReply(cache.service, "OK", "config", "set", "maxclients", "900", "maxmemory-policy", "allkeys-lru");
    await cache.untilReply(cache.service, "OK", "acl", "setuser", "shop", "on", ">word", "~*", "+@all");
    await cache.apply(started(500));
    await follow(
      ADVICE.acceptNewValue({ group: cache.group, pod: nameOf(plain), plain: OPEN }, "maxclients", "100"),
      cache.events,
    );
    await expectGroup(cache, 1);

    const printed = await untilAdvised(cache.namespace, "keepCarriedSettings", "keepUsers");
    const lasting = started(500, "--maxmemory-policy allkeys-lru");
    const options = ['"--maxmemory-policy"', '"allkeys-lru"'];
    await followByHand(ADVICE.keepCarriedSettings(options, ["maxmemory-policy allkeys-lru"]), printed, () =>
      cache.rollOut(lasting),
    );
    await followByHand(ADVICE.keepUsers(), printed, async () => {
      await cache.kubectl(
        "create",
        "secret",
        "generic",
        "users",
        `--from-literal=users.acl=${await cache.exec("redis-cli", "acl", "list")}`,
      );
      await cache.rollOut({ ...lasting, annotations: { ...IN_GROUP, [ANNOTATION.usersFrom]: "secret:users" } });
    });
    await untilPassed(cache.namespace, "run-time");
    cache.login = ["--user", "shop", "--pass", "word"];
    await cache.untilReply(cache.service, "shop", "acl", "whoami");
    await cache.expectKeys();
  },

  async "a buffer that is too small for the writes during a copy"(cache) {
    const args = "--rdb-key-save-delay 20000 --repl-backlog-size 2mb --client-output-buffer-limit replica 12mb 0 0".split(" ");
    const [plain] = await cache.startPlain({ server: { args, resources: { limits: { memory: "1Gi" } } } });
    await cache.exec(
      "sh",
      "-c",
      `redis-cli -r -1 -i 0.2 eval "redis.call('set', 'large', string.rep('x', 500000))" 0 >/dev/null 2>&1 &`,
    );
    await cache.adopt();
    const size = /"replica (\d+)mb 0 0"/;
    const printed = await untilPrinted(cache.events, size);
    const server = { group: cache.group, pod: nameOf(plain), plain: OPEN };
    await follow(ADVICE.setReplicaBuffer(server, Number(size.exec(printed)?.[1]) * MIB), printed);
    await expectGroup(cache, 1);
  },

  async "a way back to a server with another password"(cache) {
    const [last] = await cache.start();
    await cache.apply({ annotations: {}, server: { args: ["--requirepass", PASSWORD] } });
    await follow(ADVICE.giveUpLastPod(cache.namespace, nameOf(last)), cache.events);
    await cache.untilRolledOut(1);
    cache.login = ["-a", PASSWORD];
    await cache.expectKeys("0");
  },

  async "a claim that no pod uses"(cache) {
    await adoptOnClaim(cache);
    await cache.scale(0);
    await followByHand(ADVICE.startOrGiveUpClaim(ADVICE.deleteClaim(cache.namespace, SIBLING)), cache.doctor, () =>
      cache.scale(1),
    );
    await cache.expectKeys();
    await cache.change("annotate", `${ANNOTATION.cluster}-`);
    await cache.untilRolledOut(1);
    await follow(ADVICE.deleteClaim(cache.namespace, SIBLING), await untilAdvised(cache.namespace, "deleteClaim"));
    expect(await cache.doctor()).not.toContain(SIBLING);
    await cache.expectKeys();
  },

  async "a plain Redis on the older claim"(cache) {
    await adoptOnClaim(cache);
    await recreateOnOlderClaim(cache);
    await cache.rollOut({ ...ON_CLAIM, annotations: {} });
    await follow(ADVICE.giveUpNewerData(cache.namespace, [SIBLING]), cache.events);
    await cache.expectKeys();
  },

  async "a plain Redis that has gone on beside the claim of a former group"(cache) {
    await adoptOnClaim(cache);
    await recreateOnOlderClaim(cache);
    await cache.kubectl("delete", "services", "--all");
    const [plain] = await cache.startPlain(ON_CLAIM);
    await cache.untilReply(cache.service, "OK", "set", "written by", "plain");
    await cache.adopt();
    await follow(ADVICE.keepPlainData(cache.group, nameOf(plain), [SIBLING]), cache.events);
    await expectGroup(cache, 1);
    await cache.untilReply(cache.service, "plain", "get", "written by");
  },
});
