/** Finds the TLS Secrets that the pods of groups refer to, and checks their certificates for `redis-ha doctor`. */
import { inspectGroupCertificate } from "../../certs/group-certificate.ts";
import { podFact } from "../../handlers/observe/watch/pod-fact.ts";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Pod, Secret } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { certificateNames, LABEL, masterServiceName } from "../../model/names.ts";
import type { Target } from "../target.ts";
import { duration } from "../terminal.ts";
import type { Check, Finding, TlsSecretSeen } from "./findings.ts";
import { finding } from "./findings.ts";
import { statusOf } from "./passing.ts";

/** Warn 3 days before a certificate expires, so that a warning on Friday evening can wait until Monday. */
const SOON_MS = 3 * 86_400_000;

type Wanted = Omit<TlsSecretSeen, "data">;

/**
 * Lists the TLS Secrets of each group, without duplicates. Skips pods that have ended or have invalid settings. Pure.
 */
export function tlsSecretsOf(pods: readonly Pod[]): Wanted[] {
  const found = new Map<string, Wanted>();
  for (const pod of pods) {
    const fact = podFact(pod);
    const [namespace, cluster] = [pod.metadata?.namespace, pod.metadata?.labels?.[LABEL.cluster]];
    const secret = fact?.settings.tlsSecret;
    if (fact === undefined || fact.ended || secret === undefined || namespace === undefined || cluster === undefined) continue;
    if (fact.settingsInvalid) continue;
    const service = fact.settings.masterService ?? masterServiceName(cluster);
    found.set(`${namespace}/${cluster}/${secret}`, { namespace, cluster, secret, service });
  }
  return [...found.values()];
}

/**
 * Reads the TLS Secrets that the pods refer to. Skips Secrets that cannot be read.
 * @param tried wraps each read; it records a failure for doctor's report, and returns undefined instead of throwing
 */
export async function readTlsSecrets(
  { kube }: Pick<Target, "kube">,
  pods: readonly Pod[],
  tried: <T>(what: string, work: Promise<T>) => Promise<T | undefined>,
): Promise<TlsSecretSeen[]> {
  const seen = await Promise.all(
    tlsSecretsOf(pods).map(async (wanted) => {
      const { namespace, secret } = wanted;
      const reading = kube.get<Secret>(PATH.secrets(namespace, secret)).catch((error: unknown) => {
        if (isNotFound(error)) return "none" as const;
        throw error;
      });
      const read = await tried(`Secret ${namespace}/${secret}`, reading);
      return read === undefined ? [] : [{ ...wanted, data: read === "none" ? undefined : (read.data ?? {}) }];
    }),
  );
  return seen.flat();
}

export const groupCertificates: Check = ({ tlsSecrets, groups, now }) =>
  tlsSecrets.flatMap(({ namespace, cluster, secret, service, data }): Finding[] => {
    const subject = `${namespace}/${cluster}: Secret ${secret}`;
    const mend = ADVICE.inspectCertificate(namespace);
    const about = (level: Finding["level"], message: string): Finding => finding(level, "tls", message, mend);
    if (data === undefined)
      return [about("broken", `${subject} does not exist. No pod can start, and redis-ha cannot connect to running pods`)];
    // No annotation names a Service that the group has taken over.
    const inUse = statusOf({ groups }, { namespace, cluster })?.service || service;
    const { usable, problems } = inspectGroupCertificate(data, certificateNames(namespace, cluster, inUse), now);
    if (problems.length > 0) return problems.map((problem) => about("broken", `${subject} ${problem}`));
    const leftMs = (usable?.until ?? 0) - now;
    return leftMs < SOON_MS ? [about("warning", `${subject} has a certificate that expires in ${duration(leftMs)}`)] : [];
  });
