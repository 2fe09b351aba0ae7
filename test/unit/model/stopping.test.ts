import { expect, test } from "vitest";
import { STOP_PARAMETER, withStopping } from "../../../handlers/decide/rules/stopping.ts";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";
import type { RedisUp } from "../../../model/facts.ts";
import { TRANSFER } from "../../../model/timing.ts";

const GRACE_MS = 600_000;
const LIMIT_MS = GRACE_MS + TRANSFER.stopCalledOffMs;

const answer = (mark: string, runId = "first"): RedisUp =>
  redisFact(`role:master\r\nrun_id:${runId}\r\n`, [STOP_PARAMETER, mark]) as RedisUp;

test.each(["0", "16379"])("the value %s is no mark", (value) => {
  expect(withStopping(answer(value), undefined, 0, GRACE_MS).stopping).toBeUndefined();
});

test("a stop is called off only when the same process has outlived its grace period", () => {
  const before = withStopping(answer("1"), undefined, 0, GRACE_MS);
  expect(withStopping(answer("3"), before, LIMIT_MS, GRACE_MS).stopping?.isCalledOff).toBe(false);
  expect(withStopping(answer("3"), before, LIMIT_MS + 1, GRACE_MS).stopping?.isCalledOff).toBe(true);
  expect(withStopping(answer("1", "second"), before, LIMIT_MS + 1, GRACE_MS).stopping?.isCalledOff).toBe(false);
});
