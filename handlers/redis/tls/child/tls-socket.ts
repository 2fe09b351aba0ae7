/** Opens TLS connections to a tenant's servers. This code runs in the TLS process, a child process of the handlers. */
import { Duplex } from "node:stream";
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from "node:tls";
import { HandshakeCheck } from "../../../../certs/checks/handshake-check.ts";
import { messageOf } from "../../../../model/text/error.ts";
import { connectCharged, KEEP_ALIVE_MS, type Peer, type Receiver } from "../../charged-socket.ts";

/**
 * A TLS socket whose CPU time is charged to a namespace. Reading pauses when the `Receiver` callback returns Infinity,
 * and `readMore` resumes it. The `memory` event reports the estimated memory use of a handshake message, in bytes.
 */
export type ChargedTlsSocket = TLSSocket & { readonly readMore: () => void };

/**
 * Connects with TLS. The server's bytes reach OpenSSL through a stream, so that this process can measure OpenSSL's CPU
 * time and refuse costly certificates before OpenSSL reads them. A refusal fails the socket with ERR_TLS_CERT_REFUSED.
 */
export function connectChargedTls(peer: Peer, tls: ConnectionOptions, receive: Receiver): ChargedTlsSocket {
  let waitMs = 0;
  const check = new HandshakeCheck();
  const refuse = (why: string): void => {
    socket.destroy(Object.assign(new Error(`the TLS handshake is refused: ${why}`), { code: "ERR_TLS_CERT_REFUSED" }));
  };
  const toOpenSsl = (bytes: Buffer): void => {
    // Drop bytes that arrive after `socket.end()`. OpenSSL might write a response to them, which would fail an
    // assertion in Node (js_stream_socket.js) and end the process.
    if (socket.destroyed || socket.writableEnded) return;
    // `connectCharged` measures the CPU time of its callback, so OpenSSL must decrypt the bytes during that callback.
    // `encrypted.emit` delivers them at once, whereas `encrypted.push` could buffer them.
    encrypted.emit("data", bytes);
  };
  const tcp = connectCharged(peer, (bytes) => {
    waitMs = 0;
    try {
      check.receive(bytes, toOpenSsl);
    } catch (error) {
      refuse(messageOf(error));
    }
    return waitMs;
  });
  const encrypted = new Duplex({
    read: () => undefined,
    write: (bytes: Buffer, _, done) => tcp.write(bytes, () => done()),
    final: (done) => tcp.end(() => done()),
  });
  const socket: TLSSocket = connectTls({ ...tls, host: peer.host, socket: encrypted });
  check.onMemory = (bytes) => socket.emit("memory", bytes);
  socket.on("keylog", (line) => check.keys.readKeyLog(line));
  // Return only the server's own certificate. By default Node also follows the chain of issuers, and loops for ever if
  // two CAs have signed each other's certificates.
  const peerCertificate = socket.getPeerCertificate.bind(socket);
  Object.assign(socket, { getPeerCertificate: () => peerCertificate(false) });
  // Close the connection if the server requests a renegotiation (HelloRequest), which could waste much CPU time.
  // OpenSSL declines, but Node still rechecks the certificate for each request. One TLS record can hold 4,000 requests.
  socket.once("secure", () => socket.once("secure", () => refuse("the server has asked for another handshake")));
  // Node ignores `onread` for TLS over a stream, so intercept the decrypted bytes in `push`.
  const push = socket.push.bind(socket);
  socket.push = (bytes: Buffer | null) => {
    if (bytes === null) return push(null);
    waitMs = Math.max(waitMs, receive(bytes));
    return true;
  };
  // Node leaves the socket open after an error of TLS.
  socket.on("error", () => socket.destroy());
  tcp.setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS);
  tcp.once("end", () => encrypted.push(null));
  tcp.on("error", (error) => socket.destroy(error));
  tcp.once("close", () => socket.destroy());
  socket.once("close", () => tcp.destroy());
  return Object.assign(socket, { readMore: () => tcp.resume() });
}
