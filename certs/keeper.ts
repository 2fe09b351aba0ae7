/**
 * Maintains the webhook's certificates: the Secret, the caBundle, and the certificate that this process serves. Several
 * webhook processes do this at the same time, so every write is conditional. A watch event only starts a round. Each
 * round reads the Secret and the webhook configuration again, and takes the next step (certificate-plan.ts).
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Kube } from "../kube/client.ts";
import { isConflict, undefinedIfNotFound } from "../kube/error.ts";
import { refOf } from "../kube/objects.ts";
import { PATH } from "../kube/paths.ts";
import type { MutatingWebhookConfiguration, Secret } from "../kube/types.ts";
import { watchObjects } from "../kube/watch.ts";
import { REASON } from "../model/reasons.ts";
import type { Logger } from "../report/log.ts";
import type { Metrics } from "../report/metrics.ts";
import type { Reporter } from "../report/report.ts";
import { type CertConfig, DEFAULT_CERT_CONFIG, type Published, planBundle, planSecret, planServing } from "./certificate-plan.ts";
import { makeMaterial, materialOf, writeSecret } from "./certificate-secret.ts";
import { type Inspection, inspect, type Leaf, type Material } from "./inspect.ts";
import { createPublication, publish } from "./publication.ts";

export interface ServingPair {
  cert: string;
  key: string;
  /** The CA that signed the certificate; "" if the pair comes from `--certs-dir`, and `ca.crt` is missing there. */
  ca: string;
}

export interface KeeperOptions {
  kube: Kube;
  namespace: string;
  /** Default redis-ha-webhook-tls. */
  secretName?: string;
  /** Default redis-ha-webhook. */
  serviceName?: string;
  /** The MutatingWebhookConfiguration. Default redis-ha. */
  configurationName?: string;
  config?: Partial<CertConfig>;
  /**
   * Whether redis-ha writes the caBundle. Default true. In a namespaced installation, an administrator writes it.
   * If false, redis-ha avoids replacing the CA, because the API server would not trust a new CA. The CA gets ten times
   * the usual lifetime, and a deleted or damaged Secret is restored from memory.
   */
  publish?: boolean;
  /**
   * Receives each new certificate and key. If the callback throws, the old pair stays in use until a retry succeeds.
   */
  onPair: (pair: ServingPair) => void;
  reporter: Reporter;
  metrics: Metrics;
  log: Logger;
  /** The maximum time between two checks of the certificates, if no watch event arrives. Default 60 s. */
  pollMs?: number;
}

export interface CertificateKeeper {
  /** Resolves when there is a certificate to serve. */
  readonly firstPair: Promise<ServingPair>;
  /** Whether a valid certificate is served. If redis-ha writes the caBundle, the CA must also be published there. */
  ready(): boolean;
  stop(): Promise<void>;
}

/** The names by which the API server, or a client in the cluster, may call the webhook. */
export const dnsNames = (service: string, namespace: string): string[] => [
  `${service}.${namespace}.svc`,
  service,
  `${service}.${namespace}`,
  `${service}.${namespace}.svc.cluster.local`,
];

const RETRY_MS = { first: 100, most: 5000 } as const;
/**
 * The keeper backs off after this many writes in a row. A normal renewal needs fewer writes. The limit is reached if
 * another program keeps changing the objects, or if a clock is wrong.
 */
const MANY_WRITES = 4;
const MANY_CONFLICTS = 10;
/** Multiplies the CA's lifetime if an administrator writes the caBundle by hand (`publish: false`). */
const LONG_CA_LIFE = 10;

