/**
 * A stand-in for the kubelets, which serves only port-forwards: the program reaches the handlers that way. It runs in the
 * control plane's network, where each pod's port is on the loopback address. Its argument is the path of a certificate and a
 * key, without their endings.
 */
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { connect } from "node:net";
import { type WebSocket, WebSocketServer } from "ws";

const KUBELET_PORT = 10_250;
const CHANNEL = { data: 0, error: 1 } as const;

function forward(socket: WebSocket, port: number): void {
  const send = (channel: number, piece: Uint8Array): void =>
    socket.send(Buffer.concat([Buffer.of(channel), piece]), () => undefined);
  for (const channel of Object.values(CHANNEL)) send(channel, Buffer.of(port & 255, port >> 8));
  const pod = connect(port, "127.0.0.1")
    .on("data", (piece: Buffer) => send(CHANNEL.data, piece))
    .on("error", ({ message }) => send(CHANNEL.error, Buffer.from(message)))
    .on("close", () => socket.close());
  socket.on("message", (message: Buffer) => pod.write(message.subarray(1))).on("close", () => pod.destroy());
}

const [cert, key] = ["crt", "key"].map((ending) => readFileSync(`${process.argv[2]}.${ending}`));
const server = createServer({ cert, key }).listen(KUBELET_PORT, "127.0.0.1");
new WebSocketServer({ server }).on("connection", (socket: WebSocket, { url }: { url: string }) =>
  forward(socket, Number(/port=(\d+)/.exec(url)?.[1])),
);
