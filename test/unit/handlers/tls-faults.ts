/**
 * Simulates bugs of OpenSSL. Tests preload this file into the child process that handles TLS. To trigger a fault, a
 * test passes a key of `FAULTS`, such as "crash", as the expected DNS name of a certificate.
 */
import { X509Certificate } from "node:crypto";
import { TLSSocket } from "node:tls";

const MIB = 1024 * 1024;
const kept: Buffer[] = [];
const keep = (mib: number): void => void kept.push(Buffer.alloc(mib * MIB, 1));

function block(): never {
  for (;;);
}

const FAULTS: Readonly<Record<string, () => void>> = {
  block,
  "block-later": () => void setImmediate(block),
  crash: () => void process.kill(process.pid, "SIGSEGV"),
  "throw-later": () =>
    void setTimeout(() => {
      throw new Error("a failed assertion");
    }),
  grow: () => keep(40),
  "grow-and-block": () => {
    keep(40);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  },
  leak: () => keep(4),
};

const { checkHost } = X509Certificate.prototype;
X509Certificate.prototype.checkHost = function (name) {
  FAULTS[name]?.();
  return checkHost.call(this, name);
};

const { getPeerCertificate } = TLSSocket.prototype;
Object.assign(TLSSocket.prototype, {
  getPeerCertificate(this: TLSSocket) {
    FAULTS[String(this.servername)]?.();
    return getPeerCertificate.call(this, false);
  },
});
