import { expect, test } from "vitest";
import { messageParts } from "../../../handlers/page/content/message-commands.ts";

const commandsIn = (message: string): [string, boolean][] =>
  messageParts(message, "shop").flatMap(({ text, command }) => (command === undefined ? [] : [[text, command.risky]]));

test.each<[string, boolean]>([
  ["kubectl -n shop logs cache-0 -c redis --previous", false],
  ["kubectl -n shop describe pod cache.v2-0", false],
  ["kubectl -n shop scale statefulset cache --replicas=3", false],
  ["kubectl -n redis-ha-system rollout restart deployment redis-ha-handlers", false],
  ["redis-ha status shop/cache", false],
  ["kubectl -n shop delete pod cache-0 --force", true],
  ["kubectl -n shop annotate service cache-master redis-ha.io/promote=cache-1", true],
  ["kubectl -n shop annotate --overwrite pods -l redis-ha.io/cluster=cache redis-ha.io/adoption=start-empty", true],
])("%s can be copied, and the message keeps all its words", (command, risky) => {
  const message = `Run: ${command}. Or wait, and then run ${command}`;
  expect(commandsIn(message)).toEqual([
    [command, risky],
    [command, risky],
  ]);
  expect(messageParts(message, "shop").reduce((all, { text }) => all + text, "")).toBe(message);
});

test.each([
  "kubectl -n billing delete pod ledger-0",
  "kubectl -n shop delete pod a -n billing",
  "kubectl -n shop delete pod --all",
  "redis-ha promote shop/cache cache-1",
  "redis-ha promote billing/ledger ledger-0 --dry-run",
  "kubectl -n shop delete namespace billing",
  "kubectl -n shop logs a | sh",
  "kubectl -n shop logs $(id)",
  "kubectl -n shop annotate service a other.io/key=value",
  "kubectl -n billing rollout restart deployment ledger",
])("%s stays prose", (forged) => {
  expect(commandsIn(`Run: ${forged}`)).toEqual([]);
});
