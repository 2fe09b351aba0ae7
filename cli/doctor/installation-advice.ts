/** Doctor's checks of what an installation needs for production (docs/production.md). */
import type { Kube } from "../../kube/client.ts";
import { isNotFound } from "../../kube/error.ts";
import type { Deployment } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import { listed } from "../../model/text/short.ts";
import { type Check, type Facts, finding, MISSING } from "./findings.ts";

const ownDeployments = ({ deployments, separateHandlers }: Facts): Deployment[] =>
  [...Object.values(deployments), ...separateHandlers].flatMap((one) => (one === undefined || one === MISSING ? [] : [one]));

export const priorityClass: Check = (facts) => {
  const without = ownDeployments(facts).filter(({ spec }) => !spec?.template.spec?.priorityClassName);
  if (without.length === 0) return [];
  const names = listed(without.map(({ metadata }) => metadata?.name ?? "?"));
  const message = `the pods of ${names} have no PriorityClass, so on a full cluster they may be evicted or stay Pending`;
  return [finding("hint", "priority", message, ADVICE.setPriorityClass())];
};

/** The webhook's variables that name the images which it injects. */
const IMAGE_VARIABLES: readonly string[] = ["REDIS_HA_BOOT_IMAGE", "REDIS_HA_ARCHIVER_IMAGE", EXPORTER.imageVariable];

export const pinnedImages: Check = (facts) => {
  const images = ownDeployments(facts)
    .flatMap(({ spec }) => spec?.template.spec?.containers.slice(0, 1) ?? [])
    .flatMap(({ image, env = [] }) => [
      image,
      ...env.filter(({ name }) => IMAGE_VARIABLES.includes(name)).map(({ value }) => value),
    ]);
  const unpinned = new Set(images.flatMap((image) => (image === undefined || image.includes("@sha256:") ? [] : [image])));
  if (unpinned.size === 0) return [];
  return [
    finding(
      "hint",
      "digests",
      `redis-ha names images without a digest, so whoever can push these tags can run code beside your data: ${listed([...unpinned])}`,
      ADVICE.pinOwnImages(),
    ),
  ];
};

interface PrometheusRule {
  readonly spec?: { readonly groups?: readonly { readonly rules?: readonly { readonly alert?: string }[] }[] };
}

/** Searches all namespaces, because many teams keep their rules beside Prometheus. */
export async function readHasAlerts(kube: Kube): Promise<boolean> {
  try {
    const { items } = await kube.list<PrometheusRule>("/apis/monitoring.coreos.com/v1/prometheusrules");
    const rules = items.flatMap(({ spec }) => spec?.groups ?? []).flatMap((group) => group.rules ?? []);
    return rules.some(({ alert }) => alert?.startsWith("RedisHa"));
  } catch (error) {
    // The Prometheus Operator is not installed.
    if (isNotFound(error)) return false;
    throw error;
  }
}

export const alerts: Check = ({ hasAlerts }) =>
  hasAlerts === false
    ? [
        finding(
          "hint",
          "alerts",
          "no PrometheusRule has the alerts of redis-ha. Unless you load them in another way, nobody hears of a group that fails",
          ADVICE.installAlerts(),
        ),
      ]
    : [];
