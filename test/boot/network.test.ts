import { expect, test } from "vitest";
import { reserveNetwork } from "../servers/network.ts";

test("a range of addresses is not given to a second group of test servers", async () => {
  const first = await reserveNetwork();
  const tries = [first, first, "127.9.1"];
  expect(await reserveNetwork(() => tries.shift() ?? "")).toBe("127.9.1");
});
