/**
 * Plans the next step for the webhook's certificates. A CA is rotated in steps, so that the API server always trusts
 * the certificate of every webhook pod. Pure.
 */

import { REASON, type Reason } from "../model/reasons.ts";
import type { Authority, Inspection, Leaf, Life } from "./inspect.ts";

export interface CertConfig {
  caLifeMs: number;
  leafLifeMs: number;
  /** How long it can take until all API servers trust a new CA. */
  propagationMs: number;
  /** Whether to renew the CA before it expires. False if a user maintains the caBundle by hand (docs/design/kubernetes.md). */
  renewsCa: boolean;
}

/** By default a CA is valid for one year, and a serving certificate for 90 days. */
export const DEFAULT_CERT_CONFIG: CertConfig = {
  caLifeMs: 365 * 86_400_000,
  leafLifeMs: 90 * 86_400_000,
  propagationMs: 5000,
  renewsCa: true,
};

/** The CAs in the API server's caBundle. Empty if there is no webhook configuration. */
export interface Published {
  authorities: Authority[];
  /**
   * Returns how long this pod has seen the CA in the caBundle, in ms. 0 means that the CA is not published.
   * Infinity means that there is no need to wait for the API servers. This applies if the CA was there at the first
   * read, if there is no webhook configuration, or if a user maintains the caBundle.
   */
  ageMs: (authority: Authority) => number;
}

export type SecretPlan =
  /** Write nothing before `atMs` (wall clock). */
  | { kind: "keep"; atMs: number }
  /**
   * Write the Secret. `authority` and `leaf` say whether to replace the CA and the serving certificate. `trusted` lists
   * the CAs that stay trusted.
   */
  | { kind: "write"; authority: "new" | "keep"; leaf: "new" | "keep"; trusted: Authority[]; reason: Reason; why: string };

/**
 * A long-lived former CA, such as cert-manager's, is removed this many ms after the serving certificate's `notBefore`.
 * `notBefore` is backdated by up to 5 minutes (authority.ts). So a rollout has at least 10 minutes to replace the
 * webhook pods that still use the former CA.
 */
const SWITCH_MS = 15 * 60_000;

/** Returns the time at which a certificate is due for renewal: after two thirds of its validity period. */
export const dueAt = ({ from, to }: Life): number => from + ((to - from) * 2) / 3;

/**
 * Decides what to do with the Secret. A CA is rotated in three steps. First, the new CA is published beside the old CA.
 * Second, when all API servers trust the new CA, it issues a serving certificate. Third, the old CA is removed when it
 * expires. A long-lived old CA is removed earlier (SWITCH_MS).
 * @param secret undefined if the Secret does not exist
 */
export function planSecret(secret: Inspection | undefined, published: Published, config: CertConfig, nowMs: number): SecretPlan {
  // The first start: no API server trusts a CA of redis-ha yet.
  if (!secret && published.authorities.length === 0) {
    return {
      kind: "write",
      authority: "new",
      leaf: "new",
      trusted: [],
      reason: REASON.CertificateCreated,
      why: "the Secret did not exist",
    };
  }
  // The Secret was deleted or damaged, or its CA has expired. The published CAs stay trusted, because the webhook pods
  // keep serving their old certificates until the new CA is published.
  if (!secret?.signer.ok) {
    const why = secret && !secret.signer.ok ? secret.signer.why : "the Secret was deleted";
    return {
      kind: "write",
      authority: "new",
      leaf: "new",
      trusted: published.authorities,
      reason: REASON.CertificateRepaired,
      why,
    };
  }
  const { signer, leaf, authorities } = secret;
  const write = { kind: "write", trusted: authorities } as const;
  if (!leaf.ok) return { ...write, authority: "keep", leaf: "new", reason: REASON.CertificateRepaired, why: leaf.why };
  if (leaf.value.issuer.pem !== signer.value.pem) {
    const leftMs = config.propagationMs - published.ageMs(signer.value);
    if (leftMs > 0) return { kind: "keep", atMs: nowMs + leftMs };
    return { ...write, authority: "keep", leaf: "new", reason: REASON.CertificateRenewed, why: "the new CA is published" };
  }
  const caDueAt = config.renewsCa ? dueAt(signer.value) : signer.value.to;
  if (caDueAt <= nowMs) {
    const why = "the CA is past two thirds of its life";
    return { ...write, authority: "new", leaf: "keep", reason: REASON.CertificateRenewed, why };
  }
  if (dueAt(leaf.value) <= nowMs) {
    const why = "the serving certificate is past two thirds of its life";
    return { ...write, authority: "keep", leaf: "new", reason: REASON.CertificateRenewed, why };
  }
  const atMs = Math.min(caDueAt, dueAt(leaf.value));
  // Stop trusting a former CA whose remaining lifetime exceeds `caLifeMs`. Otherwise a compromised webhook pod could
  // publish its own long-lived CA, and the API server would trust that CA for years.
  const trusted = authorities.filter(({ pem, to }) => pem === signer.value.pem || to <= nowMs + config.caLifeMs);
  if (trusted.length === authorities.length) return { kind: "keep", atMs };
  const removeAt = Math.max(leaf.value.from + SWITCH_MS, nowMs + config.propagationMs - published.ageMs(signer.value));
  if (nowMs < removeAt) return { kind: "keep", atMs: Math.min(atMs, removeAt) };
  const why = "a former CA was removed, because it would outlast a new CA";
  return { kind: "write", authority: "keep", leaf: "keep", trusted, reason: REASON.CertificateRepaired, why };
}

/** Returns the caBundle to publish: the Secret's CAs, in order. Returns undefined if the caBundle is up to date. */
export function planBundle(secret: Inspection, published: Published): string | undefined {
  const wanted = secret.authorities.map(({ pem }) => pem);
  const present = published.authorities.map(({ pem }) => pem);
  const equal = wanted.length === present.length && wanted.every((pem, index) => pem === present[index]);
  return equal ? undefined : wanted.join("");
}

/**
 * Returns the certificate to serve. Switches to the Secret's certificate (`found`) when all API servers trust its CA.
 * Switches at once if the current certificate (`serving`) is missing, expired or no longer trusted.
 */
export function planServing(
  found: Leaf | undefined,
  serving: Leaf | undefined,
  published: Published,
  config: CertConfig,
  nowMs: number,
): Leaf | undefined {
  if (!found) return serving;
  if (!serving || serving.to <= nowMs) return found;
  if (found.cert === serving.cert) return serving;
  const stillTrusted = published.ageMs(serving.issuer) > 0;
  return published.ageMs(found.issuer) >= config.propagationMs || !stillTrusted ? found : serving;
}
