/** The checks that `redis-ha doctor` runs on the installation. Each check turns facts into findings. Pure. */

import { authoritiesOf } from "../../certs/inspect.ts";
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { SCALE_WEBHOOK, SERVICES_WEBHOOK, WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { compareVersions, injectedVersionOf } from "../../model/workloads/injected-version.ts";
import { duration } from "../terminal.ts";
import { versionOfImage } from "../version.ts";
import { type Check, type Facts, type Finding, finding, MISSING } from "./findings.ts";
import { groupsOf } from "./group-pods.ts";

/** Since Kubernetes 1.30, `sleep` preStop hooks and native sidecars are on by default. */
export const OLDEST_MINOR = 30;
const DAY_MS = 86_400_000;
/** The tolerated clock skew, in ms. Skew matters because Events and timelines mix timestamps of several machines. */
const SKEW_MS = 2000;
/** A kubelet renews its lease every 10 s. */
const NODE_RENEW_MS = 10_000;

/** Whether redis-ha needs a newer Kubernetes than `version`, for example `1.29` or `v1.29.4-gke.1`. */
export const isTooOld = (version: string): boolean => Number(version.split(".")[1]) < OLDEST_MINOR;

/** The finding for an API server that is too old. */
export const oldKubernetes = (version: string): Finding =>
  broken(
    "version",
    `Kubernetes ${version} is too old: native sidecars and preStop hooks with the sleep action need 1.${OLDEST_MINOR}`,
    ADVICE.upgradeCluster(),
  );

export const versions: Check = (facts) => {
  const { version, kubernetes } = facts;
  const deployment = facts.deployments.webhook;
  const image =
    deployment === undefined || deployment === MISSING ? "" : (deployment.spec?.template.spec?.containers[0]?.image ?? "");
  const running = versionOfImage(image);
  const found: Finding[] = [];
  if (running !== undefined && running !== version)
    found.push(
      hint(
        "version",
        `this program has version ${version}, redis-ha in the cluster has ${running}`,
        compareVersions(running, version) > 0
          ? ADVICE.useProgramOfVersion(running)
          : ADVICE.install(`installs ${version} in the cluster`),
      ),
    );
  if (kubernetes !== undefined && isTooOld(kubernetes)) found.push(oldKubernetes(kubernetes));
  return [...found, ...outdatedGroups(facts, running ?? version)];
};

function outdatedGroups(facts: Facts, installed: string): Finding[] {
  const outdated = groupsOf(facts).flatMap(({ name, namespace, redis, sentinels }) => {
    const pods = [...redis.map(({ pod }) => pod), ...sentinels];
    const others = pods.flatMap((pod) => injectedVersionOf(pod) ?? []).filter((version) => version !== installed);
    const [oldest] = others.sort(compareVersions);
    return oldest === undefined ? [] : [{ namespace, text: `${name} (${oldest})` }];
  });
  if (outdated.length === 0) return [];
  const message = `these groups have pods of another version than ${installed}: ${outdated.map(({ text }) => text).join(", ")}`;
  return [hint("version", message, ADVICE.injectAgain(outdated.map(({ namespace }) => namespace)))];
}

export const certificates: Check = ({ webhook, now, system }) => {
  if (webhook === undefined) return [];
  if (webhook === MISSING)
    return [
      broken(
        "webhook",
        `there is no MutatingWebhookConfiguration ${WEBHOOK_CONFIGURATION}: annotated pods start without redis-ha`,
        ADVICE.install(),
      ),
    ];
  const found: Finding[] = [];
  const logs = ADVICE.readLog(system, "deployment/redis-ha");
  for (const { name, clientConfig, failurePolicy } of webhook.webhooks ?? []) {
    const bundle = Buffer.from(clientConfig.caBundle ?? "", "base64").toString();
    const until = Math.max(0, ...authoritiesOf(bundle, now).map(({ to }) => to));
    const effect = "so the API server cannot call this webhook. With failurePolicy Fail, it refuses annotated pods";
    if (bundle === "") found.push(broken("webhook", `${name} has no caBundle, ${effect}`, logs));
    else if (until === 0)
      found.push(broken("webhook", `the CA of ${name} has expired, ${effect}`, ADVICE.restartWebhook(system)));
    else if (until - now < 7 * DAY_MS)
      found.push(
        warning(
          "webhook",
          `the CA of ${name} expires in ${duration(until - now)}; redis-ha should have renewed it already`,
          logs,
        ),
      );
    if (failurePolicy !== "Fail" && name !== SERVICES_WEBHOOK && name !== SCALE_WEBHOOK)
      found.push(
        warning(
          "webhook",
          `${name} has failurePolicy ${failurePolicy}: while redis-ha is down, annotated pods start without redis-ha`,
          ADVICE.install(),
        ),
      );
  }
  return found;
};

export const permissions: Check = ({ rights }) =>
  (rights ?? []).flatMap(({ what, allowed, isWide, mend = ADVICE.install("restores its roles") }) => {
    if (!allowed) return [finding("broken", "rights", `redis-ha may not ${what}`, mend)];
    const limit = ADVICE.limitNamespaces();
    return isWide ? [hint("rights", `redis-ha can ${what}`, limit)] : [];
  });

export const dns: Check = ({ dnsEndpoints }) =>
  dnsEndpoints === 0
    ? [broken("dns", "the cluster's DNS Service has no endpoints, so pods and clients cannot resolve names", ADVICE.seeDnsPods())]
    : [];

export const clocks: Check = ({ now, serverNow, nodeLeases }) => {
  const found: Finding[] = [];
  const mend = ADVICE.synchronizeClocks();
  if (serverNow !== undefined && Math.abs(now - serverNow) > SKEW_MS)
    found.push(
      hint(
        "clock",
        `this machine's clock is ${duration(Math.abs(now - serverNow))} ${now > serverNow ? "ahead of" : "behind"} the API server's: times shown here are off by as much`,
        mend,
      ),
    );
  for (const { node, renewTime } of nodeLeases ?? []) {
    const ahead = Date.parse(renewTime) - (serverNow ?? now);
    if (ahead > SKEW_MS)
      found.push(
        warning(
          "clock",
          `the clock of node ${node} is at least ${duration(ahead)} ahead: after a full outage redis-ha compares file times, and could choose older data`,
          mend,
        ),
      );
    else if (ahead < -4 * NODE_RENEW_MS)
      found.push(
        warning(
          "clock",
          `node ${node} has not renewed its Lease for ${duration(-ahead)}, or its clock is behind`,
          ADVICE.describeNode(node),
        ),
      );
  }
  return found;
};

const broken = (check: string, message: string, mend: Advice): Finding => finding("broken", check, message, mend);
const warning = (check: string, message: string, mend: Advice): Finding => finding("warning", check, message, mend);
const hint = (check: string, message: string, mend: Advice): Finding => finding("hint", check, message, mend);
