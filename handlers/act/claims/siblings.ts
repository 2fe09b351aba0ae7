/** Creates and enlarges the claims that pods get instead of the one volume of their template (docs/design/data.md). */
import type { Kube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";
import type { PersistentVolumeClaim, Pod } from "../../../kube/types.ts";
import type { GroupId } from "../../../model/facts.ts";
import { ANNOTATION, POOL } from "../../../model/names.ts";
import { REASON, type Reason } from "../../../model/reasons.ts";
import { parseSettings } from "../../../model/settings/settings.ts";
import { messageOf } from "../../../model/text/error.ts";
import { short } from "../../../model/text/short.ts";
import { type Pool, type PoolRecord, poolRecordText, sizeOfClaim } from "../../../model/volumes/pool.ts";
import { type ClaimSettings, lacksModel, siblingSize } from "../../../model/volumes/sibling-spec.ts";
import { deploymentName } from "../../decide/claims/state.ts";
import { siblingFor, tooSmall } from "./claims.ts";

export interface SiblingContext {
  readonly kube: Kube;
  readonly group: GroupId;
  readonly say: (reason: Reason, message: string) => void;
}

export const ERROR_LENGTH = 300;
const NO_DEFAULT_CLASS = `the cluster has no default storage class. Name a class in the workload's annotation ${ANNOTATION.claimClass}`;

const MAX_SETTINGS_LENGTH = 1000;

/** The newest pod has the settings that the user has chosen last. */
function newestAnnotations(pods: readonly Pod[]): Readonly<Record<string, string>> {
  const createdAt = ({ metadata }: Pod): number => new Date(metadata?.creationTimestamp ?? 0).getTime();
  return pods.toSorted((one, other) => createdAt(other) - createdAt(one))[0]?.metadata?.annotations ?? {};
}

export const claimSettingsOf = (pods: readonly Pod[]): ClaimSettings => parseSettings(newestAnnotations(pods)).settings;

/** What a person needs to make the Deployment of this pod again after its deletion, also the settings that an adoption derived. */
export function workloadOf(member: Pod, pods: readonly Pod[]): Pick<PoolRecord, "deployment" | "annotations"> {
  const deployment = deploymentName(member);
  const given = newestAnnotations(pods.filter((pod) => deploymentName(pod) === deployment));
  const words = Object.values(ANNOTATION).flatMap((key) => (given[key] === undefined ? [] : [`${key}=${given[key]}`]));
  return { deployment, annotations: short(words.join(" "), MAX_SETTINGS_LENGTH) };
}

/**
 * Returns why the claim was not made.
 * @param record that of a Deployment's pool. The claims of a StatefulSet have none
 */
export async function createSibling(
  { kube, group, say }: SiblingContext,
  pool: Pool,
  name: string,
  settings: ClaimSettings,
  record?: PoolRecord,
): Promise<string | undefined> {
  const path = PATH.persistentVolumeClaims(group.namespace);
  const sibling = siblingFor(pool, name, group, settings);
  const annotations = record === undefined ? {} : { [POOL.record]: poolRecordText(pool, record) };
  const claim: PersistentVolumeClaim = { ...sibling, metadata: { ...sibling.metadata, annotations } };
  const isFirstOfItsKind = lacksModel(pool);
  try {
    // A claim without a class would wait for ever, and its class cannot be changed later. A dry run shows the default class.
    if (isFirstOfItsKind && settings.claimClass === undefined) {
      const tried = await kube.create<PersistentVolumeClaim>(path, claim, { query: { dryRun: "All" } });
      if (tried.spec?.storageClassName === undefined) return NO_DEFAULT_CLASS;
    }
    await kube.create(path, claim);
  } catch (error) {
    return short(messageOf(error), ERROR_LENGTH);
  }
  const className = claim.spec?.storageClassName;
  const inClass = className === undefined ? "in the default storage class" : `in the storage class ${className}`;
  say(REASON.ClaimCreated, `created the PVC ${name} of ${sizeOfClaim(claim)} ${inClass}`);
  return undefined;
}

export async function enlargeSiblings({ kube, group, say }: SiblingContext, pool: Pool, settings: ClaimSettings): Promise<void> {
  const storage = siblingSize(pool, settings);
  for (const name of tooSmall(pool, storage)) {
    await kube.mergePatch(PATH.persistentVolumeClaims(group.namespace, name), { spec: { resources: { requests: { storage } } } });
    say(REASON.ClaimEnlarged, `enlarged the PVC ${name} to ${storage}`);
  }
}
