/** Adoptions whose manifest says something else than the running server or the namespace. */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, LABEL, REDIS_PORT } from "../../model/names.ts";
import { PASSWORD } from "../adoption-table.ts";
import { type Cache, type Manifest, nameOf, ON_CLAIMS, REDIS_7 } from "../advice/cache.ts";
import { follow } from "../advice/follow.ts";
import { untilAdvised, untilPassed, untilPrinted } from "../advice/printed.ts";
import { sideBySide } from "../advice/rows.ts";

const fromLogin = (name: string): object[] => [{ name, valueFrom: { secretKeyRef: { name: "login", key: "word" } } }];

async function createLogin({ k8s, namespace }: Cache, word: string): Promise<void> {
  await k8s.kube.create(PATH.secrets(namespace), { metadata: { name: "login" }, stringData: { word } });
}

async function expectGroup(cache: Cache, pods = 1): Promise<void> {
  await cache.untilRolledOut(pods);
  await cache.expectMended();
}

const SERVICE = { selector: { app: "cache" }, ports: [{ port: REDIS_PORT }] };

async function untilFollows(cache: Cache, service: string): Promise<void> {
  await untilPrinted(() => cache.kubectl("get", "service", service, "-o", "jsonpath={.spec.selector}"), LABEL.instance);
  await untilPrinted(cache.events, "Adopted:");
}

async function adoptWithSharedService(cache: Cache): Promise<void> {
  await cache.startPlain();
  await cache.kubectl("run", "other", `--image=${REDIS_7}`, "--image-pull-policy=IfNotPresent", "--labels=part=shop");
  await cache.change("patch", "-p", JSON.stringify({ spec: { template: { metadata: { labels: { part: "shop" } } } } }));
  const [plain] = await cache.untilRolledOut(1);
  await cache.fill();
  await cache.applyObject("v1", "Service", "shared", { ...SERVICE, selector: { part: "shop" } });
  await cache.adopt();
  await untilPrinted(cache.status, `clients still use ${nameOf(plain)}, and the adoption waits for you`);
}

/** The variables of the group would log the client in. */
const pingWithoutPassword = (cache: Cache): Promise<string> => cache.exec("env", "-u", "REDISCLI_AUTH", "redis-cli", "ping");

/** The server has no password, although a variable looks like one. */
const IGNORES_VARIABLE: Manifest = {
  server: { command: ["sh", "-c", "exec redis-$(echo server) --protected-mode no"], env: fromLogin("REDIS_PASSWORD") },
};

