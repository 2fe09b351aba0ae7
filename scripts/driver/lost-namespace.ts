/** A group with an archive in a namespace that can be lost. Its writers run elsewhere, and so remember their writes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { PATH } from "../../kube/paths.ts";
import { ANNOTATION } from "../../model/names.ts";
import type { ClientPod, Window } from "./client-pod.ts";
import { Group, WHOLE_MS } from "./group.ts";
import { groupStatuses } from "./handlers-view.ts";
import { EXAMPLES, type K8s } from "./k8s.ts";
import { giveStoreLogin, STORE_SECRET, storeUrl } from "./store.ts";
import { waitUntil } from "./wait.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const WRITES_BEFORE_LOSS = 6000;
/** The kubelet gives a pod that is deleted by force this long to end. */
const SILENCE_MS = 2000;

export const archiveAt = (path: string): Record<string, string> => ({
  [ANNOTATION.archive]: storeUrl(path),
  [ANNOTATION.archiveSecret]: STORE_SECRET,
});

/** Returns the quickstart's manifest with more pod annotations. */
export function quickstartWith(annotations: Readonly<Record<string, string>>): string {
  const manifest = parseDocument(readFileSync(join(EXAMPLES, "quickstart.yaml"), "utf8"));
  for (const [key, value] of Object.entries(annotations))
    manifest.setIn(["spec", "template", "metadata", "annotations", key], value);
  return String(manifest);
}

/** Creates the namespace with the store's Secret, applies the manifest, and waits until the group takes writes. */
export async function startInNewNamespace(k8s: K8s, client: ClientPod, namespace: string, manifest: string): Promise<Group> {
  // A namespace of this name may still be terminating.
  await waitUntil(`the namespace ${namespace}`, 2 * WHOLE_MS, async () => {
    await k8s.kube.create("/api/v1/namespaces", { metadata: { name: namespace } });
  });
  await giveStoreLogin(k8s, namespace);
  await k8s.kubectl(["-n", namespace, "apply", "-f", "-"], { input: manifest });
  const group = new Group(k8s, client, namespace);
  await waitUntil("a ready group", 2 * WHOLE_MS, async () => await group.ready(EXPECTED));
  return group;
}

/** Deletes the namespace, and its pods by force. */
export async function removeNamespace(k8s: K8s, namespace: string): Promise<void> {
  // Delete the namespace first. Then the controllers cannot replace the deleted pods.
  await k8s.kube.remove(`/api/v1/namespaces/${namespace}`);
  await k8s.kube.request({ method: "DELETE", path: PATH.pods(namespace), body: { gracePeriodSeconds: 0 } });
}

/** Waits until the handlers know that every write so far is in the archive. */
export async function untilArchived({ k8s, namespace }: Group): Promise<void> {
  const now = Date.now();
  await waitUntil("the archive", WHOLE_MS, async () => {
    const statuses = (await groupStatuses(k8s)).flatMap(({ groups }) => groups.filter((one) => one.namespace === namespace));
    if (!statuses.some(({ archive }) => new Date(archive?.restorableUntil ?? 0).getTime() >= now))
      throw new Error("the last writes are not stored yet");
  });
}

export interface Comeback {
  readonly acknowledgedWrites: number;
  readonly lostWrites: number;
  readonly writesPerSecond: number;
}

/**
 * Deletes the group's namespace by force under writes, applies the manifest again, and looks up each acknowledged write.
 * @param first a fault directly before the deletion
 */
export async function loseAndReturn(
  lost: Group,
  manifest: string,
  first?: (group: Group) => Promise<void>,
): Promise<{ group: Group; comeback: Comeback }> {
  const { k8s, client, namespace } = lost;
  await client.startWriters(await lost.throughService(), { writers: 8, pauseMs: 3 });
  await untilArchived(lost);
  await client.window(true);
  const { acked, ms } = await untilWindow(client, "writes", (window) => window.acked >= WRITES_BEFORE_LOSS);
  await first?.(lost);
  await removeNamespace(k8s, namespace);
  await untilWindow(client, "the end of the group", ({ sinceAckMs }) => sinceAckMs > SILENCE_MS);
  await client.stopWriters();
  const group = await startInNewNamespace(k8s, client, namespace, manifest);
  const found = await client.verify(await group.throughService());
  const writesPerSecond = Math.round((acked / ms) * 1000);
  return { group, comeback: { acknowledgedWrites: found.acked, lostWrites: found.missing, writesPerSecond } };
}

async function untilWindow(client: ClientPod, what: string, holds: (window: Window) => boolean): Promise<Window> {
  return await waitUntil(what, WHOLE_MS, async () => {
    const window = await client.window();
    if (!holds(window)) throw new Error(`${window.acked} writes were acknowledged`);
    return window;
  });
}
