/** Sends a GET to a port on a pod's loopback address, as a client of `kubectl port-forward` would. */
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { WebSocket } from "ws";
import { errorFromAnswer, KubeError } from "./error.ts";
import { PATH } from "./paths.ts";
import type { Endpoint } from "./transport.ts";

export interface Forward {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
  /** with its query */
  readonly path: string;
  /** also ends the answer */
  readonly signal?: AbortSignal | undefined;
}

/** The first byte of each message. */
const CHANNEL = { data: 0, error: 1 } as const;

/**
 * Resolves when the headers of the answer have arrived, whatever the status. The caller must read or destroy the answer.
 * @throws KubeError if the API server refuses, or the pod gives no answer within `timeoutMs`
 */
export async function forward(endpoint: Endpoint, wanted: Forward, timeoutMs: number): Promise<IncomingMessage> {
  const { namespace, pod, port, path, signal } = wanted;
  const { tls, headers, proxy: agent, server } = endpoint;
  const what = `port-forward to pod ${pod}`;
  const url = new URL(server);
  url.pathname = url.pathname.replace(/\/$/, "") + PATH.pods(namespace, pod, "portforward");
  url.search = `ports=${port}`;
  const socket = new WebSocket(url, ["v4.channel.k8s.io"], { ...tls, headers, agent, perMessageDeflate: false });
  const breakOff = (why: string): Duplex =>
    connection.destroy(new KubeError({ status: 0, reason: "ConnectionFailed", message: `${what}: ${why}` }));
  const connection = asStream(socket, breakOff);
  socket.on("unexpected-response", (_: unknown, answer: IncomingMessage) => {
    text(answer).then((body) => connection.destroy(errorFromAnswer(what, answer.statusCode ?? 0, body, undefined)), breakOff);
  });
  const timer = setTimeout(() => breakOff(`no answer in ${timeoutMs} ms`), timeoutMs);
  const request = get({ path, signal, headers: { host: "localhost" }, createConnection: () => connection });
  // After the headers, the answer reports each error.
  request.on("error", () => undefined);
  const [answer] = await once(request, "response").finally(() => clearTimeout(timer));
  return answer;
}

function asStream(socket: WebSocket, breakOff: (why: string) => void): Duplex {
  const opened = new Promise((resolve) => socket.once("open", resolve));
  const connection = new Duplex({
    read: () => socket.resume(),
    write: (piece: Buffer, _, done) => opened.then(() => socket.send(Buffer.concat([Buffer.of(CHANNEL.data), piece]), done)),
  });
  connection.on("close", () => socket.terminate());
  socket.on("close", () => connection.push(null));
  socket.on("error", (error: Error) => breakOff(error.message));
  const begun = new Set<number | undefined>();
  socket.on("message", (message: Buffer) => {
    const [channel, piece] = [message[0], message.subarray(1)];
    // The first message of each channel is the number of the port.
    if (!begun.has(channel)) begun.add(channel);
    else if (channel === CHANNEL.error) breakOff(piece.toString());
    else if (!connection.push(piece)) socket.pause();
  });
  return connection;
}
