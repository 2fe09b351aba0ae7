import { expect, test } from "vitest";
import { commandSplitter, Deletions, globAsRegExp } from "../../../archive/read/deletions.ts";
import { encodeCommand } from "../../../archive/stream/connection.ts";
import { restoreCommandFor } from "../../../cli/archive/render-deletions.ts";

test.for([
  ["cart:*", ["cart:", "cart:1\n2"], ["carts", "my-cart:1"]],
  ["h?llo", ["hello"], ["hllo"]],
  ["h[a-c]x[^e]", ["hbxa"], ["hdxa", "hbxe"]],
  ["[c-a]", ["b"], ["d"]],
  ["a\\*.(b)", ["a*.(b)"], ["ax.(b)", "a*x(b)"]],
  ["ä*", ["\xc3\xa4\xff"], ["\xe4"]],
])("the pattern %s matches as in SCAN", ([glob, matching, others]) => {
  expect([...matching, ...others].filter((key) => globAsRegExp(glob).test(key))).toEqual(matching);
});

test.for([1, 7, 4096, 1_000_000])("commands are read from pieces of %i bytes, without their large values", (size) => {
  const commands = [
    ["SET", "a\r\nb", ""],
    ["SET", "big", "*1\r\n".repeat(20_000)],
    ["DEL", "a", "b"],
  ];
  const stream = Buffer.from(commands.map((words) => encodeCommand(...words)).join(""));
  const split = commandSplitter();
  const found = [];
  for (let at = 0; at < stream.length; at += size) found.push(...split(stream.subarray(at, at + size)));
  expect(found).toEqual([commands[0], ["SET", "big", ""], commands[2]]);
});

test("bursts are folded, an expiry is no deletion, and the command restores the moment before the largest", () => {
  const deletions = new Deletions(["cart:*"], 1000);
  for (const [at, command] of [
    [500, "SET cart:1 secret PXAT 3000"],
    [600, "DEL cart:0"],
    [3001, "DEL cart:1"],
    [10_000, "del cart:2 other cart:3"],
    [11_000, "DEL cart:4"],
    [20_000, "RENAME cart:5 cart:6"],
  ])
    deletions.add(command.split(" "), at);
  expect(deletions.bursts.map(({ effect, command, from, keys }) => `${from} ${command} ${keys} ${effect}`)).toEqual([
    "3001 DEL 1 expired",
    "10000 DEL 3 deleted",
    "20000 RENAME 1 deleted",
    "20000 RENAME 1 overwritten",
  ]);
  const restore = () => restoreCommandFor("cache", ["cart:*"], deletions.bursts);
  expect(restore()).toBe("redis-ha restore cache --to 1970-01-01T00:00:09.999Z --keys 'cart:*'");
  deletions.add(["flushdb"], 30_000);
  expect(restore()).toContain("00:00:29.999Z");
});
