/** The demo's first steps: a plain Redis with keys, and the README's one command that makes it a group. */
import { ANNOTATION } from "../../model/names.ts";
import type { Expected, Group } from "../driver/group.ts";
import { waitUntil } from "../driver/wait.ts";
import { type Noticed, summarize } from "./noticed.ts";
import { command, dim, line, wrapped } from "./output.ts";

export const FIRST_KEYS = 10_000;
export const REDIS_IMAGE = "docker.io/library/redis:7";
const WRITE_KEYS = `for i = 1, ${FIRST_KEYS} do redis.call('set', 'product:' .. i, i) end`;
const COUNT_KEYS = `local n = 0 for i = 1, ${FIRST_KEYS} do n = n + redis.call('exists', 'product:' .. i) end return n`;
/** Includes the time that a node needs to pull the image of Redis. */
const READY_MS = 180_000;

/** Runs kubectl in the group's namespace, and shows the command with all that it prints. */
async function showKubectl({ k8s, namespace }: Group, ...args: string[]): Promise<void> {
  command(["kubectl", ...args].join(" "));
  const { stdout, stderr } = await k8s.kubectl(["-n", namespace, ...args]);
  for (const text of wrapped(stderr + stdout)) line(dim(text));
}

/** Starts the Deployment and the Service that will become the group, and writes the first keys. */
export async function startPlain(group: Group): Promise<void> {
  await showKubectl(group, "create", "deployment", group.cluster, `--image=${REDIS_IMAGE}`, "--port=6379");
  await showKubectl(group, "expose", "deployment", group.cluster);
  group.own = { service: group.cluster, password: undefined };
  const service = await group.throughService();
  await waitUntil("the plain Redis", READY_MS, () => group.client.command(service, "EVAL", WRITE_KEYS, "0"));
}

export async function countFirstKeys(group: Group): Promise<number> {
  return Number(await group.client.command(await group.throughService(), "EVAL", COUNT_KEYS, "0"));
}

/** Annotates the Deployment while the writers run. `readyMs` ends when all pods are Ready and agree on the master. */
export async function adopt(group: Group, expected: Expected): Promise<{ readyMs: number; noticed: Noticed }> {
  const { client, cluster } = group;
  const annotations = [`${ANNOTATION.cluster}=${cluster}`, `${ANNOTATION.replicas}=${expected.replicas + 1}`];
  await client.window(true);
  const startedAt = performance.now();
  await showKubectl(group, "annotate", "deployment", cluster, ...annotations);
  await waitUntil("the group", READY_MS, () => group.whole(expected, { lists: false }));
  const readyMs = Math.round(performance.now() - startedAt);
  const window = await client.window(true);
  const { missing } = await client.verify(await group.throughService());
  return { readyMs, noticed: summarize("the annotation", window, missing) };
}
