import { expect, onTestFinished, test, vi } from "vitest";
import { steadyNow } from "../../../model/clock.ts";

const HOUR_MS = 3_600_000;

test("a duration does not change when the machine's clock jumps", () => {
  const before = steadyNow();
  vi.setSystemTime(Date.now() + 2 * HOUR_MS);
  onTestFinished(() => void vi.useRealTimers());
  expect(steadyNow() - before).toBeLessThan(HOUR_MS);
});
