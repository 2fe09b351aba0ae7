/** Doctor's checks of the certificates of groups with TLS. */
import { expect, test } from "vitest";
import { issueLeaf, makeAuthority } from "../../../certs/authority.ts";
import type { Facts, TlsSecretSeen } from "../../../cli/doctor/findings.ts";
import { groupCertificates, readTlsSecrets, tlsSecretsOf } from "../../../cli/doctor/tls-secrets.ts";
import type { Kube } from "../../../kube/client.ts";
import { KubeError } from "../../../kube/error.ts";
import type { Pod } from "../../../kube/types.ts";
import { ANNOTATION, ENV, INJECTED, LABEL, tlsHostNames } from "../../../model/names.ts";

const NOW = Date.parse("2026-11-22T12:00:00Z");
const DAY_MS = 86_400_000;

function pod(name: string, secret?: string, annotations: Readonly<Record<string, string>> = {}): Pod {
  const labels = { [LABEL.cluster]: "cache", [LABEL.instance]: name };
  const env = [{ name: ENV.cluster, value: "cache" }];
  const volumes = secret === undefined ? [] : [{ name: INJECTED.tlsVolume, secret: { secretName: secret } }];
  const metadata = { name, uid: name, namespace: "shop", labels, annotations: { [ANNOTATION.cluster]: "cache", ...annotations } };
  return { metadata, spec: { containers: [{ name: "redis", env }], volumes } } as unknown as Pod;
}

async function seen(lifeMs: number, name?: string): Promise<TlsSecretSeen> {
  const authority = await makeAuthority(100 * DAY_MS, NOW);
  const leaf = await issueLeaf(authority, [name ?? tlsHostNames("shop", "cache-master")[0]], lifeMs, NOW);
  const texts = { "tls.crt": leaf.cert, "tls.key": leaf.key, "ca.crt": authority.cert };
  const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]));
  return { namespace: "shop", cluster: "cache", secret: "cache-tls", service: "cache-master", data };
}

const found = (one: TlsSecretSeen, groups: readonly object[] = []): string[] =>
  groupCertificates({ tlsSecrets: [one], groups, now: NOW } as unknown as Facts).map(
    ({ level, message }) => `${level}: ${message}`,
  );

test("lists each Secret of the pods once, with the Service name that its certificate must contain", () => {
  const [secret, service] = ["cache-tls", { [ANNOTATION.masterService]: "redis" }];
  const pods = [pod("a", secret), pod("b", secret), pod("c", secret, service), pod("d")];
  expect(tlsSecretsOf(pods)).toEqual([{ namespace: "shop", cluster: "cache", secret: "cache-tls", service: "redis" }]);
  expect(tlsSecretsOf(pods.slice(0, 2))).toMatchObject([{ service: "cache-master" }]);
});

test("reports a certificate that is about to expire, missing or wrong", async () => {
  expect(found(await seen(90 * DAY_MS))).toEqual([]);
  expect(found(await seen(2 * DAY_MS))).toEqual([
    expect.stringMatching(/^warning: shop\/cache: Secret cache-tls has a certificate that expires in /),
  ]);
  const good = await seen(90 * DAY_MS);
  expect(found({ ...good, data: undefined })).toEqual([
    expect.stringContaining("broken: shop/cache: Secret cache-tls does not exist"),
  ]);
  expect(found({ ...good, data: {} })).toHaveLength(3);
  expect(found(await seen(90 * DAY_MS, "db.shop.svc"))).toEqual([
    "broken: shop/cache: Secret cache-tls has a certificate for DNS:db.shop.svc, but not for cache-master.shop.svc",
  ]);
});

test("the certificate of an adopted group may name the user's Service or the default one", async () => {
  const groups = [{ namespace: "shop", cluster: "cache", service: "orders" }];
  expect(found(await seen(90 * DAY_MS, "orders.shop.svc"), groups)).toEqual([]);
  expect(found(await seen(90 * DAY_MS), groups)).toEqual([]);
  expect(found(await seen(90 * DAY_MS, "db.shop.svc"), groups)).toEqual([expect.stringContaining("not for orders.shop.svc")]);
});

test("a Secret that may not be read is listed as unread; a missing one is a finding", async () => {
  const pods = [pod("a", "cache-tls")];
  const unread: string[] = [];
  const tried = async <T>(what: string, work: Promise<T>): Promise<T | undefined> =>
    await work.catch(() => {
      unread.push(what);
      return undefined;
    });
  const kube = (status: number): { kube: Kube } => ({
    kube: { get: () => Promise.reject(new KubeError({ status, reason: "", message: "no" })) } as unknown as Kube,
  });
  expect(await readTlsSecrets(kube(403), pods, tried)).toEqual([]);
  expect(unread).toEqual(["Secret shop/cache-tls"]);
  expect(await readTlsSecrets(kube(404), pods, tried)).toMatchObject([{ data: undefined }]);
});