export function keepCertificates(options: KeeperOptions): CertificateKeeper {
  const { kube, namespace, log } = options;
  const secretName = options.secretName ?? "redis-ha-webhook-tls";
  const configurationName = options.configurationName ?? "redis-ha";
  const names = dnsNames(options.serviceName ?? "redis-ha-webhook", namespace);
  const publishes = options.publish ?? true;
  const given: CertConfig = { ...DEFAULT_CERT_CONFIG, ...options.config };
  const config = publishes ? given : { ...given, caLifeMs: given.caLifeMs * LONG_CA_LIFE, renewsCa: false };
  const pollMs = options.pollMs ?? 60_000;
  const stopping = new AbortController();
  const first = Promise.withResolvers<ServingPair>();
  const publication = createPublication();
  let serving: Leaf | undefined;
  let published: Published | undefined;
  let woken = false;
  let wake = Promise.withResolvers<void>();
  let writes = 0;
  /** A backup from which a deleted or damaged Secret is restored. Set only with `publish: false`. */
  let lastUsable: Material | undefined;

  const onEvent = (): void => {
    woken = true;
    wake.resolve();
  };

  /** Takes one step. Returns how long to wait if no event comes, in ms. */
  async function round(): Promise<number> {
    const [secret, configuration] = await Promise.all([
      kube.get<Secret>(PATH.secrets(namespace, secretName)).catch(undefinedIfNotFound),
      publishes
        ? kube.get<MutatingWebhookConfiguration>(PATH.webhookConfigurations(configurationName)).catch(undefinedIfNotFound)
        : undefined,
    ]);
    const nowMs = Date.now();
    published = publication.update(configuration, nowMs);
    const inspection = secret && inspect(materialOf(secret), names, nowMs);
    if (!publishes && secret && inspection?.signer.ok && inspection.leaf.ok) lastUsable = materialOf(secret);
    if (lastUsable && !inspection?.signer.ok && inspect(lastUsable, names, nowMs).signer.ok) return restore(lastUsable, secret);
    // Switch to a renewed certificate now, so that a slow API write below cannot delay the switch.
    // At startup, `serving` is unset: the first certificate waits until its CA is in the caBundle.
    if (serving) serveBest(inspection, published, nowMs);
    const plan = planSecret(inspection, published, config, nowMs);
    if (plan.kind === "write") {
      const material = await makeMaterial(plan, secret ? materialOf(secret) : {}, names, config, nowMs);
      const written = await writeSecret(kube, namespace, secretName, secret, material);
      const parts = [plan.authority === "new" ? "CA" : "", plan.leaf === "new" ? "serving certificate" : ""].filter(Boolean);
      options.reporter.report({
        reason: plan.reason,
        message: `New ${parts.join(" and ") || "caBundle"}: ${plan.why}`,
        involved: [refOf("v1", "Secret", written.metadata)],
      });
      return pauseAfterWrite();
    }
    if (!inspection?.leaf.ok) return RETRY_MS.most;
    const bundle = planBundle(inspection, published);
    if (configuration?.webhooks?.length && bundle !== undefined) {
      await publish(kube, configuration, bundle);
      log.info({ authorities: inspection.authorities.length }, "published the CA to the API server");
      return pauseAfterWrite();
    }
    writes = 0;
    const newest = inspection.leaf.value;
    serveBest(inspection, published, nowMs);
    // A new certificate must wait until its CA has been in the caBundle for `propagationMs`, so that every API server
    // trusts the CA. Schedule the next round for the end of this wait.
    const heldBackMs = serving?.cert === newest.cert ? pollMs : config.propagationMs - published.ageMs(newest.issuer);
    return Math.min(Math.max(Math.min(plan.atMs - nowMs, heldBackMs), 20), pollMs);
  }

  async function restore(material: Material, present: Secret | undefined): Promise<number> {
    const written = await writeSecret(kube, namespace, secretName, present, material);
    const message = `The Secret was ${present ? "damaged" : "deleted"}. redis-ha restored it`;
    options.reporter.report({ reason: REASON.CertificateRepaired, message, involved: [refOf("v1", "Secret", written.metadata)] });
    return pauseAfterWrite();
  }

  function pauseAfterWrite(): number {
    writes += 1;
    return writes < MANY_WRITES ? 0 : RETRY_MS.most;
  }

  function serveBest(inspection: Inspection | undefined, published: Published, nowMs: number): void {
    const leaf = planServing(inspection?.leaf.ok ? inspection.leaf.value : undefined, serving, published, config, nowMs);
    if (!leaf || leaf === serving) return;
    const pair: ServingPair = { cert: leaf.cert, key: leaf.key, ca: leaf.issuer.pem };
    options.onPair(pair);
    serving = leaf;
    first.resolve(pair);
    options.metrics.certificateExpiry.set({ certificate: "leaf" }, leaf.to / 1000);
    options.metrics.certificateExpiry.set({ certificate: "ca" }, leaf.issuer.to / 1000);
    log.info({ until: new Date(leaf.to).toISOString() }, "serving a new certificate");
  }

  async function run(): Promise<void> {
    let retryMs: number = RETRY_MS.first;
    let conflicts = 0;
    while (!stopping.signal.aborted) {
      woken = false;
      wake = Promise.withResolvers();
      let pauseMs: number;
      try {
        pauseMs = await round();
        retryMs = RETRY_MS.first;
        conflicts = 0;
      } catch (error) {
        // After a conflict, read again at once: another process has written first. After other errors or many
        // conflicts, back off. The present certificate stays in use.
        if (isConflict(error) && conflicts < MANY_CONFLICTS) {
          conflicts += 1;
          pauseMs = Math.random() * 50;
        } else {
          log.warn({ err: error }, "could not check the certificates");
          pauseMs = retryMs;
          retryMs = Math.min(retryMs * 2, RETRY_MS.most);
        }
      }
      if (pauseMs <= 0 || woken) continue;
      await Promise.race([sleep(pauseMs, undefined, { signal: stopping.signal }).catch(() => undefined), wake.promise]);
    }
  }

  const watchOne = (path: string, name: string) =>
    watchObjects({ kube, path, fieldSelector: `metadata.name=${name}`, onEvent, log });
  const watches = [
    watchOne(PATH.secrets(namespace), secretName),
    ...(publishes ? [watchOne(PATH.webhookConfigurations(), configurationName)] : []),
  ];
  const running = run();

  return {
    firstPair: first.promise,
    ready: () => {
      if (!serving || !published || serving.to <= Date.now()) return false;
      return published.ageMs(serving.issuer) > 0;
    },
    stop: async () => {
      stopping.abort();
      for (const watch of watches) watch.stop();
      await running;
    },
  };
}
