/** Advice that changes a Deployment or StatefulSet, or how it is deployed. */

import { ANNOTATION, LABEL } from "../names.ts";
import { shell } from "../text/shell.ts";
import { type ArgoApplication, COMPARE_OPTIONS } from "../workloads/argo-cd.ts";
import { change, command, joined, look, say, type Wording } from "./advice.ts";
import { type AdvisedWorkload, inNamespace, onWorkload, patchTemplate, setAnnotation, waitForScale } from "./kubectl.ts";

/** The place of a server's option in a pod template. */
export interface OptionPlace {
  /** the index of the server's container */
  readonly container: number;
  readonly hasArgs: boolean;
  /** the index of the option's value in `args`; undefined: the option is not there */
  readonly valueAt?: number | undefined;
}

/** A JSON patch, because a merge patch would have to repeat the other arguments, which can contain a password. */
function optionPatch({ container, hasArgs, valueAt }: OptionPlace, option: string, value: string): object[] {
  const path = `/spec/template/spec/containers/${container}/args`;
  if (valueAt !== undefined) return [{ op: "replace", path: `${path}/${valueAt}`, value }];
  const words = [`--${option}`, value];
  return hasArgs ? words.map((word) => ({ op: "add", path: `${path}/-`, value: word })) : [{ op: "add", path, value: words }];
}

const stopPods = (workload: AdvisedWorkload, cluster: string): Wording[] => [
  onWorkload(workload, "scale", "--replicas=0"),
  inNamespace(workload.namespace, shell`wait pods -l ${`${LABEL.cluster}=${cluster}`} --for=delete --timeout=1h`),
];

export const ON_WORKLOADS = {
  stopForChange: change(
    (workload: AdvisedWorkload, cluster: string, replicas: number) =>
      say`A stop keeps only the data that Redis saves. Stop the group, make this change again, and scale back to ${replicas}. To stop it: ${joined(stopPods(workload, cluster), " && ")}`,
  ),
  removeTlsFirst: change((workload: AdvisedWorkload, cluster: string, replicas: number) => {
    const steps = [
      ...stopPods(workload, cluster),
      setAnnotation(workload, ANNOTATION.tls, null),
      onWorkload(workload, "scale", `--replicas=${replicas}`),
      waitForScale(workload, "readyReplicas", replicas),
    ];
    return say`Restart the group without TLS, and then make this change again. This restart keeps only the data that Redis saves: ${joined(steps, " && ")}`;
  }),
  startPodsInParallel: look(() => "set podManagementPolicy: Parallel, as docs/production.md#start-the-pods-in-parallel shows"),
  injectAgain: change((namespaces: readonly string[]) => {
    const [only, ...others] = new Set(namespaces);
    const groups = only === undefined || others.length > 0 ? "-A" : shell`-n ${only} --all`;
    return say`${command(`redis-ha restart ${groups} --outdated`)}   (shows its plan and asks; this is optional)`;
  }),
  renamePods: change(
    (workload: AdvisedWorkload) => say`If clients use the names of pods, run: ${onWorkload(workload, "rollout restart")}`,
  ),
  removePromotion: change(
    (workload: AdvisedWorkload) =>
      say`${setAnnotation(workload, ANNOTATION.promotion, null)}   (without this annotation, redis-ha finds out by itself what the sentinels accept)`,
  ),
  raiseGracePeriod: change((workload: AdvisedWorkload, seconds: number) =>
    patchTemplate(workload, { spec: { terminationGracePeriodSeconds: seconds } }),
  ),
  setServerOption: change((workload: AdvisedWorkload, place: OptionPlace | undefined, option: string, value: string) => {
    const inManifest = `add --${option} ${value} to the arguments of Redis in your manifest`;
    if (place === undefined) return `${inManifest}, or set it in its configuration file`;
    const patch = JSON.stringify(optionPatch(place, option, value));
    return say`${inManifest}. For the running workload: ${onWorkload(workload, "patch", shell`--type=json -p ${patch}`)}`;
  }),
  correctAnnotations: change((namespace: string, workloads: readonly AdvisedWorkload[]) => {
    const names = new Set(workloads.map(({ kind, name }) => shell`${kind}/${name}`));
    return say`${inNamespace(namespace, "edit", ...names)}   (correct the annotations of the pod template; docs/annotations.md lists the values)`;
  }),
  // Without the refresh, Argo CD keeps the result of its last comparison. Other programs have a kind Application too.
  compareWithWebhooks: change(({ namespace, name }: ArgoApplication) => {
    const annotations = `${COMPARE_OPTIONS.key}=${COMPARE_OPTIONS.value} argocd.argoproj.io/refresh=normal`;
    const annotate = inNamespace(namespace, shell`annotate --overwrite applications.argoproj.io ${name}`, annotations);
    return say`let Argo CD compare with the webhook's changes. If the Application comes from Git or an ApplicationSet, add the first annotation there too: ${annotate}`;
  }),
  removeAnnotation: change((workload: AdvisedWorkload, key: string) => setAnnotation(workload, key, null)),
};
