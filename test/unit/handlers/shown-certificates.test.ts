/** Tests with real TLS that the handlers report a renewed certificate only after all servers of a group present it. */
import type { AddressInfo } from "node:net";
import { createServer, type Server } from "node:tls";
import { afterEach, expect, test } from "vitest";
import { issueLeaf, makeAuthority, type PemPair } from "../../../certs/authority.ts";
import { type GroupCertificate, inspectGroupCertificate } from "../../../certs/group-certificate.ts";
import type { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { ShownCertificates } from "../../../handlers/secrets/shown-certificates.ts";
import type { PodFact } from "../../../model/facts.ts";
import { tlsHostNames } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { silentLog } from "../../../report/log.ts";
import { namespaceTls } from "./tls-process.ts";

const HOUR_MS = 3_600_000;
const NAMES = tlsHostNames("shop", "cache-master");

const shop = await namespaceTls();
const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

async function newCertificate(): Promise<{ pair: PemPair; certificate: GroupCertificate }> {
  const authority = await makeAuthority(HOUR_MS, Date.now());
  const pair = await issueLeaf(authority, [NAMES[0]], HOUR_MS, Date.now());
  const files = { "tls.crt": pair.cert, "tls.key": pair.key, "ca.crt": authority.cert };
  const data = Object.fromEntries(Object.entries(files).map(([name, text]) => [name, Buffer.from(text).toString("base64")]));
  const { usable } = inspectGroupCertificate(data, NAMES, Date.now());
  if (usable === undefined) throw new Error("the certificate is not usable");
  return { pair, certificate: usable };
}

async function serve(pair: PemPair): Promise<{ server: Server; pod: PodFact }> {
  const server = createServer(pair);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const pod = {
    name: `cache-${port}`,
    ip: "127.0.0.1",
    port,
    hasRedis: true,
    hasSentinel: false,
    settings: { tlsSecret: "tls" },
  };
  return { server, pod: pod as PodFact };
}

function newCheck(pods: readonly PodFact[], certificate: GroupCertificate) {
  const reasons: string[] = [];
  const notifier = { report: (reason: string) => void reasons.push(reason) } as unknown as GroupNotifier;
  const check = new ShownCertificates(notifier, silentLog());
  const client = shop.client({ material: certificate, names: NAMES });
  return {
    reasons,
    /** Checks the servers' certificates. Simulates a change of the Secret first, so that the check runs at once. */
    look: () => {
      check.renewed();
      check.look(pods, () => ({ certificate, client }));
    },
  };
}

/** Calls `look` until `server` has had several connections, so that all earlier checks have ended. */
async function lookOften(look: () => void, server: Server): Promise<void> {
  let connections = 0;
  server.on("connection", () => {
    connections += 1;
  });
  const asked = (): number => {
    look();
    return connections;
  };
  await expect.poll(asked).toBeGreaterThan(2);
}

test("a certificate counts as renewed when all servers present it, also after a change of the CA", async () => {
  const [former, renewed] = [await newCertificate(), await newCertificate()];
  const [one, two] = [await serve(renewed.pair), await serve(former.pair)];
  const { reasons, look } = newCheck([one.pod, two.pod], renewed.certificate);
  await lookOften(look, two.server);
  expect(reasons).toEqual([]);
  two.server.setSecureContext(renewed.pair);
  await lookOften(look, two.server);
  expect(reasons).toContain(REASON.GroupCertificateRenewed);
});

test("a server that does not answer does not count as renewed", async () => {
  const renewed = await newCertificate();
  const [one, two] = [await serve(renewed.pair), await serve(renewed.pair)];
  await new Promise((resolve) => two.server.close(resolve));
  const { reasons, look } = newCheck([one.pod, two.pod], renewed.certificate);
  await lookOften(look, one.server);
  expect(reasons).toEqual([]);
});
