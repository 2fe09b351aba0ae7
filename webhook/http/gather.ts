/** Reads the stored objects that an admission needs. Most reviews need none, and are answered without a request. */
import type { pino } from "pino";
import type { Pool } from "../../model/volumes/pool.ts";
import { claimToRead, needsJobs } from "../admit.ts";
import { asObject, type JsonObject } from "../json.ts";
import { isPodDeletion, UNREAD, workloadOfDeleted } from "../keep-last-pod.ts";
import { isPlainDeployment } from "../outdated-volume.ts";
import { type NamesToRead, namesToRead } from "../pod/hostname.ts";
import type { StoredNames } from "../pod/view.ts";
import type { ReviewRequest } from "../review.ts";
import { type ScaledResource, scaledResource } from "../scale.ts";
import { sizeProblem } from "../size-limits.ts";

export interface Readers {
  readonly logger: pino.Logger;
  /** reads the workload of a request to the subresource `scale`, or of a deleted pod; without it, such a request is not checked */
  readonly readWorkload?: (resource: ScaledResource, namespace: string, name: string) => Promise<unknown>;
  /** reads the headless Service of a pod; without it, pods keep their own host names */
  readonly readService?: (namespace: string, name: string) => Promise<unknown>;
  /** reads a claim and its siblings; resolves with undefined if the webhook has no right to */
  readonly readPool?: (namespace: string, original: string) => Promise<Pool | undefined>;
  /** reads all pools of a namespace; without it, a plain Redis is not checked */
  readonly readPools?: (namespace: string) => Promise<readonly Pool[]>;
  /** reads the Jobs and CronJobs that mount a PVC */
  readonly readJobs?: (namespace: string) => Promise<readonly JsonObject[]>;
}

export interface ReviewFacts {
  /** the stored workload that the request scales, or whose pod it deletes */
  readonly workload: JsonObject | undefined;
  readonly pool?: Pool | undefined;
  readonly names?: StoredNames | undefined;
  /** for a plain Deployment: all pools of its namespace */
  readonly pools?: readonly Pool[];
  readonly jobs?: readonly JsonObject[] | undefined;
}

/** Returns the facts, or a promise of them if a request is needed. Undefined: the PVCs or jobs could not be read. */
export function gather(readers: Readers, review: ReviewRequest): ReviewFacts | Promise<ReviewFacts | undefined> {
  const { namespace } = review;
  // A plain Redis must not fail because of redis-ha, so it passes if the PVCs cannot be read.
  if (readers.readPools && namespace && sizeProblem(review.object, review.kind.kind) === undefined && isPlainDeployment(review))
    return readers.readPools(namespace).then(
      (pools) => ({ workload: undefined, pools }),
      () => ({ workload: undefined }),
    );
  const scaled = { resource: scaledResource(review), name: review.name };
  const { resource, name } = (isPodDeletion(review) ? workloadOfDeleted(review) : scaled) ?? {};
  if (resource === undefined || !namespace || !name) return withPoolAndNames(readers, review, undefined);
  return readStoredWorkload(readers, review, { resource, namespace, name }).then((workload) =>
    withPoolAndNames(readers, review, workload),
  );
}

/** Returns undefined if the read fails, so that the request is not checked. */
async function readStoredWorkload(
  { readWorkload, logger }: Readers,
  review: ReviewRequest,
  { resource, namespace, name }: { readonly resource: ScaledResource; readonly namespace: string; readonly name: string },
): Promise<JsonObject | undefined> {
  try {
    return asObject(await readWorkload?.(resource, namespace, name));
  } catch (error) {
    if (isPodDeletion(review)) return [403, 404].includes(Object(error).status) ? undefined : UNREAD;
    logger.warn({ err: error, namespace, name }, "a workload could not be read, so its scaling is not checked");
    return undefined;
  }
}

function withPoolAndNames(readers: Readers, review: ReviewRequest, workload: JsonObject | undefined): ReturnType<typeof gather> {
  const { logger, readPool, readJobs } = readers;
  const { namespace } = review;
  const claim = readPool && !isPodDeletion(review) && claimToRead(review, workload);
  const toRead = review.kind.kind === "Pod" && review.operation === "CREATE" ? namesToRead(review.object) : undefined;
  const wantsJobs = readJobs !== undefined && needsJobs(review);
  if (!namespace || (!claim && toRead === undefined && !wantsJobs)) return { workload };
  return Promise.all([
    claim ? readPool(namespace, claim) : undefined,
    toRead && readNames(readers, namespace, toRead),
    wantsJobs ? readJobs(namespace) : undefined,
  ]).then(
    ([pool, names, jobs]) => ({ workload, pool, names, jobs }),
    (error: unknown) => {
      logger.warn({ err: error, namespace, claim }, "the PVCs or jobs could not be read");
      return undefined;
    },
  );
}

/** Never rejects: a group needs its pod more than that pod's name. The handlers report a pod that lacks it. */
async function readNames(
  { readService, readWorkload, logger }: Readers,
  namespace: string,
  toRead: NamesToRead,
): Promise<StoredNames> {
  const unread = (error: unknown): undefined => {
    if (Object(error).status !== 404)
      logger.warn({ err: error, namespace, ...toRead }, "a pod keeps its own host name, because a read failed");
    return undefined;
  };
  const [service, statefulSet] = await Promise.all([
    readService?.(namespace, toRead.service).catch(unread),
    toRead.statefulSet === undefined ? undefined : readWorkload?.("statefulsets", namespace, toRead.statefulSet).catch(unread),
  ]);
  return { service, statefulSet };
}
