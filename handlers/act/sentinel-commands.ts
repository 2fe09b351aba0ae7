/** Actions on sentinels: sends Sentinel commands and hello messages, and assigns slots (stable sentinel identities). */
import { isConflict } from "../../kube/error.ts";
import { PATH, pointer } from "../../kube/paths.ts";
import type { MemberFact } from "../../model/facts.ts";
import { monitoring, sameAddress } from "../../model/members.ts";
import { LOST_SLOT, MARK, SENTINEL_PORT } from "../../model/names.ts";
import type {
  ForgetAction,
  GiveSlotAction,
  HelloAction,
  MonitorAction,
  RestartSentinelAction,
  SentinelFailoverAction,
  SentinelPeriods,
  SentinelSettings,
  SetSentinelAction,
} from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { SENTINELS } from "../../model/timing.ts";
import { mayBeReset } from "../decide/rules/sentinel-settings.ts";
import type { Link } from "../redis/link.ts";
import { flatFields } from "../redis/reply-fields.ts";
import { type ActContext, type ActResult, DONE, failed, NOT_LEADING, refused, sentinelLink } from "./context.ts";
import { askSentinel, introduce, sayHello } from "./hello.ts";
import { askVote } from "./votes.ts";

/** Runs `work` on the link to a member's sentinel. An error makes the action fail. */
async function onSentinel(context: ActContext, member: MemberFact, work: (link: Link) => Promise<ActResult>): Promise<ActResult> {
  const link = sentinelLink(context, member);
  if (link === undefined) return refused(`redis-ha is not connected to sentinel ${member.pod.name}`);
  return await work(link).catch((error: unknown) => failed(`sentinel ${member.pod.name}: ${messageOf(error)}`));
}

/**
 * Makes a sentinel watch the group's master. Sends MONITOR and SET in one pipeline, so that a crash of this process
 * cannot separate them. Without the password from SET, the sentinel would report the master as down.
 */
export function monitor(context: ActContext, action: MonitorAction): Promise<ActResult> {
  const name = context.links.masterName;
  const { master, settings } = action;
  return onSentinel(context, action.member, async (link) => {
    const answers = await link.all(
      [
        ...(action.replace ? [["SENTINEL", "REMOVE", name]] : []),
        ["SENTINEL", "MONITOR", name, master.ip, String(master.port), String(settings.quorum)],
        ["SENTINEL", "SET", name, ...authentication(context, action.member), ...optionsOf(settings)],
      ],
      SENTINELS.commandMs,
    );
    // Ignore the answer of REMOVE: if REMOVE failed, MONITOR is refused.
    for (const answer of answers.slice(-2)) if (answer instanceof Error) throw answer;
    // With the setting `promotion: sentinel`, redis-ha sends no hello messages. The sentinels then find each other
    // through the master and its replicas.
    if (context.facts.settings.promotion !== "sentinel") await meetPeers(context, action);
    context.log(REASON.SentinelConfigured, "sentinel watches the master", { pod: action.member.pod.name, master: master.ip });
    return DONE;
  });
}

/**
 * Tells a sentinel about the other sentinels that watch the same master. Sentinels normally find each other through the
 * master, but the master may be down.
 */
async function meetPeers(context: ActContext, { member, master }: MonitorAction): Promise<void> {
  const peers = monitoring(context.facts).filter((one) => one.member !== member && sameAddress(one.master.address, master));
  const configEpoch = Math.max(0, ...peers.map((one) => one.master.configEpoch));
  for (const { member: peer, sentinel } of peers) {
    const { ip } = peer.pod;
    if (ip === undefined) continue;
    await introduce(context, member, { ip, port: SENTINEL_PORT, runId: sentinel.myId }, { address: master, configEpoch });
  }
}

/**
 * Announces the current master to an outdated sentinel. The sentinel ignores the hello if it has reached `action.epoch`
 * meanwhile. In that case, the next round uses SENTINEL MONITOR.
 */
