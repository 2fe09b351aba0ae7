/**
 * Checks the certificates of a server's TLS handshake before OpenSSL reads them (ADR 0101). OpenSSL cannot be
 * interrupted, and a hostile chain would block all groups for minutes. Section numbers refer to RFC 8446.
 */
import { whyCostly } from "../../certs/costs.ts";
import { MOST_CERTIFICATES, parseCertificate } from "../../certs/inspect.ts";
import { ALLOWED_KEYS, isCostly } from "../../certs/keys.ts";
import { HandshakeKeys } from "./handshake-keys.ts";

const RECORD = { header: 5, changeCipherSpec: 20, handshake: 22, encrypted: 23 } as const;
const MESSAGE = { header: 4, serverHello: 2, certificate: 11, compressedCertificate: 25 } as const;
/** The longest record or handshake message. The largest TLS Secret of a group gives a chain of 24 KiB. */
const MOST_BYTES = 32 * 1024;

export class HandshakeCheck {
  readonly keys = new HandshakeKeys();
  /** the beginning of an incomplete record, and of an incomplete handshake message */
  #record: Buffer = Buffer.alloc(0);
  #message: Buffer = Buffer.alloc(0);
  #isChecked = false;

  /**
   * Passes the server's bytes on to OpenSSL. Up to the certificates it passes on one record at a time, because OpenSSL
   * derives the keys of the next record from the ServerHello.
   * @throws if the handshake is invalid, or its certificates would take long to check
   */
  receive(bytes: Buffer, toOpenSsl: (checked: Buffer) => void): void {
    let rest = this.#isChecked ? bytes : Buffer.concat([this.#record, bytes]);
    while (!this.#isChecked && rest.length >= RECORD.header) {
      const [type, end] = [rest.readUInt8(0), RECORD.header + rest.readUInt16BE(3)];
      if (type < RECORD.changeCipherSpec || type > RECORD.encrypted || end > MOST_BYTES) throw new Error("this is not TLS");
      if (rest.length < end) break;
      this.#readRecord(rest.subarray(0, RECORD.header), rest.subarray(RECORD.header, end));
      toOpenSsl(rest.subarray(0, end));
      rest = rest.subarray(end);
    }
    this.#record = Buffer.from(this.#isChecked ? [] : rest);
    if (this.#isChecked && rest.length > 0) toOpenSsl(rest);
  }

  /** A message can span records, and a record can hold several messages (5.1). */
  #readRecord(header: Buffer, body: Buffer): void {
    const isEncrypted = header[0] === RECORD.encrypted;
    const { type, content } = isEncrypted ? this.keys.decrypt(header, body) : { type: header[0], content: body };
    if (type !== RECORD.handshake) return;
    let rest = Buffer.concat([this.#message, content]);
    while (!this.#isChecked && rest.length >= MESSAGE.header) {
      const end = MESSAGE.header + rest.readUIntBE(1, 3);
      if (end > MOST_BYTES) throw new Error(`a message has more than ${MOST_BYTES} bytes`);
      if (rest.length < end) break;
      this.#readMessage(rest.readUInt8(0), rest.subarray(MESSAGE.header, end), isEncrypted);
      rest = rest.subarray(end);
    }
    this.#message = Buffer.from(this.#isChecked ? [] : rest);
  }

  #readMessage(type: number, body: Buffer, isTls13: boolean): void {
    if (type === MESSAGE.serverHello) this.keys.readServerHello(body);
    if (type === MESSAGE.compressedCertificate) throw new Error("the certificates are compressed");
    if (type !== MESSAGE.certificate) return;
    checkChain(certificatesOf(body, isTls13));
    // OpenSSL refuses a second Certificate message without parsing it, and renegotiation is off (tls-options.ts).
    this.#isChecked = true;
  }
}

/** The DER of each certificate in a Certificate message (4.4.2). TLS 1.2 has neither a context nor extensions. */
function certificatesOf(body: Buffer, isTls13: boolean): Buffer[] {
  const found: Buffer[] = [];
  for (let at = (isTls13 ? 1 + body.readUInt8(0) : 0) + 3; at < body.length; ) {
    const end = at + 3 + body.readUIntBE(at, 3);
    found.push(body.subarray(at + 3, end));
    at = isTls13 ? end + 2 + body.readUInt16BE(end) : end;
  }
  return found;
}

function checkChain(chain: readonly Buffer[]): void {
  const why = chain.length > MOST_CERTIFICATES ? `more than ${MOST_CERTIFICATES} certificates` : whyCostly(chain);
  if (why !== undefined) throw new Error(`the chain has ${why}`);
  for (const certificate of chain.map(parseCertificate)) {
    if (certificate === undefined) throw new Error("the chain has a damaged certificate");
    if (isCostly(certificate)) throw new Error(`each certificate must have ${ALLOWED_KEYS}`);
  }
}
