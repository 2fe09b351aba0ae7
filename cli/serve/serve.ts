/** Starts one process of redis-ha. The admin port opens first. The webhook and the handlers then start in parallel. */

import { readFile } from "node:fs/promises";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { watchCertificates } from "../../certs/directory.ts";
import { type CertificateKeeper, keepCertificates, type ServingPair } from "../../certs/keeper.ts";
import { type Handlers, startHandlers } from "../../handlers/manager.ts";
import { readJobs } from "../../handlers/observe/lookups/jobs.ts";
import { readPool, readPools, withClasses } from "../../handlers/observe/lookups/pool.ts";
import type { GroupView } from "../../handlers/observe/source.ts";
import { createNews } from "../../handlers/page/server/news.ts";
import type { ServingPod } from "../../handlers/page/wire.ts";
import { registerGroupMetrics } from "../../handlers/status/group-metrics.ts";
import { connectKube, type Kube } from "../../kube/client.ts";
import { lacksRight } from "../../kube/error.ts";
import { createEventRecorder } from "../../kube/events.ts";
import { PATH } from "../../kube/paths.ts";
import type { Logger } from "../../report/log.ts";
import type { Metrics } from "../../report/metrics.ts";
import { createReporter, type Reporter } from "../../report/report.ts";
import { injectConfig } from "../../webhook/config.ts";
import { createWebhook, type Webhook } from "../../webhook/http/server.ts";
import { registerWebhookMetrics } from "../../webhook/metrics.ts";
import { mountsClaim } from "../../webhook/workload/backup-jobs.ts";
import { isEarlierProcessOf, newIdentity, podOfIdentity } from "../identity.ts";
import { VERSION } from "../version.ts";
import { createAdmin } from "./admin.ts";
import { clientCaOf } from "./client-ca.ts";
import { handlersOptions } from "./handlers-options.ts";
import { listen, portOf } from "./listen.ts";
import type { ServeFlags } from "./serve-flags.ts";

export interface Running {
  /** The ports on which the process listens. If a flag asks for port 0, the operating system chooses a free port. */
  readonly adminPort: number;
  readonly webhookPort: number | undefined;
  /** Stops accepting work, finishes what has begun, and releases the Lease. */
  stop(): Promise<void>;
}

export interface ServeContext {
  log: Logger;
  metrics: Metrics;
  /** Tests can pass their own client. By default, `serve` creates a client from the flags. */
  kube?: Kube;
}

/** Starts the webhook and the handlers, if enabled, and resolves when they run. The admin port opens first. */
export async function serve(flags: ServeFlags, { log, metrics, kube = connect(flags, metrics) }: ServeContext): Promise<Running> {
  const identity = newIdentity(process.env.POD_NAME ?? hostname());
  const events = createEventRecorder({ kube, log, instance: identity, onDropped: () => metrics.droppedEvents.inc() });
  const news = createNews();
  const reporter = createReporter({ log, metrics, events, heard: news.heard });
  const parts: { handlers?: Handlers; certified?: RunningWebhook } = {};
  let draining = false;

  const notReady = (): string | undefined => {
    if (draining) return "stopping";
    if (flags.webhook && !parts.certified?.keeper.ready())
      return "the webhook has no valid certificate, or its CA is not in the webhook configuration yet";
    // The webhook must go on admitting pods, whatever happens to the handlers.
    if (flags.webhook || !flags.handlers) return undefined;
    return parts.handlers === undefined ? "the handlers have not started" : parts.handlers.refusal()?.message;
  };
  const groups = (): GroupView[] => parts.handlers?.groups() ?? [];
  registerGroupMetrics(metrics.registry, groups);
  const startedAt = Date.now();
  const replica = (): ServingPod => {
    const leader = podOfIdentity(parts.handlers?.leader());
    return {
      pod: podOfIdentity(identity) ?? identity,
      version: VERSION,
      startedAt,
      leads: parts.handlers?.leads() ?? false,
      ...(leader === undefined ? {} : { leader }),
      handlers: parts.handlers !== undefined,
    };
  };
  const failed = (error: unknown): void => {
    metrics.unhandledErrors.inc();
    log.error({ err: error }, "the code of the status page failed: this is a bug of redis-ha");
  };
  const admin = createAdmin({ metrics, notReady, page: { replica, groups, news, failed } });
  await listen(admin, flags.adminPort);
  metrics.buildInfo.set({ version: VERSION }, 1);
  log.info({ version: VERSION, identity, webhook: flags.webhook, handlers: flags.handlers }, "starting");
  kube.keepWarm();

  const startWebhook = async (): Promise<void> => {
    parts.certified = await serveWebhook({ flags, kube, reporter, log, metrics });
  };
  const startGroups = async (): Promise<void> => {
    const isEarlierProcess = isEarlierProcessOf(process.env.POD_NAME);
    parts.handlers = await startHandlers(handlersOptions(flags, { kube, reporter, log, metrics, identity, isEarlierProcess }));
  };
  // In parallel: the handlers must not wait for the webhook's first certificate.
  await Promise.all([flags.webhook ? startWebhook() : undefined, flags.handlers ? startGroups() : undefined]);
  log.info("started");

  return {
    adminPort: portOf(admin.server.address()),
    webhookPort: parts.certified && portOf(parts.certified.webhook.app.server.address()),
    stop: async () => {
      draining = true;
      // Stop the handlers first, so that another replica takes over the groups at once.
      await parts.handlers?.stop();
      if (parts.certified) {
        await parts.certified.webhook.drain(flags.drainMs);
        await parts.certified.webhook.app.close();
        await parts.certified.keeper.stop();
      }
      await Promise.race([events.flush(), sleep(2000)]);
      await admin.close();
      kube.close();
      log.info("stopped");
    },
  };
}

