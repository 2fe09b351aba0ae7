/** A stand-in for the API server's port-forward. The server gets each forwarded request at the path of its pod proxy. */
import type { Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { WebSocketServer } from "ws";

export function standInForPortForward(server: Server, isForbidden = () => false): void {
  const sockets = new WebSocketServer({ noServer: true });
  server.on("upgrade", (request, socket, head) => {
    if (isForbidden()) return void socket.end('HTTP/1.1 403 Forbidden\r\ncontent-length: 16\r\n\r\n{"message":"no"}');
    const proxy = request.url.replace(/\/portforward\?ports=(\d+)$/, ":$1/proxy");
    sockets.handleUpgrade(request, socket, head, (client) => {
      const pod = connect((server.address() as AddressInfo).port, "127.0.0.1");
      for (const channel of [0, 1]) client.send(Buffer.of(channel, 0x90, 0x1f));
      client.on("message", (data) => pod.write(String(data.subarray(1)).replace(/^GET /, `GET ${proxy}`)));
      client.on("close", () => pod.destroy());
      pod.on("data", (data) => client.send(Buffer.concat([Buffer.of(0), data])));
      pod.on("error", () => undefined).on("close", () => client.close());
    });
  });
}
