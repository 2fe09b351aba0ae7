/**
 * Predicts for `explain` how a workload would run as a group: its password, its configuration and its Services. There is no
 * cluster to ask, so this reads the other objects of the same files, and says what it could not check.
 */

import { podFact } from "../../handlers/observe/watch/pod-fact.ts";
import type { Pod } from "../../kube/types.ts";
import { workloadNamed } from "../../model/advice/kubectl.ts";
import { withHelp } from "../../model/status/causes.ts";
import { asObject, asString, at, named } from "../../webhook/json.ts";
import { SERVER_CHECKS, type Server } from "../../webhook/pod/server-checks.ts";
import type { Explanation } from "./explain.ts";
import type { InFiles } from "./in-files.ts";
import { configurationIn, predictConfiguration } from "./predict-configuration.ts";
import { NO_PASSWORD, predictPassword } from "./predict-password.ts";
import { predictServices } from "./predict-services.ts";
import { predictVariables } from "./predict-variables.ts";
import type { Prediction } from "./prediction.ts";

/** Returns undefined if the object gets no Redis pods of a group. */
export async function predict(
  { admitted, after, namespace, assumesAdoption = false }: Explanation,
  inFiles: (namespace: string) => InFiles,
): Promise<Prediction[] | undefined> {
  if (admitted === undefined || namespace === undefined) return undefined;
  // The handlers read pods, so make the first pod of the template.
  const name = asString(at(admitted, "metadata", "name")) ?? "";
  const metadata = { ...asObject(after.metadata), name: `${name}-0`, uid: name };
  const pod = podFact({ ...after, metadata } as Pod);
  const container = named(at(after, "spec", "containers"), pod?.settings.container ?? "")?.object;
  if (pod?.hasRedis !== true || container === undefined) return undefined;

  const objects = inFiles(namespace);
  const server = { pod: after, container };
  const unchecked = assumesAdoption
    ? "the running server's login, settings and memory. redis-ha checks them before a pod takes over"
    : "whether a plain Redis of this name runs. To see its adoption, explain the file without annotations";
  const configuration = configurationIn(server, objects);
  // A file that was not read may set a password.
  const mayHidePassword = pod.settings.auth.kind === "container" && configuration.unread.length > 0;
  const password = (await predictPassword(server, pod.settings, objects)).filter(
    (one) => one !== NO_PASSWORD || !mayHidePassword,
  );
  return [
    ...password,
    ...predictConfiguration(server, pod.settings, configuration, password.includes(NO_PASSWORD)),
    ...predictServer({
      ...server,
      settings: pod.settings,
      workload: workloadNamed(namespace, { kind: String(admitted.kind), name }),
    }),
    ...predictServices({ namespace, workload: admitted, pod }, objects).filter(({ kind }) => assumesAdoption || kind === "warns"),
    ...predictVariables(pod.settings, objects),
    { kind: "unchecked", text: unchecked },
  ];
}

/** The checks of which the webhook does not warn. A change of the template alone would restart the plain Redis. */
const predictServer = (server: Server): Prediction[] =>
  [...SERVER_CHECKS.cpu(server), ...SERVER_CHECKS.image(server)]
    .filter(({ level }) => level !== "hint")
    .map(({ problem, advice }) => ({
      kind: "warns",
      text: withHelp(`Redis ${problem}`, `in the change that adds the annotations, or after it, ${advice.text}`),
    }));
