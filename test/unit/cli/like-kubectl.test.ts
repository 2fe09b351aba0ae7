/** Runs the bundled program against a stand-in for the API server, and against proxies and login plugins. */
import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import type { Metafile } from "esbuild";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { buildProgram, PROGRAM } from "../../../scripts/bundle/bundle.ts";
import { type Authority, createAuthority } from "../webhook/certificate.ts";

interface Seen {
  readonly path: string;
  readonly headers: NodeJS.Dict<string[]>;
  readonly clientName: unknown;
}

interface Api {
  readonly port: number;
  readonly seen: Seen[];
}

interface Result {
  readonly code: unknown;
  readonly stdout: string;
  readonly stderr: string;
}

const folder = mkdtempSync(join(tmpdir(), "like-kubectl-"));
let authority: Authority;
let bundled: Metafile;
beforeAll(async () => {
  [authority, bundled] = await Promise.all([createAuthority(), buildProgram(folder)]);
  writeFileSync(join(folder, "ca.crt"), authority.ca);
});
afterAll(() => rmSync(folder, { recursive: true }));

async function listening(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Answers every request with an empty list. */
async function startApi(): Promise<Api> {
  const seen: Seen[] = [];
  const tls = { ...(await authority.issue()), ca: authority.ca, requestCert: true, rejectUnauthorized: false };
  const server = createHttpsServer(tls, ({ url = "", headersDistinct, socket }, response) => {
    seen.push({ path: url, headers: headersDistinct, clientName: (socket as TLSSocket).getPeerCertificate().subject?.CN });
    response.end('{"metadata":{},"items":[]}');
  });
  return { port: await listening(server), seen };
}

function joinTo({ port }: Api, client: Duplex): void {
  const server = connect(port, "127.0.0.1");
  client.on("error", () => server.destroy()).pipe(server);
  server.on("error", () => client.destroy()).pipe(client);
}

function write(text: string): string {
  const file = join(folder, randomUUID());
  writeFileSync(file, text, { mode: 0o700 });
  return file;
}

function kubeconfig({ port }: Api, user: object = { token: "t" }, cluster: object = {}): string {
  const own = { server: `https://127.0.0.1:${port}`, "certificate-authority": "ca.crt", "tls-server-name": "localhost" };
  return write(
    JSON.stringify({
      "current-context": "a",
      clusters: [{ name: "c", cluster: { ...own, ...cluster } }],
      users: [{ name: "u", user }],
      contexts: ["a", "b"].map((name) => ({ name, context: { cluster: "c", user: "u", namespace: `of-${name}` } })),
    }),
  );
}

const envWith = (env: object): NodeJS.ProcessEnv => ({ PATH: process.env.PATH, HOME: folder, ...env });

const run = (args: readonly string[], env: object = {}): Promise<Result> =>
  new Promise((resolve) => {
    execFile(process.execPath, [join(folder, PROGRAM), ...args], { env: envWith(env) }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });

const paths = ({ seen }: Api): string => seen.map(({ path }) => path).join("\n");

test("the bundle has the library's reader of kubeconfigs, but not its API client", () => {
  const files = Object.keys(bundled.inputs).filter((file) => file.startsWith("node_modules/"));
  expect(files).toContain("node_modules/@kubernetes/client-node/dist/config.js");
  expect(files.filter((file) => /client-node\/dist\/gen\/(apis|models|types)|\/undici\//.test(file))).toEqual([]);
});

test("in a pod, KUBECONFIG chooses the cluster, and the first of its files wins", async () => {
  const [own, first, second] = [await startApi(), await startApi(), await startApi()];
  const files = [write(""), join(folder, "missing"), kubeconfig(first), kubeconfig(second)];
  const env = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: own.port, KUBECONFIG: files.join(delimiter) };
  expect(await run(["status"], env)).toMatchObject({ code: 0 });
  expect(paths(first)).toContain("/namespaces/of-a/");
  expect([...own.seen, ...second.seen]).toEqual([]);
});

test.each([
  ["-n shop status", "/namespaces/shop/services"],
  ["-n=shop status", "/namespaces/shop/services"],
  ["-nshop --system-namespace=ours status --json", "/namespaces/ours/"],
  ["--namespace status status", "/namespaces/status/services"],
  ["--namespace=first status -n last", "/namespaces/last/services"],
  ["--context b status", "/namespaces/of-b/services"],
  ["-A status", "/api/v1/services"],
])("redis-ha %s", async (line, path) => {
  const api = await startApi();
  expect(await run(["--kubeconfig", kubeconfig(api), ...line.split(" ")])).toMatchObject({ code: 0 });
  expect(paths(api)).toContain(path);
});

test("a command without a cluster ignores a global flag; install refuses a namespace", async () => {
  expect(await run(["--context", "a", "-n", "shop", "version"])).toMatchObject({ code: 0, stderr: "" });
  expect(await run(["-n", "shop", "install"])).toMatchObject({ code: 1, stderr: expect.stringContaining("unknown option '-n'") });
  expect((await run(["-n", "shop", "--help"])).stdout).toContain("--as-group <group>");
});

test("`as` and its relatives become headers, and flags replace them", async () => {
  const api = await startApi();
  const user = { token: "t", as: "zoë", "as-uid": "7", "as-groups": ["a", "b"], "as-user-extra": { "x.test/Team": ["c", "d"] } };
  const env = { KUBECONFIG: kubeconfig(api, user) };
  await run(["status"], env);
  expect(api.seen[0]?.headers).toMatchObject({
    authorization: ["Bearer t"],
    "impersonate-user": [Buffer.from("zoë").toString("latin1")],
    "impersonate-uid": ["7"],
    "impersonate-group": ["a", "b"],
    "impersonate-extra-x.test%2f%54eam": ["c", "d"],
  });
  await run(["--as", "bob", "--as-group", "e", "status", "--as-group=f"], env);
  expect(api.seen.at(-1)?.headers).toMatchObject({ "impersonate-user": ["bob"], "impersonate-group": ["e", "f"] });
});

/** Only the proxies of these tests know this server. */
const BEHIND_PROXY = "https://api.cluster.test:6443";

test("proxy-url and HTTPS_PROXY lead through an HTTP proxy, with its password and the client's certificate", async () => {
  const api = await startApi();
  const tunnels = new Set<string>();
  const proxy = createHttpServer().on("connect", ({ url, headers }, client) => {
    tunnels.add(`${url} ${headers["proxy-authorization"]}`);
    client.write("HTTP/1.1 200 OK\r\n\r\n");
    joinTo(api, client);
  });
  const url = `http://me:pw@127.0.0.1:${await listening(proxy)}`;
  const { cert, key } = await authority.issue("ann");
  const user = { "client-certificate": write(cert), "client-key": write(key) };
  for (const env of [
    { KUBECONFIG: kubeconfig(api, user, { server: BEHIND_PROXY, "proxy-url": url }) },
    { KUBECONFIG: kubeconfig(api, user, { server: BEHIND_PROXY }), HTTPS_PROXY: url },
  ]) {
    tunnels.clear();
    expect(await run(["status"], env)).toMatchObject({ code: 0 });
    expect([...tunnels]).toEqual([`api.cluster.test:6443 Basic ${btoa("me:pw")}`]);
    expect(api.seen.at(-1)?.clientName).toBe("ann");
  }
  const wrongName = kubeconfig(api, user, { server: BEHIND_PROXY, "proxy-url": url, "tls-server-name": "other.test" });
  expect((await run(["status"], { KUBECONFIG: wrongName })).stderr).toContain("does not match certificate");
});

test("a SOCKS proxy, as of `ssh -D`, gets the server's name", async () => {
  const api = await startApi();
  const names = new Set<string>();
  const proxy = createServer(async (client) => {
    await once(client, "data");
    client.write(Buffer.from([5, 0]));
    const [request] = await once(client, "data");
    names.add(request.subarray(5, -2).toString());
    client.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]));
    joinTo(api, client);
  });
  const cluster = { server: BEHIND_PROXY, "proxy-url": `socks5://127.0.0.1:${await listening(proxy)}` };
  expect(await run(["status"], { KUBECONFIG: kubeconfig(api, { token: "t" }, cluster) })).toMatchObject({ code: 0 });
  expect([...names]).toEqual(["api.cluster.test"]);
});

