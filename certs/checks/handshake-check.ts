/**
 * Checks a server's TLS handshake, above all its certificates, before OpenSSL reads it (docs/design/security.md). OpenSSL cannot be
 * interrupted, and a hostile chain would block the process for minutes. Section numbers refer to RFC 8446.
 * The webhook checks the handshake of a client in the same way (docs/design/security.md).
 */
import type { X509Certificate } from "node:crypto";
import { isSignedBy, MAX_CERTIFICATES, parseCertificate } from "../inspect.ts";
import { memoryOf, whyCostly } from "./costs.ts";
import { collectParsed } from "./garbage.ts";
import { HandshakeKeys } from "./handshake-keys.ts";
import { ALLOWED_KEYS, isKeyRefused } from "./keys.ts";

const EMPTY = Buffer.alloc(0);

/** Collects bytes that arrive in pieces. The buffer doubles when it is full, so small pieces cause few copies. */
class ByteQueue {
  #buffer: Buffer = EMPTY;
  #length = 0;

  /** The bytes that were added and not taken yet. */
  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /** Appends a copy of these bytes. */
  add(more: Buffer): void {
    const needed = this.#length + more.length;
    if (needed > this.#buffer.length) this.#buffer = Buffer.concat([this.bytes], Math.max(needed, 2 * this.#length));
    this.#length += more.copy(this.#buffer, this.#length);
  }

  /** Removes and returns the first `count` bytes. An empty queue keeps no memory. */
  take(count: number): Buffer {
    const taken = this.bytes.subarray(0, count);
    this.#length -= taken.length;
    this.#buffer = this.#length === 0 ? EMPTY : this.#buffer.subarray(taken.length);
    return taken;
  }
}

const RECORD = { header: 5, changeCipherSpec: 20, handshake: 22, encrypted: 23 } as const;
const MESSAGE = {
  header: 4,
  clientHello: 1,
  serverHello: 2,
  certificate: 11,
  certificateRequest: 13,
  serverHelloDone: 14,
  finished: 20,
  compressed: 25,
} as const;
const MAX = {
  /**
   * The maximum size of a record, a ClientHello or a Certificate message. This is enough for every accepted certificate
   * chain, which has at most 24 KiB as DER (see MAX_KIB in costs.ts).
   */
  bytes: 32 * 1024,
  /** The maximum size of any other handshake message. */
  otherBytes: 4096,
  /** The maximum number of records in a handshake. A typical handshake has 5 to 7 records. */
  records: 128,
} as const;

/** OpenSSL needs at most this many bytes of memory for each byte of a CertificateRequest. */
const MEMORY_PER_REQUEST_BYTE = 50;

export class HandshakeCheck {
  readonly keys: HandshakeKeys;
  /** Reports the estimated memory, in bytes, that OpenSSL will keep for a message. Called before OpenSSL reads it. */
  onMemory: ((bytes: number) => void) | undefined;
  readonly #clientCas: readonly X509Certificate[] | undefined;
  readonly #peer: "SERVER" | "CLIENT";
  readonly #records = new ByteQueue();
  readonly #messages = new ByteQueue();
  #recordCount = 0;
  #state: "begun" | "certified" | "complete" = "begun";

