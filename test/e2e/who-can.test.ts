/** Compares what a client can do on each port of the pods, before and after an adoption. A group admits nobody more. */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, REDIS_PORT } from "../../model/names.ts";
import { Cache, type Manifest, nameOf, REDIS_7 } from "../advice/cache.ts";
import { follow } from "../advice/follow.ts";
import { STEP_MS, untilPrinted } from "../advice/printed.ts";
import { selfSigned } from "../boot/certificates.ts";
import { test } from "./lib/scenario.ts";

const PASSWORD = "admin-secret";

/** The command that tries each ability, and what the reply has if it works. Sentinel knows CLIENT LIST too. */
const ABILITIES = {
  read: ["get card", "^secret$"],
  write: ["set other 1", "^OK$"],
  administer: ["client list", "^id="],
  "see the password": ["config get '*'", PASSWORD],
} as const;

interface Row {
  readonly who: string;
  readonly args: readonly string[];
  /** the options of redis-cli for that client, and for the owner in the pod */
  readonly login: string;
  readonly owner?: string;
  readonly can: readonly (keyof typeof ABILITIES)[];
  readonly annotations?: readonly string[];
  /** what kubectl or an Event says, if the adoption must not happen */
  readonly refusal?: string;
}

const words = (text: string): string[] => text.split(" ");
const WITH_PASSWORD = { args: ["--requirepass", PASSWORD], owner: `-a ${PASSWORD}` };
const withUser = (rules: string): Pick<Row, "args" | "owner" | "login" | "annotations"> => ({
  args: words(`--user default on >${PASSWORD} ~* &* +@all --user limited on >own ${rules}`),
  owner: `-a ${PASSWORD}`,
  login: "--user limited --pass own",
  annotations: [`${ANNOTATION.auth}=secret:cert/password`],
});

const ROWS: readonly Row[] = [
  { who: "a stranger at an open server", args: [], login: "", can: ["read", "write", "administer"] },
  { who: "a stranger without the password", ...WITH_PASSWORD, login: "", can: [] },
  { who: "a stranger at a server on localhost", args: ["--bind", "127.0.0.1"], login: "", can: [], refusal: "--bind" },
  { who: "a stranger in protected mode", args: ["--protected-mode", "yes"], login: "", can: [], refusal: "--protected-mode" },
  { who: "a user who may only read", ...withUser("~* +@read"), can: ["read"] },
  { who: "an exporter's user", ...withUser("+info +config|get"), can: [], refusal: "Add -config|get" },
  {
    who: "a client without a certificate",
    args: words("--port 0 --tls-port 6379 --tls-cert-file /c/tls.crt --tls-key-file /c/tls.key --tls-ca-cert-file /c/ca.crt"),
    owner: "--tls --insecure --cert /c/tls.crt --key /c/tls.key",
    login: "--tls --insecure",
    can: [],
    annotations: [`${ANNOTATION.tls}=secret:cert`],
  },
];

const WITH_CERTIFICATE: Manifest = { annotations: {}, pod: { volumes: [{ name: "cert", secret: { secretName: "cert" } }] } };

/** Tries each ability from another pod, on every port on which a running pod of the workload listens. */
async function abilitiesOf(cache: Cache, login: string): Promise<string[]> {
  const tries: string[] = [];
  for (const pod of await cache.pods()) {
    const sockets = await cache
      .kubectl("exec", nameOf(pod), "-c", "redis", "--", "sh", "-c", "cat /proc/net/tcp*")
      .catch(() => "");
    const ports = new Set([...sockets.matchAll(/:([\dA-F]{4}) \S+ 0A /g)].map(([, port = ""]) => Number.parseInt(port, 16)));
    for (const port of ports)
      for (const [name, [command, sign]] of Object.entries(ABILITIES))
        tries.push(
          `timeout 5 redis-cli -h ${pod.status?.podIP} -p ${port} ${login} ${command} 2>&1 | grep -q '${sign}' && echo ${name}`,
        );
  }
  expect(tries).not.toEqual([]);
  const found = (await cache.kubectl("exec", "stranger", "--", "sh", "-c", `${tries.join("\n")}\ntrue`)).split("\n");
  return Object.keys(ABILITIES).filter((name) => found.includes(name));
}

test.concurrent.for(ROWS)("$who can do no more after an adoption", { timeout: 2 * STEP_MS }, async (row, { k8s, space }) => {
  const cache = new Cache(k8s, space.namespace, "deployment");
  const { cert, key } = await selfSigned(`cache-master.${space.namespace}.svc`);
  const files = Object.entries({ "tls.crt": cert, "tls.key": key, "ca.crt": cert, password: PASSWORD }).map(
    (file) => `--from-literal=${file.join("=")}`,
  );
  await cache.kubectl("create", "secret", "generic", "cert", ...files);
  await cache.kubectl(
    "run",
    "stranger",
    `--image=${REDIS_7}`,
    "--command",
    "--",
    "sh",
    "-c",
    "trap exit TERM; sleep infinity & wait",
  );
  await cache.rollOut({ ...WITH_CERTIFICATE, server: { args: row.args, volumeMounts: [{ name: "cert", mountPath: "/c" }] } });
  await untilPrinted(() => cache.exec("sh", "-c", `redis-cli ${row.owner ?? ""} set card secret`), "OK");
  await cache.kubectl("wait", "--for=condition=Ready", "pod/stranger", "--timeout=2m");
  expect(await abilitiesOf(cache, row.login)).toEqual(row.can);

  const said = await cache.adopt(`${ANNOTATION.replicas}=2`, ...(row.annotations ?? [])).then(() => "", String);
  if (row.refusal === undefined) {
    expect(said).toBe("");
    await cache.untilPods(2);
    await untilPrinted(cache.status, "cache  ok");
  } else {
    await untilPrinted(async () => said + (await cache.events()), row.refusal);
  }
  expect(await abilitiesOf(cache, row.login)).toEqual(row.can);
});

test.concurrent("an exporter's user from ACL SETUSER holds the adoption back, until it loses CONFIG GET", {
  timeout: 2 * STEP_MS,
}, async ({ k8s, space }) => {
  const cache = new Cache(k8s, space.namespace, "deployment");
  cache.login = ["--no-auth-warning", "-a", PASSWORD];
  const [plain] = await cache.startPlain({ server: { args: withUser("+ping").args } });
  await cache.untilReply(cache.service, "OK", "acl", "setuser", "exporter", "on", ">own", "+info", "+config|get");
  await cache.kubectl("create", "secret", "generic", "login", `--from-literal=password=${PASSWORD}`);
  await cache.adopt(`${ANNOTATION.auth}=secret:login/password`);
  const access = { open: false, port: REDIS_PORT, isValkey: false };
  const old = { group: cache.group, pod: nameOf(plain), plain: access };
  await follow(ADVICE.denyConfigGet(old, "exporter"), cache.events, { password: PASSWORD });
  await cache.expectMended();
});
