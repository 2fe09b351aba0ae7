/**
 * Passes the bytes of each client through a check before OpenSSL reads them (docs/design/security.md). OpenSSL parses all certificates
 * of a client before it verifies them, and hostile certificates would block the webhook for seconds.
 */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import type { Server, TLSSocket } from "node:tls";
import type { pino } from "pino";

export interface ClientCa {
  readonly pem: string;
  /** creates the check for one connection (certs/checks/handshake-check.ts) */
  readonly newCheck: () => {
    readonly keys: { readServerHello(body: Buffer): void; readKeyLog(line: Buffer): void };
    receive(bytes: Buffer, toOpenSsl: (checked: Buffer) => void): void;
  };
}

/**
 * The server's first TLS record is an alert or a handshake record (type 22). In a handshake record, the body of the
 * ServerHello starts at byte 9: after the record header (5 bytes) and the handshake header (4 bytes). RFC 8446, 5.1.
 */
const HELLO = { recordType: 22, bodyAt: 9 } as const;

/** Makes the server run TLS over checked streams. Call this function before adding listeners for `connection`. */
export function checkClients(server: Server, { newCheck }: ClientCa, logger: pino.Logger): void {
  const [startTls] = server.listeners("connection");
  // Routes each `keylog` event to the check of its connection. Node does not say which stream caused the event, but
  // emits it synchronously. So each connection sets `onKeyLog` only while it passes its own bytes to OpenSSL.
  let onKeyLog: ((line: Buffer, socket: TLSSocket) => void) | undefined;
  server.on("keylog", (line, socket) => onKeyLog?.(line, socket));

  server.removeAllListeners("connection").on("connection", (tcp: Socket) => {
    const check = newCheck();
    const { remoteAddress } = tcp;
    let secure: TLSSocket | undefined;
    let hasAnswered = false;
    const encrypted = new Duplex({
      allowHalfOpen: tcp.allowHalfOpen,
      read: () => undefined,
      write: (bytes: Buffer, _, done) => {
        if (!hasAnswered && bytes[0] === HELLO.recordType) check.keys.readServerHello(bytes.subarray(HELLO.bodyAt));
        hasAnswered = true;
        tcp.write(bytes, () => done());
      },
      final: (done) => tcp.end(() => done()),
    });
    const readKeyLog = (line: Buffer, socket: TLSSocket): void => {
      check.keys.readKeyLog(line);
      // A TLS socket on top of a Duplex stream has no `remoteAddress`. Copy the address from the TCP socket, because
      // the webhook applies its limits per client address.
      secure ??= Object.defineProperty(socket, "remoteAddress", { value: remoteAddress });
    };
    const toOpenSsl = (bytes: Buffer): void => {
      // Drop input once the stream or the TLS socket has ended. OpenSSL could reply to it, and that write would fail an
      // assertion in Node (js_stream_socket.js) and crash the process.
      if (encrypted.writable && secure?.writableEnded !== true) encrypted.emit("data", bytes);
    };
    tcp.on("data", (bytes: Buffer) => {
      onKeyLog = readKeyLog;
      try {
        check.receive(bytes, toOpenSsl);
      } catch (error) {
        logger.debug({ remoteAddress, error: String(error) }, "TLS handshake refused");
        tcp.destroy();
      }
      onKeyLog = undefined;
    });
    for (const event of ["pause", "resume"]) encrypted.on(event, () => (encrypted.isPaused() ? tcp.pause() : tcp.resume()));
    tcp.once("end", () => encrypted.push(null)).once("close", () => encrypted.destroy());
    encrypted.once("close", () => tcp.destroy());
    startTls?.call(server, encrypted);
  });
}