export async function hello(context: ActContext, action: HelloAction): Promise<ActResult> {
  if (!context.leading()) return refused(NOT_LEADING);
  const agreed = await sayHello(context, action.member, action.master, action.epoch);
  return agreed
    ? DONE
    : failed(`sentinel ${action.member.pod.name} did not accept the master ${action.master.ip} with epoch ${action.epoch}`);
}

const PERIOD = { pingPeriodMs: "ping-period", infoPeriodMs: "info-period", askPeriodMs: "ask-period" } as const satisfies Record<
  keyof SentinelPeriods,
  string
>;

/**
 * Updates a sentinel's settings and its periods, and removes the masters in `action.remove`. Each
 * SENTINEL SET includes the password, because redis-ha cannot read the password back to check it. Setting the password
 * causes a harmless reconnect (sentinel.c, dropInstanceConnections).
 */
export function setSentinel(context: ActContext, action: SetSentinelAction): Promise<ActResult> {
  const options = optionsOf(action.settings);
  return onSentinel(context, action.member, async (link) => {
    if (options.length > 0)
      await link.call(
        ["SENTINEL", "SET", context.links.masterName, ...authentication(context, action.member), ...options],
        SENTINELS.commandMs,
      );
    for (const name of action.remove ?? []) await link.call(["SENTINEL", "REMOVE", name], SENTINELS.commandMs);
    for (const [name, ms] of Object.entries(action.periods))
      await link.call(["SENTINEL", "DEBUG", PERIOD[name as keyof typeof PERIOD], String(ms)], SENTINELS.commandMs);
    return DONE;
  });
}

const OPTION = {
  quorum: "quorum",
  downAfterMs: "down-after-milliseconds",
  failoverTimeoutMs: "failover-timeout",
  parallelSyncs: "parallel-syncs",
} as const satisfies Record<keyof SentinelSettings, string>;

function optionsOf(settings: Partial<SentinelSettings>): string[] {
  return Object.entries(OPTION).flatMap(([key, option]) => {
    const value = settings[key as keyof typeof OPTION];
    return value === undefined ? [] : [option, String(value)];
  });
}

/** Returns the SENTINEL SET options for the credentials with which this sentinel logs in to Redis. */
function authentication({ links: { password, own } }: ActContext, { pod }: MemberFact): string[] {
  if (pod.settings.users !== undefined && own !== undefined) return ["auth-user", own.username, "auth-pass", own.password];
  return password === undefined ? [] : ["auth-pass", password];
}

/**
 * Sends SENTINEL RESET to one sentinel, and then tells it which peers still count. The sentinel keeps its master and
 * epoch, and rediscovers the replicas from the master's next INFO. Meanwhile the other sentinels can fail over, if they
 * are a majority.
 */
export function forget(context: ActContext, action: ForgetAction): Promise<ActResult> {
  const self = action.member.sentinel?.state === "up" ? action.member.sentinel.myId : "";
  const peers = action.peers.flatMap(({ pod, sentinel }) =>
    sentinel?.state === "up" && sentinel.myId !== self && pod.ip !== undefined
      ? [{ ip: pod.ip, port: SENTINEL_PORT, runId: sentinel.myId }]
      : [],
  );
  return onSentinel(context, action.member, async (link) => {
    // An earlier action of this round may have changed the master, or begun an election, which a reset would abort.
    const answer = await askSentinel(context, action.member);
    const watched = answer === "silent" ? undefined : answer.master;
    if (watched === undefined || !sameAddress(watched.address, action.monitored.address) || !mayBeReset(watched))
      return refused(`sentinel ${action.member.pod.name} is silent, or takes part in a change of master`);
    await link.call(["SENTINEL", "RESET", context.links.masterName], SENTINELS.commandMs);
    // With `promotion: sentinel` the peers send their own hellos within 2 s.
    if (context.facts.settings.promotion !== "sentinel")
      for (const peer of [...peers, ...action.silentPeers]) await introduce(context, action.member, peer, action.monitored);
    return DONE;
  });
}