sideBySide("an adoption asks", 3, {
  async "a password in a Secret whose value is empty"(cache) {
    await createLogin(cache, "");
    await cache.startPlain({ server: { args: ["--requirepass", "$(WORD)"], env: fromLogin("WORD") } });
    await cache.adopt();
    await expectGroup(cache);
    expect(await pingWithoutPassword(cache)).toBe("PONG");
  },

  async "a variable that a configuration file overrides"(cache) {
    await createLogin(cache, "not-in-use");
    const data = { "redis.conf": `requirepass ${PASSWORD}\n` };
    await cache.k8s.kube.create(PATH.configMaps(cache.namespace), { metadata: { name: "conf" }, data });
    cache.login = ["-a", PASSWORD];
    await cache.startPlain({
      pod: { volumes: [{ name: "conf", configMap: { name: "conf" } }] },
      server: {
        args: ["/conf/redis.conf"],
        env: fromLogin("REDIS_PASSWORD"),
        volumeMounts: [{ name: "conf", mountPath: "/conf" }],
      },
    });
    await cache.adopt();
    await expectGroup(cache);
    expect(await pingWithoutPassword(cache)).toContain("NOAUTH");
  },

  async "a variable that the start script ignores"(cache) {
    await createLogin(cache, "not-in-use");
    await cache.startPlain(IGNORES_VARIABLE);
    await cache.adopt();
    await expectGroup(cache);
    await cache.change("rollout restart");
    await expectGroup(cache);
    expect(await pingWithoutPassword(cache)).toBe("PONG");
  },

  async "a server that does not answer until the password is chosen"(cache) {
    await createLogin(cache, "not-in-use");
    const [plain] = await cache.startPlain(IGNORES_VARIABLE);
    const bind = (addresses: string): Promise<string> =>
      cache.kubectl("exec", nameOf(plain), "--", "redis-cli", "config", "set", "bind", addresses);
    await bind("127.0.0.1");
    await cache.adopt();
    await untilPrinted(cache.events, "does not answer on port");
    await bind("0.0.0.0");
    await follow(ADVICE.stayWithoutPassword(cache.workload, ""), cache.events);
    await expectGroup(cache);
    expect(await pingWithoutPassword(cache)).toBe("PONG");
  },

  async "a password that only the running server has"(space) {
    const cache = space.other("statefulset");
    await cache.startPlain();
    await cache.untilReply(cache.service, "OK", "config", "set", "requirepass", PASSWORD);
    cache.login = ["-a", PASSWORD];
    await cache.adopt();
    await follow(ADVICE.giveRunningPassword(cache.workload, "cache-1"), cache.events, { before: `PASSWORD='${PASSWORD}'` });
    await expectGroup(cache, 2);
  },

  async "a Service with the default name, and the pod of a finished Job"(cache) {
    await cache.applyObject("v1", "Service", "cache-master", SERVICE);
    const containers = [{ name: "backup", image: REDIS_7, imagePullPolicy: "IfNotPresent", command: ["true"] }];
    const template = { metadata: { labels: SERVICE.selector }, spec: { restartPolicy: "Never", containers } };
    await cache.startPlain();
    await cache.applyObject("batch/v1", "Job", "backup", { template });
    await cache.kubectl("wait", "--for=condition=Complete", "job/backup", "--timeout=5m");
    await cache.adopt();
    for (const service of ["cache", "cache-master"]) await untilFollows(cache, service);
    await cache.kubectl("delete", "job", "backup");
    await expectGroup(cache);
  },

  async "a Service that also selects another pod, and is to lead to the master"(cache) {
    await adoptWithSharedService(cache);
    await follow(ADVICE.letServicesFollow(cache.group, ["shared"]), cache.status);
    await untilFollows(cache, "shared");
    cache.service = "shared";
    await expectGroup(cache);
  },

  async "a Service that also selects another pod, and is to stay"(cache) {
    await adoptWithSharedService(cache);
    await follow(ADVICE.keepAllPods(cache.namespace, ["shared"]), cache.status);
    await expectGroup(cache);
    expect(await cache.kubectl("get", "service", "shared", "-o", "jsonpath={.spec.selector}")).toBe('{"part":"shop"}');
  },

  async "a halted adoption"(cache) {
    const [plain] = await cache.startPlain();
    await cache.adopt(`${ANNOTATION.auth}=secret:missing/word`);
    await untilPrinted(cache.status, `halted  clients still use ${nameOf(plain)}`);
  },

  async "a volume on which the server does not save, and a hook that writes"(space) {
    const cache = space.other("statefulset");
    const lifecycle = { postStart: { exec: { command: ["sh", "-c", "redis-cli set started yes || true"] } } };
    await cache.startPlain({ ...ON_CLAIMS, server: { volumeMounts: [{ name: "data", mountPath: "/elsewhere" }], lifecycle } });
    await cache.adopt();
    await expectGroup(cache, 2);
    await untilAdvised(cache.namespace, "writeThroughService");
    await untilPrinted(cache.doctor, "saves to /data, and not to its volume at /elsewhere");

    await cache.kubectl("delete", "pods", "-l", "app=cache", "--grace-period=1");
    await cache.untilPods(2);
    await cache.expectKeys("0");

    await cache.fill();
    await follow(ADVICE.setServerOption(cache.workload, { container: 0, hasArgs: false }, "dir", "/elsewhere"), cache.doctor);
    await expectGroup(cache, 2);
    await untilPassed(cache.namespace, "storage");
  },
});
