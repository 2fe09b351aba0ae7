/** Advice that sends a command to one server. */
import type { Address, GroupFacts, GroupId, OutsiderFact } from "../facts.ts";
import { REDIS_PORT } from "../names.ts";
import { MIB } from "../text/amounts.ts";
import { shell } from "../text/shell.ts";
import { UNREACHABLE_PORT } from "../workloads/other-controllers.ts";
import { change, command, look, risky, say, type Wording } from "./advice.ts";
import { inNamespace } from "./kubectl.ts";

/** How a client in the pod of a plain Redis reaches its server. */
interface PlainAccess extends Pick<OutsiderFact, "container" | "open" | "hasTls"> {
  readonly port: number;
  readonly isValkey: boolean;
}

export interface AdvisedServer {
  readonly group: GroupId;
  readonly pod: string;
  /** absent: the pod is a member of the group */
  readonly plain?: PlainAccess;
}

/** A pod of the group whose client sends a command to another server. */
interface ClientPod {
  readonly pod: string;
  readonly container: string | undefined;
  readonly isValkey: boolean;
}

export function serverOf({ group, outsiders }: GroupFacts, pod: string): AdvisedServer {
  const outsider = outsiders.find((one) => one.pod === pod);
  if (outsider === undefined) return { group, pod };
  const { redis, address } = outsider;
  const isValkey = redis.state === "up" && redis.version.startsWith("valkey");
  return { group, pod, plain: { ...outsider, port: address.port, isValkey } };
}

/** The client asks for a password, because the API server logs the arguments of `kubectl exec`. */
export function onServer({ group: { namespace, cluster }, pod, plain }: AdvisedServer, words: string): Wording {
  if (plain === undefined) return command(shell`redis-ha cli ${namespace}/${cluster} --pod ${pod} --`, words);
  const { container, open, hasTls, port, isValkey } = plain;
  const parts = [
    open ? shell`exec ${pod}` : shell`exec -it ${pod}`,
    container !== undefined && shell`-c ${container}`,
    isValkey ? "-- valkey-cli" : "-- redis-cli",
    port !== REDIS_PORT && `-p ${port}`,
    // The connection does not leave the pod, and only the user knows where its CA is.
    hasTls === true && "--tls --insecure",
    !open && "--askpass",
  ];
  return inNamespace(namespace, ...parts.filter((part) => part !== false), words);
}

const valueWord = (value: string): string => (/^[\w .-]*$/.test(value) && !/^\S+$/.test(value) ? `"${value}"` : shell`${value}`);

export const ON_SERVERS = {
  countKeys: look((server: AdvisedServer) => say`First see what ${server.pod} has: ${onServer(server, "info keyspace")}`),
  followOtherSource: risky((server: AdvisedServer, ip: string, port: number) => onServer(server, shell`replicaof ${ip} ${port}`)),
  acceptNewValue: change(
    (old: AdvisedServer, setting: string, value: string) =>
      say`To go on with its value, run: ${onServer(old, `${shell`config set ${setting}`} ${valueWord(value)}`)}`,
  ),
  giveUpUser: risky(
    (old: AdvisedServer, user: string) =>
      say`Take out of that user's rules what the new server does not know. See them: ${onServer(old, shell`acl getuser ${user}`)}. To give the user up instead, which locks out its clients, run: ${onServer(old, shell`acl deluser ${user}`)}`,
  ),
  settleUser: risky(
    (old: AdvisedServer, user: string, newPod: string) =>
      say`See that user's present rules: ${onServer(old, shell`acl getuser ${user}`)}. To keep them, write them into your configuration, and delete the pod ${newPod}. Otherwise repeat your edit on ${old.pod} with ACL SETUSER, or delete the user, which locks out its clients: ${onServer(old, shell`acl deluser ${user}`)}`,
  ),
  dropPasswordForSync: risky(
    (old: AdvisedServer) =>
      say`See its clients: ${onServer(old, "client list")}. Remove the password of ${old.pod} until the group has copied the data, which admits everybody and locks out new connections that send one: CONFIG SET requirepass ""`,
  ),
  followFromOutside: change(
    (service: string, port: number) =>
      `Neither happens if it starts with: --replicaof ${service} ${port} --replica-announce-port ${UNREACHABLE_PORT}`,
  ),
  // That server may be in any namespace, so the command goes through a pod of the group.
  freeConvertedServer: change((namespace: string, { pod, container, isValkey }: ClientPod, { ip, port }: Address) => {
    const choice = container === undefined ? [] : [shell`-c ${container}`];
    const client = isValkey ? "-- valkey-cli" : "-- redis-cli";
    return inNamespace(namespace, shell`exec ${pod}`, ...choice, client, shell`-h ${ip} -p ${port} replicaof no one`);
  }),
  listModules: look((server: AdvisedServer) => onServer(server, "module list")),
  setReplicaBuffer: change((server: AdvisedServer, bytes: number) => {
    const set = onServer(server, `config set client-output-buffer-limit "replica ${Math.floor(bytes / MIB)}mb 0 0"`);
    return say`raise the limit, also in your manifest: ${set}`;
  }),
  lowerMaxmemory: change((server: AdvisedServer, bytes: number) => {
    const set = onServer(server, `config set maxmemory ${Math.max(1, Math.floor(bytes / MIB))}mb`);
    return say`To lower maxmemory now, run: ${set}`;
  }),
  restoreMaxmemory: change(({ namespace, cluster }: GroupId, size: string) => {
    const set = command(shell`redis-ha cli ${namespace}/${cluster} -- config set maxmemory ${size}`);
    return say`if you lowered it only to make room for a full sync, set it back when all pods have the data: ${set}`;
  }),
  // By default Redis leaves the first 100 MB of gaps alone, and works with a hundredth of a core.
  defragment: change((server: AdvisedServer) => {
    const set = onServer(server, "config set activedefrag yes active-defrag-ignore-bytes 1mb active-defrag-cycle-min 25");
    return say`free the gaps that evicted keys have left. A server that cannot defragment frees them slowly, as its keys are replaced. Run: ${set}`;
  }),
  askMaster: look(({ namespace, cluster }: GroupId, words: string) =>
    command(shell`redis-ha cli ${namespace}/${cluster} --`, words),
  ),
  // Redis tries again by itself only at its next save point, which can be an hour away.
  makeRoomForSave: change(
    (server: AdvisedServer) => say`free space on its volume, or enlarge it. Then save again: ${onServer(server, "bgsave")}`,
  ),
};
