/** Warns of a probe that logs in only with the variable that redis-ha gives it, in a workload that leaves its group. Pure. */
import { at, field, objects, strings } from "../json.ts";
import { hasPassword } from "../pod/known-password.ts";
import { startText } from "../pod/plain-server.ts";
import { serverIn } from "../pod/template-reader.ts";
import type { WorkloadChange } from "./transition.ts";

const PROBES = ["startupProbe", "readinessProbe", "livenessProbe"];
const LOGS_IN = /CLI_AUTH|\s(-a|--pass|-u)\s/;

export function probeLoginWarnings({ template, oldSettings }: WorkloadChange): string[] {
  const server = serverIn(template, oldSettings);
  if (server === undefined || hasPassword(server) !== true) return [];
  const { container } = server;
  if (/CLI_AUTH=/.test(startText(container)) || objects(field(container, "envFrom")).length > 0) return [];
  const lacksLogin = (probe: string): boolean => {
    const command = strings(at(container, probe, "exec", "command"))?.join(" ") ?? "";
    return /(redis|valkey)-cli/.test(command) && !LOGS_IN.test(command);
  };
  const probe = PROBES.find(lacksLogin);
  return probe === undefined
    ? []
    : [`${probe}: it gets NOAUTH without redis-ha. Put the password into the variable REDISCLI_AUTH too`];
}
