/** Advice for a write that the API server refuses. */
import type { GroupId } from "../facts.ts";
import { LABEL } from "../names.ts";
import { shell } from "../text/shell.ts";
import { command, look, say } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

export const ON_REFUSALS = {
  readRefusal: look(() => "remove the cause that the warning about the refused write names"),
  seeServices: look(
    ({ namespace, cluster }: GroupId) =>
      say`compare the Services with their endpoints: ${inNamespace(namespace, shell`describe services -l ${`${LABEL.cluster}=${cluster}`}`)}`,
  ),
  seeQuotas: look((namespace: string) => say`raise that quota: ${inNamespace(namespace, "describe resourcequotas")}`),
  findBrokenWebhook: look(
    () =>
      say`repair the admission webhook that does not answer: ${command("kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations")}`,
  ),
  askForExemption: look(
    (account: string) => `ask an administrator to exempt the user system:serviceaccount:${account} from that rule`,
  ),
  allowKeys: look(() => "let an administrator run the command in that answer"),
};
