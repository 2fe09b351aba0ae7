/** The archive on a real cluster with MinIO. The guide docs/archive.md tests each command with the default settings. */
import { expect } from "vitest";
import { parseDocument } from "yaml";
import { PATH } from "../../kube/paths.ts";
import { ANNOTATION } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { SECRET_FILES } from "../../model/settings/archive-settings.ts";
import { Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { signal } from "../../scripts/driver/k8s.ts";
import { archiveAt, quickstartWith, removeNamespace, untilArchived } from "../../scripts/driver/lost-namespace.ts";
import { giveStoreLogin, STORE_SECRET, startStore } from "../../scripts/driver/store.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { waitForEvent } from "./lib/events.ts";
import { underFault, verdict } from "./lib/fault.ts";
import { makeNamespace } from "./lib/namespace.ts";
import { test } from "./lib/scenario.ts";
import { makeDayAuthority, makeTlsSecret, TLS_SECRET } from "./lib/tls.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const LONG = { timeout: 600_000 };

function restricted(yaml: string): string {
  const manifest = parseDocument(yaml);
  const spec = ["spec", "template", "spec"];
  manifest.setIn([...spec, "securityContext"], {
    runAsNonRoot: true,
    runAsUser: 999,
    seccompProfile: { type: "RuntimeDefault" },
  });
  manifest.setIn([...spec, "containers", 0, "securityContext"], {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
  });
  return String(manifest);
}

test(
  "the same manifest in a new namespace waits for its store, and returns with the writes from both sides of a failover",
  LONG,
  async ({ k8s, space }) => {
    const { client } = space;
    await startStore(ownCluster());
    const input = quickstartWith(archiveAt(space.namespace));
    const lost = new Group(k8s, client, await makeNamespace(k8s));
    let before: unknown;
    try {
      await giveStoreLogin(k8s, lost.namespace);
      await k8s.kubectl(["-n", lost.namespace, "apply", "-f", "-"], { input });
      await waitUntil("a whole group", WHOLE_MS, () => lost.whole(EXPECTED));
      await client.startWriters(await lost.throughService());
      await untilArchived(lost);
      await underFault(lost, "kill -9", EXPECTED, (pod) => signal(k8s, lost.namespace, pod, "redis", "SIGKILL"));
      before = await verdict(lost);
      await untilArchived(lost);
    } finally {
      await removeNamespace(k8s, lost.namespace);
    }

    const group = space.group();
    const stringData = { [SECRET_FILES.accessKeyId]: "wrong", [SECRET_FILES.secretAccessKey]: "wrong-too" };
    await k8s.kube.create(PATH.secrets(space.namespace), { metadata: { name: STORE_SECRET }, stringData });
    await space.apply({ yaml: input });
    await waitUntil("the Warning", WHOLE_MS, () =>
      waitForEvent(k8s, space.namespace, "Service", "cache-master", REASON.ArchiveUnreachable),
    );
    await expect(group.master()).rejects.toThrow("names 0 pods");

    await k8s.kube.remove(PATH.secrets(space.namespace, STORE_SECRET));
    await giveStoreLogin(k8s, space.namespace);
    // A change of a pod makes the kubelet read the Secret at once.
    await k8s.kubectl(["-n", space.namespace, "annotate", "pods", "-l", "app=cache", "example.com/look=again"]);
    await waitUntil("a ready group", 2 * WHOLE_MS, () => group.ready(EXPECTED));
    expect(await client.verify(await group.throughService())).toEqual(before);
  },
);

test("a restore works with TLS, separate users, a NetworkPolicy and restricted Pod Security", LONG, async ({ k8s, space }) => {
  const { client, namespace } = space;
  const [group, authority] = [space.group(), await makeDayAuthority()];
  group.authority = authority.cert;
  await startStore(ownCluster());
  await k8s.kubectl(["label", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted"]);
  await giveStoreLogin(k8s, namespace);
  await makeTlsSecret(k8s, namespace, authority);
  const strict = {
    [ANNOTATION.tls]: `secret:${TLS_SECRET}`,
    [ANNOTATION.users]: "separate",
    [ANNOTATION.networkPolicy]: "namespace",
  };
  await space.apply({ yaml: restricted(quickstartWith({ ...archiveAt(namespace), ...strict })) });
  const ask = (...words: string[]): Promise<unknown> =>
    waitUntil(words.join(" "), WHOLE_MS, async () => await client.command(await group.throughService(), ...words));
  const restore = async (time: Date): Promise<void> => {
    const { code, stderr } = await commandLine(ownCluster()).run(
      "-n",
      namespace,
      "restore",
      "cache",
      "--to",
      time.toISOString(),
      "--yes",
    );
    expect(code, stderr).toBe(0);
  };
  /** Returns a moment that is apart from this write and from the next. */
  const write = async (value: string): Promise<Date> => {
    await ask("SET", "key", value);
    await untilArchived(group);
    const moment = new Date();
    await untilArchived(group);
    return moment;
  };

  const [first, second] = [await write("first"), await write("second")];
  await restore(first);
  expect(await ask("GET", "key")).toBe("first");
  // The state before a restore stays restorable.
  await restore(second);
  expect(await ask("GET", "key")).toBe("second");
});