/** Shorter than the `timeoutSeconds` of the webhook for scaling, so that the user gets its warning. */
const READ_WORKLOAD_MS = 2500;

interface RunningWebhook {
  keeper: CertificateKeeper;
  webhook: Webhook;
}

interface WebhookParts {
  flags: ServeFlags;
  kube: Kube;
  reporter: Reporter;
  log: Logger;
  metrics: Metrics;
}

/** Waits for the first certificate, then listens. Renewed certificates are loaded without closing connections. */
async function serveWebhook({ flags, kube, reporter, log, metrics }: WebhookParts): Promise<RunningWebhook> {
  let webhook: Webhook | undefined;
  let latest: ServingPair | undefined;
  const onPair = (pair: ServingPair): void => {
    webhook?.reloadCertificates(pair);
    latest = pair;
  };
  const { certsDir, namespace, configurationName, publishCa: publish, caLifeMs, leafLifeMs, propagationMs } = flags;
  const config = { caLifeMs, leafLifeMs, propagationMs };
  const keeper =
    certsDir === undefined
      ? keepCertificates({ kube, namespace, configurationName, publish, config, onPair, reporter, metrics, log })
      : watchCertificates({ directory: certsDir, onPair, metrics, log });
  const clientCa = flags.clientCa === undefined ? {} : { clientCa: clientCaOf(await readFile(flags.clientCa, "utf8")) };
  const first = await keeper.firstPair;
  const created = createWebhook({
    tls: () => latest ?? first,
    ...clientCa,
    ...(flags.clientNames === undefined ? {} : { clientNames: flags.clientNames }),
    config: injectConfig(VERSION, flags),
    readWorkload: (resource, inNamespace, name) =>
      kube.get(resource === "deployments" ? PATH.deployments(inNamespace, name) : PATH.statefulSets(inNamespace, name), {
        timeoutMs: READ_WORKLOAD_MS,
      }),
    readService: (inNamespace, name) => kube.get(PATH.services(inNamespace, name), { timeoutMs: READ_WORKLOAD_MS }),
    readJobs: (inNamespace) => readJobs(kube, inNamespace, mountsClaim, { timeoutMs: READ_WORKLOAD_MS }),
    readPools: (inNamespace) => readPools(kube, inNamespace, { timeoutMs: READ_WORKLOAD_MS }),
    readPool: (inNamespace, original) =>
      readPool(kube, inNamespace, original, { timeoutMs: READ_WORKLOAD_MS })
        .then((pool) => withClasses(kube, pool, { timeoutMs: READ_WORKLOAD_MS }))
        .catch((error: unknown) => {
          if (lacksRight(error)) return undefined;
          throw error;
        }),
    logger: log,
    metrics: registerWebhookMetrics(metrics.registry),
  });
  webhook = created;
  await listen(created.app, flags.webhookPort);
  return { keeper, webhook: created };
}

function connect(flags: ServeFlags, metrics: Metrics): Kube {
  return connectKube({
    limitValues: true,
    ...(flags.kubeconfig === undefined ? {} : { kubeconfig: flags.kubeconfig }),
    ...(flags.context === undefined ? {} : { context: flags.context }),
    userAgent: `redis-ha/${VERSION}`,
    onRequest: (method, status, seconds) => metrics.kubeRequests.observe({ method, code: String(status) }, seconds),
  });
}
