/** Tests that the end of one test's process cannot hit the process of another test. */
import { tmpdir } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { Running } from "./running.ts";

const start = (command: string) => new Running("/bin/sh", ["-c", command], tmpdir(), {}, "/dev/null");

test("a process that has got the PID of an ended one is not killed", async () => {
  const [ended, other] = [start("exit"), start("exec /bin/sleep 60")];
  onTestFinished(() => other.kill());
  await ended.ended;
  // A stand-in for the reuse of the PID.
  vi.spyOn(ended, "pid", "get").mockReturnValue(other.pid);
  const kill = vi.spyOn(process, "kill");
  ended.kill();
  expect(kill).not.toHaveBeenCalled();
});

test("what an ended process has left in its group is killed", async () => {
  const ended = start("/bin/sleep 60 &");
  await ended.ended;
  const kill = vi.spyOn(process, "kill");
  ended.kill();
  expect(kill).toHaveBeenCalledWith(-ended.pid, "SIGKILL");
  expect(kill).toHaveReturned();
});
