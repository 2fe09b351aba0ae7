/** Advice about the versions of a group's servers. */
import type { GroupId } from "../facts.ts";
import { REQUEST } from "../names.ts";
import { shell } from "../text/shell.ts";
import { change, say } from "./advice.ts";
import { type AdvisedWorkload, inNamespace, onWorkload } from "./kubectl.ts";

export const ON_VERSIONS = {
  handOverToOlderVersion: change(({ namespace }: GroupId, service: string, pod: string) => {
    const request = inNamespace(namespace, shell`annotate service ${service} ${REQUEST.handover}=${pod} --overwrite`);
    return say`switch over to ${pod}, which has the data in a version that this pod can load: ${request}`;
  }),
  // `rollout undo` is wrong if the user has just used it, or has made two changes.
  useImageOfMaster: change((workload: AdvisedWorkload, container: string, image: string) => {
    const setImage = onWorkload(workload, "set image", shell`${container}=${image}`);
    return say`give all pods the master's image, also in your manifest: ${setImage}`;
  }),
  undoRollout: change(
    (workload: AdvisedWorkload) => say`To go back to the former image: ${onWorkload(workload, "rollout undo")}`,
  ),
  undoOlderImage: change(
    (workload: AdvisedWorkload) =>
      say`set the newer image again, also in your manifest. If the last change has replaced it, run: ${onWorkload(workload, "rollout undo")}`,
  ),
  pinServerImage: change((workload: AdvisedWorkload, container: string, repository: string) =>
    onWorkload(workload, "set image", shell`${container}=${repository}:VERSION`),
  ),
};
