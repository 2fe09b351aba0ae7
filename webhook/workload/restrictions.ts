/**
 * Refuses options that keep other pods out, because a group would let them in. docker/boot/access.sh has the same rules, and
 * also sees configuration files. Pure.
 */
import { ANNOTATION } from "../../model/names.ts";
import { asString } from "../json.ts";
import { hasPassword } from "../pod/known-password.ts";
import { startText } from "../pod/plain-server.ts";
import { serverIn } from "../pod/template-reader.ts";
import type { WorkloadChange } from "./transition.ts";

const LOOPBACK = /^-?(127\.[\d.]+|::1|localhost)$/;

/** The values of the last use of a server's option. They end at the next option, or where a shell's command ends. */
function valuesOf(text: string, option: string): string[] | undefined {
  const [, ...uses] = text.split(new RegExp(`(?:^|[\\s=])--${option}\\s`, "i"));
  const values = uses.at(-1)?.split(/\s--|[;&|\n]|\s\w+=/, 1)[0];
  return values?.split(/[\s"'\\]+/).filter((word) => word !== "");
}

export function checkRestrictions({ template, settings, isInGroup }: WorkloadChange): string[] {
  const server = isInGroup && settings.role !== "sentinel" ? serverIn(template) : undefined;
  if (server === undefined) return [];
  const text = startText(server.container);
  const bind = valuesOf(text, "bind") ?? [];
  const limit = `A password or ${ANNOTATION.networkPolicy} then limits who gets in`;
  if (bind.length > 0 && bind.every((address) => LOOPBACK.test(address)))
    return [`--bind: it keeps other pods out, but a group must let them connect. To allow that, remove the option. ${limit}`];
  if (valuesOf(text, "port")?.[0] === "0" && valuesOf(text, "tls-port") === undefined && settings.tlsSecret === undefined)
    return [`--port 0: it keeps other pods out, but a group must let them connect. To allow that, remove the option. ${limit}`];
  const isOpen = settings.auth.kind === "none" || (settings.auth.kind === "container" && hasPassword(server) === false);
  // In Redis 6.2 the option --bind ends protected mode.
  const isEnded = bind.length > 0 && /:6\b/.test(asString(server.container.image) ?? "");
  if (isOpen && !isEnded && valuesOf(text, "protected-mode")?.[0]?.toLowerCase() === "yes")
    return [
      "--protected-mode yes: it keeps other pods out, but a group without a password lets all of them in. " +
        "Give the server a password first, or remove the option",
    ];
  return [];
}
