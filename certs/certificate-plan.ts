/**
 * Plans the next step for the certificates. A CA is replaced in steps, so that the API server always trusts the
 * certificate of every process. Pure.
 */

import { REASON, type Reason } from "../model/reasons.ts";
import type { Authority, Inspection, Leaf, Life } from "./inspect.ts";

export interface CertConfig {
  caLifeMs: number;
  leafLifeMs: number;
  /** How long it can take until all API servers trust a new CA. */
  propagationMs: number;
  /** false: a user publishes the CA, so redis-ha keeps it until it expires (ADR 0012). */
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
   * For how many ms this process has seen the CA in the caBundle. 0: the CA is not published. Infinity: the CA was
   * already there at the first read, there is no webhook configuration, or a person writes the caBundle.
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
 * How long a former CA with a long lifetime, such as cert-manager's, stays trusted, in ms. The time counts from the
 * serving certificate's `notBefore`, which is 5 minutes before its creation (authority.ts). That leaves 10 minutes for
 * a roll-out to replace the webhook pods that still serve a former certificate.
 */
const SWITCH_MS = 15 * 60_000;

/** When to renew a certificate: after two thirds of its validity. */
export const dueAt = ({ from, to }: Life): number => from + ((to - from) * 2) / 3;

/**
 * What to do with the Secret (undefined: it does not exist). A new CA is first added to the Secret and published beside
 * the old CA. It issues a serving certificate once all API servers know it. The old CA is removed when it expires, or
 * after SWITCH_MS if it would outlive a new CA.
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
  // Stop trusting a former CA that would expire later than a CA created now. A compromised webhook pod could have
  // published such a CA, and the API server would trust it for years.
  const trusted = authorities.filter(({ pem, to }) => pem === signer.value.pem || to <= nowMs + config.caLifeMs);
  if (trusted.length === authorities.length) return { kind: "keep", atMs };
  const removeAt = Math.max(leaf.value.from + SWITCH_MS, nowMs + config.propagationMs - published.ageMs(signer.value));
  if (nowMs < removeAt) return { kind: "keep", atMs: Math.min(atMs, removeAt) };
  const why = "a former CA was removed, because it would outlast a new CA";
  return { kind: "write", authority: "keep", leaf: "keep", trusted, reason: REASON.CertificateRepaired, why };
}

/** The caBundle that should be published: the CAs of the Secret, in its order. undefined: it is published already. */
export function planBundle(secret: Inspection, published: Published): string | undefined {
  const wanted = secret.authorities.map(({ pem }) => pem);
  const present = published.authorities.map(({ pem }) => pem);
  const equal = wanted.length === present.length && wanted.every((pem, index) => pem === present[index]);
  return equal ? undefined : wanted.join("");
}

/**
 * Returns the certificate to serve. The certificate in the Secret replaces the current one when all API servers trust
 * its CA, or at once if the current certificate is missing, expired or no longer trusted.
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
