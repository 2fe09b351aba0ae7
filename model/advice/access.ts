/** Advice for a group that admits somebody whom its owner has shut out. */
import { shell } from "../text/shell.ts";
import type { SecretPlace } from "../users/passwords.ts";
import { change, command, say } from "./advice.ts";
import { type AdvisedWorkload, inNamespace, onWorkload } from "./kubectl.ts";
import { type AdvisedServer, onServer } from "./servers.ts";

export const ON_ACCESS = {
  removeRestriction: change(
    (workload: AdvisedWorkload) =>
      say`limit the clients with a password or the annotation network-policy. Then remove that line, and run: ${onWorkload(workload, "rollout restart")}`,
  ),
  storeNewPassword: change((namespace: string, { name, key }: SecretPlace) => {
    const patch = shell`patch secret ${name} -p ${`{"data":{"${key}":"`}$(printf %s "$P" | base64 | tr -d '\\n')'"}}'`;
    return say`put it into the Secret. With it in the variable PASSWORD, run: ${command(`P="\${PASSWORD:?}" &&`, inNamespace(namespace, patch).text)}`;
  }),
  denyConfigGet: change(
    (master: AdvisedServer, user: string) =>
      say`take that command away, also in your configuration: ${onServer(master, shell`acl setuser ${user} '-config|get'`)}`,
  ),
};
