/** The command `redis-ha serve`: its flags, with their defaults and help. */

import { Command, Option } from "commander";
import { DEFAULT_CERT_CONFIG } from "../../certs/certificate-plan.ts";
import { ADMIN_PORT, SYSTEM_NAMESPACE, WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import type { LogLevel } from "../../report/log.ts";
import { injectOptions } from "../../webhook/config.ts";
import { wholeNumber } from "../whole-number.ts";
import type { ServeFlags } from "./serve-flags.ts";

/** The levels of report/log.ts, repeated here so that `--help` does not load the logger. */
const LEVELS: LogLevel[] = ["trace", "debug", "info", "warn", "error", "silent"];

/** The default of `--webhook-port`, which the manifests rely on. */
export const WEBHOOK_PORT = 8443;

export function serveCommand(): Command {
  const command = new Command("serve")
    .option("--no-webhook", "do not answer admission requests")
    .option("--no-handlers", "do not manage groups")
    .addOption(
      new Option("--namespace <name>", "namespace of redis-ha itself, with its Secret and its Lease")
        .env("POD_NAMESPACE")
        .default(SYSTEM_NAMESPACE),
    )
    .addOption(new Option("--watch-namespace <name>", "manage only the groups of this namespace").env("REDIS_HA_WATCH_NAMESPACE"))
    .addOption(
      new Option("--handlers-for <namespace>", "run as this namespace's separate handlers, with their own Lease").conflicts(
        "watchNamespace",
      ),
    )
    .option("--no-rebalance", "never evict a pod to spread its group; only warn")
    .option("--watch-secrets", "request a Secret again only after a change (needs the rights to list and watch Secrets)")
    // The port flags have no environment variables. REDIS_HA_WEBHOOK_PORT would collide with the variable that
    // Kubernetes sets automatically for the Service redis-ha-webhook.
    .addOption(
      new Option("--admin-port <port>", "plain HTTP: /healthz /readyz /metrics; on localhost also the page and /groups")
        .default(ADMIN_PORT)
        .argParser(wholeNumber),
    )
    .addOption(new Option("--webhook-port <port>", "HTTPS, for the API server").default(WEBHOOK_PORT).argParser(wholeNumber))
    .addOption(
      new Option("--drain-ms <ms>", "after SIGTERM, keep answering until no caller has connected for this time")
        .default(2000)
        .argParser(wholeNumber),
    )
    .addOption(
      new Option("--ca-life-ms <ms>", "lifetime of the webhook's own CA")
        .default(DEFAULT_CERT_CONFIG.caLifeMs)
        .argParser(wholeNumber),
    )
    .addOption(
      new Option("--leaf-life-ms <ms>", "lifetime of the webhook's certificate")
        .default(DEFAULT_CERT_CONFIG.leafLifeMs)
        .argParser(wholeNumber),
    )
    .addOption(
      new Option("--propagation-ms <ms>", "how long a new CA is published before redis-ha uses it")
        .default(DEFAULT_CERT_CONFIG.propagationMs)
        .argParser(wholeNumber),
    )
    .addOption(
      new Option("--certs-dir <dir>", "use tls.crt and tls.key of this directory, as with cert-manager").env(
        "REDIS_HA_CERTS_DIR",
      ),
    )
    .option("--no-publish-ca", "do not write the webhook's caBundle (with Roles only)")
    .addOption(
      new Option("--configuration-name <name>", "name of the MutatingWebhookConfiguration of redis-ha")
        .env("REDIS_HA_CONFIGURATION_NAME")
        .default(WEBHOOK_CONFIGURATION),
    )
    .addOption(
      new Option("--client-ca <file>", "answer only callers with a client certificate of this CA (the API server's)").env(
        "REDIS_HA_CLIENT_CA",
      ),
    )
    .addOption(
      new Option("--client-names <names>", "with --client-ca: only callers with one of these common names (comma-separated)")
        .env("REDIS_HA_CLIENT_NAMES")
        .argParser((text) => text.split(",").flatMap((name) => name.trim() || [])),
    )
    .addOption(new Option("--log-level <level>").choices(LEVELS).default("info").env("REDIS_HA_LOG_LEVEL"))
    .option("--kubeconfig <file>", "kubeconfig to use instead of the pod's service account")
    .option("--context <name>", "context of the kubeconfig");
  for (const option of injectOptions()) command.addOption(option);
  command.hook("preAction", () => {
    const { clientNames, clientCa } = command.opts<ServeFlags>();
    if (clientNames !== undefined && clientCa === undefined)
      command.error("error: --client-names needs --client-ca, because the names are those of client certificates");
  });
  return command.action(async (flags: ServeFlags) => {
    const { runServer } = await import("./server-process.ts");
    await runServer(flags);
  });
}
