/** Advice for an adoption or a way back that is refused, or that waits. */
import type { GroupId } from "../facts.ts";
import { ANNOTATION, LABEL, SECRET_KEY } from "../names.ts";
import { shell } from "../text/shell.ts";
import { change, command, look, risky, say, type Wording } from "./advice.ts";
import { type AdvisedWorkload, inNamespace, onWorkload, waitForScale } from "./kubectl.ts";
import { createPasswordSecret } from "./secrets.ts";

const wordsOf = (names: readonly string[]): string[] => names.map((name) => shell`${name}`);

/** A StatefulSet does not replace a pod that is not Ready. */
const withNewPod = (workload: AdvisedWorkload, changeOfTemplate: Wording, waitingPod: string): Wording =>
  workload.kind === "statefulset"
    ? say`${changeOfTemplate} && ${inNamespace(workload.namespace, shell`delete pod ${waitingPod}`)}`
    : changeOfTemplate;

export const ON_ADOPTION = {
  adopt: change((workload: AdvisedWorkload, cluster: string) =>
    onWorkload(workload, "annotate", shell`${ANNOTATION.cluster}=${cluster} ${ANNOTATION.replicas}=3`),
  ),
  adoptWith: change((workload: AdvisedWorkload, annotations: Readonly<Record<string, string>>) =>
    onWorkload(workload, "annotate --overwrite", ...wordsOf(Object.entries(annotations).map((pair) => pair.join("=")))),
  ),
  watchAdoption: look(
    ({ namespace, cluster }: GroupId) =>
      say`Watch progress: ${command(shell`redis-ha -n ${namespace} status ${cluster} --watch`)}`,
  ),
  watchRollOut: look((workload: AdvisedWorkload) => onWorkload(workload, "rollout status")),
  watchScaleDown: look((workload: AdvisedWorkload, replicas: number) => waitForScale(workload, "replicas", replicas)),
  upgradePlainRedis: risky((workload: AdvisedWorkload, container: string, image: string) => {
    const { namespace, kind, name } = workload;
    const setImage = inNamespace(namespace, shell`set image ${`${kind}/${name}`} ${`${container}=${image}`}`);
    return say`See whether it has a volume: ${onWorkload(workload, "describe")}. The upgrade restarts it, and loses what it has not saved there:\n    ${setImage}`;
  }),
  /** @param patch a list is a JSON patch */
  addArguments: change((workload: AdvisedWorkload, patch: object, waitingPod: string) => {
    const type = Array.isArray(patch) ? ["--type=json"] : [];
    const add = onWorkload(workload, "patch", ...type, shell`-p ${JSON.stringify(patch)}`);
    return say`Add these arguments to your manifest, or run: ${withNewPod(workload, add, waitingPod)}`;
  }),
  giveRunningPassword: change((workload: AdvisedWorkload, waitingPod: string) => {
    const secret = `${workload.name}-password`;
    const create = createPasswordSecret(workload.namespace, secret);
    const annotate = onWorkload(workload, "annotate --overwrite", shell`${`${ANNOTATION.auth}=secret:${secret}/${SECRET_KEY}`}`);
    return say`With that password in the variable PASSWORD, run: ${create} && ${withNewPod(workload, annotate, waitingPod)}`;
  }),
  stayWithoutPassword: change((workload: AdvisedWorkload, waitingPod: string) => {
    const annotate = onWorkload(workload, "annotate --overwrite", `${ANNOTATION.auth}=none`);
    return say`To go on without a password, run: ${withNewPod(workload, annotate, waitingPod)}`;
  }),
  stayOnePod: change(
    (workload: AdvisedWorkload) =>
      say`Or stay one pod, which restarts from its files: ${onWorkload(workload, "annotate --overwrite", `${ANNOTATION.adoption}=restart ${ANNOTATION.replicas}-`)}`,
  ),
  doWithoutClaims: change(
    (workload: AdvisedWorkload, volume: string) =>
      say`Or keep the data only in the pods: ${onWorkload(workload, "annotate --overwrite", shell`${`${ANNOTATION.emptyDir}=${volume}`}`)}`,
  ),
  suspendJob: change((namespace: string, kind: string, name: string) =>
    inNamespace(namespace, shell`patch ${kind} ${name} -p ${'{"spec":{"suspend":true}}'}`),
  ),
  backUp: look(({ namespace, cluster }: GroupId) => command(shell`redis-ha -n ${namespace} backup ${cluster} backup.rdb`)),
  findWhatUndoesMove: change(
    () =>
      "find what has kept a new pod from that PVC, such as a quota or a program that scales the Deployment. redis-ha tries again later",
  ),
  returnToNewerData: change(
    (workload: AdvisedWorkload, cluster: string) =>
      say`To go on with the newer data: ${onWorkload(workload, "annotate", shell`${`${ANNOTATION.cluster}=${cluster}`}`)}`,
  ),
  giveUpNewerData: risky(
    (namespace: string, claims: readonly string[]) =>
      say`to give it up: ${inNamespace(namespace, "delete pvc", ...wordsOf(claims))}`,
  ),
  keepPlainData: risky(({ namespace, cluster }: GroupId, plainPod: string, claims: readonly string[]) => {
    const what = `To keep the data of ${plainPod}, delete the pods of the group and their data`;
    if (claims.length === 0) return what;
    const deleteClaims = inNamespace(namespace, "delete pvc", ...wordsOf(claims), "--wait=false");
    return say`${what}: ${deleteClaims}; ${inNamespace(namespace, shell`delete pods -l ${`${LABEL.cluster}=${cluster}`}`)}`;
  }),
};
