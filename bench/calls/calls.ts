/** The calls that are timed, each with the nearest way to do its job without redis-ha. Pure. */
import { ADMIN_PORT, SYSTEM_NAMESPACE } from "../../model/names.ts";
import type { Call, Way } from "./stopwatch.ts";

const way = (name: string, run: string = name): Way => ({ name: `\`${name}\``, run });
const call = (name: string, words: string, baseline: Way): Call => ({ ...way(name, `redis-ha ${words}`), baseline });
/** `doctor` ends with 1 or 2 if it has findings. */
const WITH_FINDINGS = "|| [ $? -le 2 ]";

const GET_PODS = way("kubectl get pods");

export const withoutInput: readonly Call[] = [
  ...["--version", "--help", "completion bash", "images"].map((words) => call(words, words, GET_PODS)),
  call("version", "version", way("kubectl version")),
  call("install", "install", way("kubectl apply", "kubectl apply -f install.yaml")),
  call(
    "uninstall",
    "uninstall --force </dev/null || true",
    way("kubectl delete --dry-run", "kubectl delete --dry-run=server -f install.yaml"),
  ),
];

export function ofGroups(group: string, handlersPod: string, firstPaint: () => Promise<number>): Call[] {
  const getOwnPods = way("kubectl get pods -l", `kubectl get pods -l app=${group}`);
  const proxy = `/api/v1/namespaces/${SYSTEM_NAMESPACE}/pods/${handlersPod}:${ADMIN_PORT}/proxy`;
  return [
    call("status GROUP", `status ${group}`, getOwnPods),
    call("history", `history ${group}`, getOwnPods),
    call("promote --dry-run", `promote ${group} --dry-run || true`, getOwnPods),
    call("status -A", "status -A", way("kubectl get pods -A")),
    call("doctor -A", `doctor -A ${WITH_FINDINGS}`, way("kubectl get all -A")),
    call("restart -A --dry-run", "restart -A --dry-run", way("kubectl get all -A")),
    { name: "the page's first paint", run: firstPaint, baseline: way("kubectl get pods -A") },
    { ...way("/metrics", `kubectl get --raw ${proxy}/metrics`), baseline: way("kubectl get --raw /metrics") },
  ];
}

/** @param pod a pod of the group `cache` */
export function ofRealPods(pod: string): Call[] {
  const logs = "kubectl logs -l app=cache --all-containers --tail=1000";
  return [
    call("cli GROUP ping", "cli cache ping", way("kubectl exec", `kubectl exec ${pod} -c redis -- redis-cli ping`)),
    call("logs", "logs cache", way("kubectl logs", logs)),
    call("report", "report cache report.out --yes", way("kubectl get, logs", `kubectl get all,events -o yaml; ${logs}`)),
  ];
}

/** The files have the same workloads, with and without the annotation. */
export function ofManifests(): Call[] {
  const annotate = way("kubectl annotate --local", "kubectl annotate --local -f plain.yaml a=b -o yaml");
  return [
    call("explain", "explain annotated.yaml", annotate),
    call("inject", "inject annotated.yaml --set down-after=6s", annotate),
    call("uninject", "uninject annotated.yaml", annotate),
    {
      ...way("kubectl apply", "kubectl apply --dry-run=server -f annotated.yaml"),
      baseline: { name: "without the webhook", run: "kubectl apply --dry-run=server -f plain.yaml" },
    },
  ];
}

const PLAIN = "kubectl exec -i deployment/plain --";

/** The file with the options `--since` and `--until` for the last deletion. */
export const PERIOD_FILE = "period";

/** @param lose deletes the keys `few:*` of the group `cache`, which has had them at `moment`, and writes PERIOD_FILE */
export function ofKeys(moment: string, lose: () => Promise<unknown>): Call[] {
  const backup = way("backup", "redis-ha backup cache live.rdb --yes");
  const backupTo = way("backup --to", `redis-ha backup cache past.rdb --to ${moment} --yes`);
  const restore = way("restore FILE", "redis-ha restore cache live.rdb --yes");
  const reload = `${PLAIN} sh -c 'cat >/tmp/dump.rdb && redis-cli debug reload nosave' <live.rdb`;
  const restart = way(
    "kubectl rollout restart",
    "kubectl rollout restart deployment/plain; kubectl rollout status deployment/plain",
  );
  return [
    { ...backup, baseline: way("redis-cli --rdb", `${PLAIN} redis-cli --rdb - >plain.rdb`) },
    { ...backupTo, baseline: backup },
    call("archive", "archive cache", GET_PODS),
    call("archive --find", "archive cache --find 'few:*'", backup),
    { ...call("restore --keys", `restore cache --to ${moment} --keys 'few:*' --yes`, backupTo), prepare: lose },
    { ...call("undo", `undo cache $(cat ${PERIOD_FILE}) --yes`, backupTo), prepare: lose },
    { ...restore, baseline: way("DEBUG RELOAD", reload) },
    call("restore --to", `restore cache --to ${moment} --yes`, restore),
    call("switchover", "switchover cache --yes", restart),
    call("restart", "restart cache --yes", restart),
  ];
}
