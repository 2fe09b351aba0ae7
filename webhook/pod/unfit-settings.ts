/**
 * The settings with which a server cannot be in a new group. The webhook refuses them, and `explain` and `inject` also find
 * them in files. The pod checks its final configuration (docker/boot/config.sh, access.sh and acl.sh). Pure.
 */
import { ANNOTATION } from "../../model/names.ts";
import { NEEDED_COMMANDS } from "../../model/servers/needed-commands.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { asString } from "../json.ts";
import { type Directive, defaultUserIn, isOff, lastOf } from "./configuration.ts";
import { hasPassword } from "./known-password.ts";
import type { ServerInPod } from "./password-source.ts";

export interface UnfitSetting {
  readonly name: string;
  /** where the setting is, what is wrong, and what to do. Never has a password */
  readonly text: string;
}

const LOOPBACK = /^-?(127\.[\d.]+|::1|localhost)$/;
/** HA_CONNECTIONS in docker/boot/lib.sh */
const OWN_CONNECTIONS = 32;

const KEEPS_OUT = `it keeps other pods out, but a group must let them connect. To allow that, remove it. A password or ${ANNOTATION.networkPolicy} then limits who gets in`;
export const DEFAULT_IS_OFF = {
  problem: "the user default is off, which replicas, sentinels and redis-ha log in as",
  help: "Change its rule to 'user default on >PASSWORD ~* &* +@all' with a new password, also in a running server (docs/settings.md)",
} as const;

/** @param isOpen the group has no password. The default is what the pod template shows */
export function unfitSettings(
  server: ServerInPod,
  { auth, tlsSecret }: GroupSettings,
  directives: readonly Directive[],
  isOpen: boolean = auth.kind === "none" || (auth.kind === "container" && hasPassword(server) === false),
): UnfitSetting[] {
  const isOn = ({ values }: Directive): boolean => values[0]?.toLowerCase() === "yes";
  const [bind, port, tlsPort] = ["bind", "port", "tls-port"].map((name) => lastOf(directives, name));
  const hasNoPort = port?.values[0] === "0" && tlsSecret === undefined;
  const hasTlsPort = tlsPort !== undefined && tlsPort.values[0] !== "0";
  // In Redis 6.2 the setting bind ends protected mode.
  const mayBeProtected = isOpen && !(bind !== undefined && /:6\b/.test(asString(server.container.image) ?? ""));
  // A guess counts only against wider access. The pod refuses the other settings before it does any harm.
  const certain = directives.filter(({ isGuess }) => !isGuess);
  const renamed = certain.filter(
    ({ name, values }) => name === "rename-command" && NEEDED_COMMANDS.includes(values[0]?.toLowerCase() ?? ""),
  );
  return [
    ...unfitIf(bind, ({ values }) => values.length > 0 && values.every((address) => LOOPBACK.test(address)), KEEPS_OUT),
    ...unfitIf(port, () => hasNoPort && !hasTlsPort, KEEPS_OUT, " 0"),
    ...unfitIf(
      tlsPort,
      ({ isGuess }) => hasNoPort && hasTlsPort && !isGuess,
      `the server speaks only TLS. Set ${ANNOTATION.tls} to secret:NAME with its certificate (docs/tls.md)`,
    ),
    ...unfitIf(
      lastOf(directives, "protected-mode"),
      (one) => mayBeProtected && isOn(one),
      "it keeps other pods out, but a group without a password lets all of them in. Give the server a password first, or remove it",
      " yes",
    ),
    ...unfitIf(defaultUserIn(certain), isOff, `${DEFAULT_IS_OFF.problem}. ${DEFAULT_IS_OFF.help}`, " default"),
    ...unfitIf(lastOf(certain, "cluster-enabled"), isOn, "redis-ha makes no Redis Cluster. Remove it", " yes"),
    ...unfitIf(
      lastOf(certain, "preload-file"),
      ({ values }) => Boolean(values[0]),
      "it would replace a pod's data at each start. Remove it",
    ),
    ...unfitIf(
      renamed[0],
      () => true,
      `it renames ${[...new Set(renamed.map(({ values }) => values[0]))].join(", ")}, which a group needs. Use ACL rules instead`,
    ),
    ...unfitIf(
      lastOf(certain, "maxclients"),
      ({ values }) => Number(values[0]) < OWN_CONNECTIONS,
      `sentinels, replicas and redis-ha alone need up to ${OWN_CONNECTIONS} connections. Raise it`,
    ),
  ];
}

/** @param value is shown after the setting's name */
function unfitIf(one: Directive | undefined, isUnfit: (one: Directive) => boolean, problem: string, value = ""): UnfitSetting[] {
  if (one === undefined || !isUnfit(one)) return [];
  const { name, file } = one;
  return [{ name, text: `${file === undefined ? `--${name}${value}` : `${name}${value} in ${file}`}: ${problem}` }];
}
