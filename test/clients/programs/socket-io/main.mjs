/** Two Socket.IO servers with the Redis adapter on node-redis. A write is a message of one that the other has heard. */
import { EventEmitter, once } from "node:events";
import { createAdapter } from "@socket.io/redis-adapter";
import { createClient } from "redis";
import { Server } from "socket.io";
import { RECOMMENDED, TARGET, write } from "../shared/writers.mjs";

const HEARD_WITHIN_MS = 500;

async function connected() {
  const { host, port, password } = TARGET;
  const client = createClient({ socket: { host, port }, password });
  return await client.on("error", () => undefined).connect();
}

async function server() {
  const [pubClient, subClient] = [await connected(), await connected()];
  if (!RECOMMENDED) return new Server({ adapter: createAdapter(pubClient, subClient) });
  // docs:begin
  // the adapter does not catch a failed PUBLISH, and an unhandled rejection ends the process
  const publish = pubClient.publish.bind(pubClient);
  pubClient.publish = (...args) => publish(...args).catch((error) => process.emitWarning(error));
  const io = new Server({ adapter: createAdapter(pubClient, subClient) });
  // docs:end
  return io;
}

const [sender, receiver] = [await server(), await server()];
const heard = new EventEmitter();
receiver.on("written", (key) => heard.emit(key));
await write(async (key) => {
  sender.serverSideEmit("written", key);
  await once(heard, key, { signal: AbortSignal.timeout(HEARD_WITHIN_MS) });
});
