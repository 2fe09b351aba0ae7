/** Which cluster and namespace a command uses in a pod. A folder stands in for the pod's service account. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { type ClusterChoice, findCluster } from "../../../cli/find-cluster.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "find-cluster-"));
  writeFileSync(join(folder, "token"), "of-pod");
  writeFileSync(join(folder, "namespace"), "ci\n");
});
afterEach(() => rmSync(folder, { recursive: true }));

function kubeconfig(name: string, namespace?: string): string {
  const clusters = [{ name: "a", cluster: { server: "https://wanted.test" } }];
  const contexts = [{ name: "a", context: { cluster: "a", namespace } }];
  writeFileSync(join(folder, name), JSON.stringify({ "current-context": "a", clusters, contexts }));
  return join(folder, name);
}

const inPod = (env: NodeJS.ProcessEnv = {}, choice: ClusterChoice = {}): ReturnType<typeof findCluster> =>
  findCluster(choice, { HOME: folder, KUBERNETES_SERVICE_HOST: "own.test", KUBERNETES_SERVICE_PORT: "443", ...env }, folder);

test("KUBECONFIG and the file in the home folder win over the pod's own cluster", async () => {
  expect(await inPod({ KUBECONFIG: kubeconfig("config", "shop") })).toMatchObject({
    server: "https://wanted.test",
    namespace: "shop",
  });
  mkdirSync(join(folder, ".kube"));
  kubeconfig(".kube/config");
  expect(await inPod()).toMatchObject({ server: "https://wanted.test", namespace: "ci" });
});

test("without a kubeconfig, a pod uses its own cluster and namespace", async () => {
  expect(await inPod()).toMatchObject({ server: "https://own.test:443", namespace: "ci" });
  expect(await inPod({ POD_NAMESPACE: "jobs" })).toMatchObject({ namespace: "jobs" });
});

test("a KUBECONFIG that names no file leads to the pod's own cluster, with a warning", async () => {
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  expect(await inPod({ KUBECONFIG: join(folder, "missing") })).toMatchObject({ server: "https://own.test:443" });
  expect(stderr).toHaveBeenCalledWith(expect.stringContaining("this pod's own cluster is used"));
});

test("a damaged kubeconfig, or a flag that cannot be followed, never leads to the pod's own cluster", async () => {
  writeFileSync(join(folder, "damaged"), "users: [{token: secret");
  await expect(inPod({ KUBECONFIG: join(folder, "damaged") })).rejects.toThrow(/^cannot read the kubeconfig (?!.*secret)/s);
  await expect(inPod({}, { kubeconfig: join(folder, "missing") })).rejects.toThrow("cannot read the kubeconfig");
  await expect(inPod({}, { context: "prod" })).rejects.toThrow("there is no kubeconfig");
});

test("outside a pod, the default namespace is `default`", async () => {
  expect(await findCluster({ kubeconfig: kubeconfig("config") }, {}, folder)).toMatchObject({ namespace: "default" });
});
