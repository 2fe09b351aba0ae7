/** The one place where a person helps. That person only runs commands that a message has printed. */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { LABEL, REDIS_PORT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { MIB } from "../../model/text/amounts.ts";
import { follow } from "../advice/follow.ts";
import { eventsSoFar } from "../e2e/lib/events.ts";
import type { Life } from "./life.ts";

/** The adoption of a full cache can wait for room, because a fork could get the only server killed (docs/sizing.md). */
export async function makeRoomIfAsked(life: Life, plainPod: string): Promise<void> {
  const { world, namespace, application } = life;
  const message = await life.until("a master, or a request for room", async () => {
    const events = await eventsSoFar(world.k8s, namespace, "Service", application.name);
    const blocked = events.find(({ reason }) => reason === REASON.AdoptionBlocked);
    if (blocked === undefined)
      expect((await life.pods()).map(({ metadata }) => metadata?.labels?.[LABEL.role])).toContain("master");
    return blocked?.message;
  });
  if (message === undefined) return;

  const { cluster } = world;
  const group = { namespace, cluster: application.name };
  const server = { group, pod: plainPod, plain: { open: false, port: REDIS_PORT, isValkey: false } };
  const lowered = Number(/maxmemory (\d+)mb/.exec(message)?.[1]) * MIB;
  await follow(ADVICE.lowerMaxmemory(server, lowered), message, { cluster, password: life.release.password });
  await life.untilRolledOut();
  const doctor = async () => (await life.redisHa("doctor")).stdout;
  await follow(ADVICE.restoreMaxmemory(group, `${application.maxmemory / MIB}mb`), doctor, { cluster });
  life.commandsRun += 2;
}
