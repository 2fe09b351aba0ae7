/** `redis-ha images --run`. The builders, the loaders and the API server are stand-ins, which record their calls. */
import { once } from "node:events";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { commandFirst } from "../../../cli/global-flags.ts";
import { imagesCommand } from "../../../cli/install/images-command.ts";
import { VERSION } from "../../../cli/version.ts";

const nodeWith = (architecture) => ({ status: { nodeInfo: { operatingSystem: "linux", architecture } } });
const KIND = { ...nodeWith("arm64"), spec: { providerID: "kind://docker/dev/dev-control-plane" } };
const MINIKUBE = { ...nodeWith("arm64"), metadata: { labels: { "minikube.k8s.io/name": "dev" } } };
const K3D = { ...nodeWith("arm64"), spec: { providerID: "k3s://k3d-my-dev-server-0" } };
const LISTS_IMAGES = `[ "$2" != ls ] || echo registry.invalid/redis-ha:${VERSION} registry.invalid/redis-ha-boot:${VERSION}`;
const tainted = (node, key) => ({ ...node, spec: { taints: [{ key, effect: "NoSchedule" }] } });

/** The API server lists the nodes. It refuses any other request, and records it as "install". */
async function redisHa(args, nodes, programs) {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-images-"));
  const [calls, kubeconfig] = [join(folder, "calls"), join(folder, "kubeconfig")];
  const api = createServer(({ url }, response) => {
    if (url.startsWith("/api/v1/nodes")) return response.end(JSON.stringify({ metadata: {}, items: nodes }));
    appendFileSync(calls, "install\n");
    return response.writeHead(400).end("{}");
  });
  await once(api.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    vi.restoreAllMocks();
    api.close();
    rmSync(folder, { recursive: true });
  });
  const clusters = [
    { name: "c", cluster: { server: `http://127.0.0.1:${api.address().port}`, "insecure-skip-tls-verify": true } },
  ];
  writeFileSync(
    kubeconfig,
    JSON.stringify({ "current-context": "c", contexts: [{ name: "c", context: { cluster: "c" } }], clusters }),
  );
  writeFileSync(calls, "");
  for (const [name, body] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n[ "$1" = --help ] || echo "${name} $*" >>${calls}\n${body}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", folder).stubEnv("KUBECONFIG", kubeconfig);
  const [out, err] = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  const program = new Command().addCommand(imagesCommand());
  await program.parseAsync(commandFirst(program, args), { from: "user" });
  return { calls: readFileSync(calls, "utf8"), out: out.mock.calls.join(), err: err.mock.calls.join() };
}

test.for([
  ["docker", "save --output (\\S+)", "kind", "load image-archive --name=dev", KIND],
  ["buildah", "push \\S+ docker-archive:([^:]+)", "minikube", "image load --profile=dev", MINIKUBE],
  ["podman", "save --output (\\S+)", "k3d", "image import --mode=direct --cluster=my-dev", K3D],
])(
  "%s builds for the nodes' platform, and both images are loaded before the installation",
  async ([tool, save, loader, load, node]) => {
    const { calls } = await redisHa(["images", "--run", `--tool=${tool}`], [node], { [tool]: "", [loader]: LISTS_IMAGES });
    expect(calls.replaceAll(/minikube image ls.*\n/g, "")).toMatch(
      new RegExp(`^(?:${tool} build --platform linux/arm64 .*\n){2}(?:${tool} ${save}.*\n${loader} ${load} \\1\n){2}install`),
    );
  },
);

test.for([
  ["not on PATH: podman, kind", ["--tool=podman"], [KIND]],
  ["add --registry", [], [nodeWith("amd64")]],
  ["choose one with --platform", ["--registry=registry.invalid"], [nodeWith("amd64"), nodeWith("arm64")]],
  ["add --platform", ["--registry=registry.invalid"], [tainted(nodeWith("arm64"), "CriticalAddonsOnly")]],
  ["choose another with --webhook-port", ["--registry=registry.invalid", "--host-network", "--webhook-port=10250"], [KIND]],
])("it says '%s' before any build", async ([message, flags, nodes]) => {
  expect(await redisHa(["images", "--run", ...flags], nodes, { docker: "" })).toMatchObject({
    calls: "",
    err: expect.stringContaining(message),
  });
});

test("a tainted node does not choose the platform, and is named", async () => {
  const nodes = [
    tainted(nodeWith("arm64"), "CriticalAddonsOnly"),
    tainted(nodeWith("amd64"), "node.kubernetes.io/unschedulable"),
  ];
  const { calls, out } = await redisHa(["images", "--run", "--registry=registry.invalid"], nodes, { docker: "" });
  expect(calls).toContain("docker build --platform linux/amd64");
  expect(out).toContain("no group and no node agent can run on the nodes of linux/arm64");
});

test.for([
  ["Docker Desktop", [], { metadata: { name: "docker-desktop" } }],
  ["Docker Desktop in its mode kind", [], { spec: { providerID: "kind://docker/desktop/desktop-control-plane" } }],
  ["a cluster with --no-load", ["--no-load"], {}],
])("%s needs no load", async ([, flags, node]) => {
  const { calls } = await redisHa(["images", "--run", ...flags], [{ ...nodeWith("arm64"), ...node }], { docker: "" });
  expect(calls).toMatch(/^(docker build .*\n){2}install/);
});

test("kind is told that its nodes run in podman", async () => {
  const node = { ...KIND, spec: { providerID: "kind://podman/dev/dev-control-plane" } };
  const { calls } = await redisHa(["images", "--run"], [node], {
    docker: "",
    kind: '[ "$KIND_EXPERIMENTAL_PROVIDER" = podman ]',
  });
  expect(calls).toMatch(/\ninstall\n/);
});

test("a load into minikube that fails with the exit code 0 installs nothing", async () => {
  const { calls, err } = await redisHa(["images", "--run"], [MINIKUBE], { docker: "", minikube: "" });
  expect(err).toContain("minikube does not list registry.invalid/redis-ha:");
  expect(calls).not.toMatch(/^install/m);
});

test("the printed installation has the flags for the network and the login", async () => {
  const flags = ["--pull-secret=login", "--webhook-port=10260", "--host-network"];
  expect((await redisHa(["images", ...flags], [], {})).out).toContain(flags.join(" "));
});

test("after a failed push, nothing is installed", async () => {
  const { calls, err } = await redisHa(["images", "--run", "--registry=registry.invalid"], [KIND], {
    docker: '[ "$1" != push ]',
  });
  expect(err).toContain("docker push failed");
  expect(calls).toMatch(/^(docker build .*\n){2}docker push .*\n$/);
});

test("without --run it only prints, whichever global flags stand before it", async () => {
  const result = await redisHa(["-n", "shop", "-A", "--context=other", "images"], [KIND], { docker: "" });
  expect(result).toEqual({ calls: "", out: expect.stringContaining("docker build"), err: "" });
});
