/** Tests the rate limits for reconnects. Each namespace has one limit per LinkKind. */
import { expect, onTestFinished, test, vi } from "vitest";
import { ATTEMPTS, ConnectPace, CpuBudget } from "../../../handlers/limits/cpu-budget.ts";
import { Link } from "../../../handlers/redis/link.ts";

const NOW = 1_000_000;

test("the links of 40 pods that stay down never wait", () => {
  const pace = new ConnectPace();
  for (let now = NOW; now < NOW + 60_000; now += 500)
    expect(Math.max(...Array.from({ length: 120 }, () => pace.waitMs("down", now)))).toBe(0);
});

test("pods that never answer wait for their turns, and do not delay the links of other servers", () => {
  const pace = new ConnectPace();
  const waits = Array.from({ length: ATTEMPTS.atOnce + 2 }, () => pace.waitMs("new", NOW));
  expect(waits.slice(-3)).toEqual([0, ATTEMPTS.everyMs, 2 * ATTEMPTS.everyMs]);
  expect([pace.waitMs("lost", NOW), pace.waitMs("down", NOW)]).toEqual([0, 0]);
});

test("a refused link waits for the turn of its namespace, and the link of another namespace does not", async () => {
  const [busy, other] = [new CpuBudget(), new CpuBudget()];
  for (let turn = 0; turn < 100_000; turn += 1) busy.attempts.waitMs("new");
  const [waiting, free] = [busy, other].map((cpu) => {
    // A link calls `passwords` once in each attempt to connect, so this mock counts the attempts.
    const passwords = vi.fn(() => []);
    const link = new Link({ host: "127.0.0.1", port: 1, cpu, passwords, name: "test", onChange: () => undefined });
    onTestFinished(() => link.close());
    return passwords;
  });
  await vi.waitFor(() => expect(free?.mock.calls.length).toBeGreaterThan(3), { timeout: 10_000 });
  expect(waiting).toHaveBeenCalledTimes(1);
});
