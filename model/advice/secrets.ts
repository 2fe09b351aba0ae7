/** Advice about a group's Secrets, and about the handlers' rights. */
import { GROUPS_ROLE, HANDLERS_ACCOUNT, SECRET_KEY, TLS_FILES } from "../names.ts";
import { shell } from "../text/shell.ts";
import type { SecretPlace } from "../users/passwords.ts";
import { change, command, joined, look, say, type Wording } from "./advice.ts";
import { type AdvisedWorkload, inNamespace } from "./kubectl.ts";

/** A running container that has a password in its environment. */
interface PasswordHolder {
  readonly pod: string;
  readonly container: string | undefined;
  readonly variable: string;
}

interface SecretsRole {
  readonly name: string;
  readonly verbs: "get" | "get,patch";
  readonly resources: "secrets" | "secrets,configmaps";
  readonly resourceNames: readonly string[];
}

function readPassword(namespace: string, { pod, container, variable }: PasswordHolder): string {
  const choice = container === undefined ? [] : [shell`-c ${container}`];
  return `"$(${inNamespace(namespace, shell`exec ${pod}`, ...choice, `-- printenv ${variable}`).text})"`;
}

export const createPasswordSecret = (namespace: string, secret: string): Wording =>
  inNamespace(namespace, shell`create secret generic ${secret}`, `--from-literal=${SECRET_KEY}="\${PASSWORD:?}"`);

export const ON_SECRETS = {
  // If `kubectl exec` fails, the command must not store an empty password.
  putPasswordBack: change(
    (namespace: string, { name, key }: SecretPlace, holder: PasswordHolder | undefined, secretExists: boolean) => {
      const value = holder === undefined ? "'PASSWORD'" : readPassword(namespace, holder);
      const store = secretExists
        ? shell`patch secret ${name} -p ${`{"data":{"${key}":"`}$(printf %s "$P" | base64 | tr -d '\\n')'"}}'`
        : shell`create secret generic ${name} --from-literal=${key}="$P"`;
      return say`put it back with: ${command(`P=${value} &&`, inNamespace(namespace, store).text)}`;
    },
  ),
  hashPassword: look((namespace: string, { name, key }: SecretPlace) =>
    inNamespace(
      namespace,
      shell`get secret ${name} -o jsonpath=${`{.data.${key.replaceAll(".", "\\.")}}`} | base64 -d | sha256sum`,
    ),
  ),
  endFormerPassword: change((workloads: readonly AdvisedWorkload[]) => {
    const restarts = workloads.map(({ namespace, kind, name }) => inNamespace(namespace, shell`rollout restart ${kind}/${name}`));
    return say`When all clients use the new password, run: ${joined(restarts, " && ")}`;
  }),
  createPasswordSecret: change(createPasswordSecret),
  createTlsSecret: change((namespace: string, secret: string) =>
    inNamespace(
      namespace,
      shell`create secret generic ${secret}`,
      ...Object.values(TLS_FILES).map((file) => `--from-file=${file}`),
    ),
  ),
  grantNamespace: change((namespace: string, system: string) =>
    inNamespace(
      namespace,
      shell`create rolebinding redis-ha --clusterrole=${GROUPS_ROLE} --serviceaccount=${system}:${HANDLERS_ACCOUNT}`,
    ),
  ),
  grantSecrets: change((namespace: string, { name, verbs, resources, resourceNames }: SecretsRole, account: string) => {
    const names = resourceNames.map((one) => shell`--resource-name=${one}`);
    const role = inNamespace(namespace, shell`create role ${name}`, `--verb=${verbs} --resource=${resources}`, ...names);
    return say`${role} && ${inNamespace(namespace, shell`create rolebinding ${name} --role=${name} --serviceaccount=${account}`)}`;
  }),
};