const TOKEN = `printf '{"status":{"token":"%s"}}' "$code"`;

test("a login plugin shows its prompt, and reads the answer from the terminal", async () => {
  const api = await startApi();
  const command = write(`#!/bin/sh\necho "$KUBERNETES_EXEC_INFO" >"$0.info"\necho 'Your code?' >&2\nread -r code\n${TOKEN}\n`);
  const env = envWith({ KUBECONFIG: kubeconfig(api, { exec: { command, provideClusterInfo: true } }) });
  // `script` gives the program a terminal.
  const terminal = spawn("script", ["-qec", `'${process.execPath}' '${join(folder, PROGRAM)}' status`, "/dev/null"], { env });
  onTestFinished(() => void terminal.kill());
  terminal.stdout.on("data", (bytes) => String(bytes).includes("Your code?") && terminal.stdin.write("4711\n"));
  expect(await once(terminal, "exit")).toEqual([0, null]);
  expect(api.seen[0]?.headers.authorization).toEqual(["Bearer 4711"]);
  expect(JSON.parse(readFileSync(`${command}.info`, "utf8")).spec).toMatchObject({
    interactive: true,
    cluster: { "certificate-authority-data": btoa(authority.ca), "tls-server-name": "localhost" },
  });
});

test("without a terminal, a plugin's message goes to standard error, and a failed login is tried once", async () => {
  const api = await startApi();
  const status = (exec: object): Promise<Result> => run(["status", "--json"], { KUBECONFIG: kubeconfig(api, { exec }) });
  const command = write(`#!/bin/sh\necho 'Enter ABCD on your phone' >&2\ncode=t\n${TOKEN}\n`);
  expect(await status({ command })).toMatchObject({ code: 0, stdout: "[]\n", stderr: expect.stringContaining("Enter ABCD") });
  expect(await status({ command, interactiveMode: "Always" })).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("needs a terminal"),
  });
  const { stderr } = await status({ command: write("#!/bin/sh\necho denied >&2\nexit 7\n") });
  expect(stderr).toMatch(/^denied\nredis-ha: the kubeconfig's login program \S+ failed: it ended with exit code 7\n$/);
});