  /** @param clientCas if set, the peer is a client with TLS 1.3, and its chain must lead to one of these CAs */
  constructor(clientCas?: readonly X509Certificate[]) {
    this.#clientCas = clientCas;
    this.#peer = clientCas === undefined ? "SERVER" : "CLIENT";
    this.keys = new HandshakeKeys(this.#peer);
  }

  /**
   * Checks the peer's bytes and passes them to OpenSSL, one handshake record at a time. OpenSSL must first read the
   * ServerHello and derive the keys. This class needs those keys to decrypt the following records.
   * @throws if the handshake is invalid, or would take long to check
   */
  receive(bytes: Buffer, toOpenSsl: (checked: Buffer) => void): void {
    if (this.#isComplete()) {
      toOpenSsl(bytes);
      return;
    }
    const queue = this.#records;
    queue.add(bytes);
    while (!this.#isComplete() && queue.bytes.length >= RECORD.header) {
      const [type, length] = [queue.bytes.readUInt8(0), RECORD.header + queue.bytes.readUInt16BE(3)];
      if (type < RECORD.changeCipherSpec || type > RECORD.encrypted || length > MAX.bytes) throw new Error("this is not TLS");
      if (queue.bytes.length < length) return;
      const record = queue.take(length);
      this.#readRecord(record.subarray(0, RECORD.header), record.subarray(RECORD.header));
      toOpenSsl(record);
    }
    if (this.#isComplete() && queue.bytes.length > 0) toOpenSsl(queue.take(queue.bytes.length));
  }

  /**
   * Whether the checks have ended. Later bytes need no check: OpenSSL refuses further certificates without parsing
   * them, and renegotiation is off (tls-options.ts).
   */
  #isComplete(): boolean {
    return this.#state === "complete";
  }

  /**
   * Reassembles handshake messages from TLS records. A message can span records, and a record can hold several messages
   * (RFC 8446, 5.1).
   */
  #readRecord(header: Buffer, body: Buffer): void {
    this.#recordCount += 1;
    if (this.#recordCount > MAX.records) throw new Error(`it has more than ${MAX.records} records`);
    const isEncrypted = header[0] === RECORD.encrypted;
    const { type, content } = isEncrypted ? this.keys.decrypt(header, body) : { type: header[0], content: body };
    if (type !== RECORD.handshake) return;
    const queue = this.#messages;
    queue.add(content);
    while (!this.#isComplete() && queue.bytes.length >= MESSAGE.header) {
      const [kind, length] = [queue.bytes.readUInt8(0), MESSAGE.header + queue.bytes.readUIntBE(1, 3)];
      // A ClientHello also gets the larger limit, because its session ticket can contain the client's certificate.
      const most = kind === MESSAGE.certificate || kind === MESSAGE.clientHello ? MAX.bytes : MAX.otherBytes;
      if (length > most) throw new Error(`a message has more than ${most} bytes`);
      if (queue.bytes.length < length) return;
      this.#readMessage(kind, queue.take(length).subarray(MESSAGE.header), isEncrypted);
    }
  }

  #readMessage(kind: number, body: Buffer, isTls13: boolean): void {
    const isLast = kind === (isTls13 ? MESSAGE.finished : MESSAGE.serverHelloDone);
    if (kind === MESSAGE.serverHello) this.keys.readServerHello(body);
    if (kind === MESSAGE.certificateRequest) this.onMemory?.(MEMORY_PER_REQUEST_BYTE * body.length);
    if (kind === MESSAGE.compressed) throw new Error("the certificates are compressed");
    // Stop checking after the peer's last handshake message. A server must also have sent its certificates.
    // This is not required of a client, because a client that resumes a session sends no certificates.
    if (isLast && (this.#peer === "CLIENT" ? isTls13 : this.#state === "certified")) this.#state = "complete";
    if (kind !== MESSAGE.certificate) return;
    if (this.#state === "certified") throw new Error("it has two chains");
    const memory = checkChain(certificatesOf(body, isTls13), this.#clientCas);
    this.onMemory?.(memory);
    this.#state = "certified";
  }
}

/**
 * Returns the DER of each certificate in a Certificate message (RFC 8446, 4.4.2). Skips the request context and the
 * extensions, which exist only in TLS 1.3.
 */
function certificatesOf(body: Buffer, isTls13: boolean): Buffer[] {
  const found: Buffer[] = [];
  for (let at = (isTls13 ? 1 + body.readUInt8(0) : 0) + 3; at < body.length; ) {
    const end = at + 3 + body.readUIntBE(at, 3);
    found.push(body.subarray(at + 3, end));
    at = isTls13 ? end + 2 + body.readUInt16BE(end) : end;
  }
  return found;
}

/** Throws if the chain is refused. Returns the memory that OpenSSL needs for the chain, in bytes. */
function checkChain(chain: readonly Buffer[], clientCas: readonly X509Certificate[] | undefined): number {
  const why = chain.length > MAX_CERTIFICATES ? `more than ${MAX_CERTIFICATES} certificates` : whyCostly(chain);
  if (why !== undefined) throw new Error(`the chain has ${why}`);
  const memory = memoryOf(chain);
  collectParsed(memory);
  let issuers = clientCas;
  // Begin at the CA's end of the chain. The check of a forged client chain then stops at the first untrusted
  // certificate, before the rest is parsed.
  for (const der of chain.toReversed()) {
    const certificate = parseCertificate(der);
    if (certificate === undefined) throw new Error("the chain has a damaged certificate");
    if (isKeyRefused(certificate)) throw new Error(`each certificate must have ${ALLOWED_KEYS}`);
    if (issuers === undefined) continue;
    if (!issuers.some((issuer) => certificate.checkIssued(issuer) && isSignedBy(certificate, issuer)))
      throw new Error("the chain does not lead to the client CA");
    if (certificate.ca) issuers = [certificate, ...issuers];
  }
  return memory;
}