/**
 * Makes a sentinel start a failover. Used with the setting `promotion: sentinel`, and as a fallback when promotions by
 * redis-ha have failed. After the fallback, the policy `failover` announces the new master (docs/design/failover.md).
 */
export function sentinelFailover(context: ActContext, action: SentinelFailoverAction): Promise<ActResult> {
  return onSentinel(context, action.sentinel, async (link) => {
    if (!context.leading()) return refused(NOT_LEADING);
    const id = action.sentinel.sentinel?.state === "up" ? action.sentinel.sentinel.myId : "";
    // In the fallback, make the other sentinels vote for this sentinel, so that they start no election of their own.
    await Promise.all(action.voters.map((member) => askVote(context, member, action.epoch, id)));
    // Check that the master is unchanged. If another sentinel has just promoted a replica, a second failover would
    // replace that healthy master and lose its writes.
    const watched = action.sentinel.sentinel?.state === "up" ? action.sentinel.sentinel.master?.address : undefined;
    const current = flatFields(await link.call(["SENTINEL", "MASTER", context.links.masterName], SENTINELS.commandMs));
    if (current.get("ip") !== watched?.ip || current.get("port") !== String(watched?.port))
      return refused(`sentinel ${action.sentinel.pod.name} now names another master`);
    await link.call(["SENTINEL", "FAILOVER", context.links.masterName], SENTINELS.commandMs);
    context.say(
      REASON.FailoverBySentinel,
      `redis-ha started a failover on sentinel ${action.sentinel.pod.name}: ${action.message}`,
    );
    return DONE;
  });
}

/**
 * Stops the sentinel with SHUTDOWN. The kubelet restarts the container, and the sentinel continues with its saved
 * configuration.
 */
export function restartSentinel(context: ActContext, action: RestartSentinelAction): Promise<ActResult> {
  return onSentinel(context, action.member, async (link) => {
    try {
      await link.call(["SHUTDOWN"], SENTINELS.commandMs);
      return failed(`sentinel ${action.member.pod.name} did not stop after SHUTDOWN`);
    } catch (error) {
      // A server that stops closes the connection without an answer.
      if (link.state === "up") throw error;
      return DONE;
    }
  });
}

/**
 * The pod facts for which `giveSlot` has written a slot. If the watch lags, a fact does not show the slot yet, and the
 * policy repeats the action after `SENTINELS.slotSeenMs`. This set prevents a second write.
 */
const gotSlot = new WeakSet<GiveSlotAction["pod"]>();

/**
 * Writes the slot to a pod annotation, which the sentinel's boot script reads through the downward API. The patch is
 * conditional, so it does not overwrite a slot that another process of redis-ha has written meanwhile.
 */
export async function giveSlot(context: ActContext, action: GiveSlotAction): Promise<ActResult> {
  const { namespace } = context.group;
  if (gotSlot.has(action.pod)) return DONE;
  try {
    const path = `/metadata/annotations/${pointer(MARK.sentinelSlot)}`;
    const { uid, slot } = action.pod;
    await context.kube.jsonPatch(PATH.pods(namespace, action.pod.name, "status"), [
      { op: "test", path: "/metadata/uid", value: uid },
      { op: "test", path, value: slot === undefined ? null : String(slot) },
      { op: "add", path, value: String(action.slot) },
    ]);
    gotSlot.add(action.pod);
    if (action.slot !== LOST_SLOT)
      context.log(REASON.SentinelSlotGiven, "sentinel slot given", { pod: action.pod.name, slot: action.slot });
    return DONE;
  } catch (error) {
    if (isConflict(error)) return refused(`${action.pod.name} now has another slot`);
    return failed(`slot of ${action.pod.name}: ${messageOf(error)}`);
  }
}
