/** Reads the Jobs and CronJobs of a namespace, for the webhook and for `explain`. */
import type { Kube, RequestOptions } from "../../../kube/client.ts";
import { lacksRight } from "../../../kube/error.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { JsonObject } from "../../../webhook/json.ts";

const PAGE = 100;

/** Returns those that `isWanted` selects. Without the right to list a kind, it has none. */
export async function readJobs(
  kube: Kube,
  namespace: string,
  isWanted: (job: JsonObject) => boolean,
  options: RequestOptions = {},
): Promise<JsonObject[]> {
  const found: JsonObject[] = [];
  const read = async (kind: string, path: string, more: RequestOptions): Promise<void> => {
    const visit = (job: JsonObject): unknown => isWanted(job) && found.push({ ...job, apiVersion: "batch/v1", kind });
    try {
      for await (const _ of pagesOf(kube, path, PAGE, { ...options, ...more }, visit));
    } catch (error) {
      if (!lacksRight(error)) throw error;
    }
  };
  await read("CronJob", PATH.cronJobs(namespace), {});
  // A namespace can keep thousands of complete Jobs.
  await read("Job", PATH.jobs(namespace), { query: { fieldSelector: "status.successful=0" } });
  return found;
}
