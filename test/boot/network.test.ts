import { once } from "node:events";
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { reserveNetwork } from "../servers/network.ts";
import { refuseWildcardListeners } from "./wildcard.ts";

test("a range of addresses is not given to a second group of test servers", async () => {
  const first = await reserveNetwork();
  const tries = [first, first, "127.9.1"];
  expect(await reserveNetwork(() => tries.shift() ?? "")).toBe("127.9.1");
});

test("a server that listens on every address is found, and one on a single address is not", async ({ onTestFinished }) => {
  const listen = async (host: string): Promise<number> => {
    const server = createServer((socket) => socket.destroy()).listen(0, host);
    onTestFinished(() => void server.close());
    await once(server, "listening");
    return server.address().port;
  };
  const [single, everywhere] = [await listen("127.0.0.1"), await listen("0.0.0.0")];
  await refuseWildcardListeners([single]);
  await expect(refuseWildcardListeners([single, everywhere])).rejects.toThrow(`port ${everywhere} of every address`);
});
