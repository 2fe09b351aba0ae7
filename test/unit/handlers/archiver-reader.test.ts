/** Reads a stand-in for an archiver, whose answers to INFO the test holds back. */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { ArchiverReader } from "../../../handlers/observe/servers/archiver-reader.ts";
import { archiverInfo } from "../../../model/archive/archiver.ts";

const PATIENT = { timeout: 20_000 };

test("an archiver is asked in the background, and counts only with the UID of its pod", async () => {
  const asked: ((podUid: string) => void)[] = [];
  const server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    socket.on("data", (data) => {
      for (const [, name = ""] of String(data).matchAll(/\*\d+\r\n\$\d+\r\n(\w+)/g)) {
        if (name.toUpperCase() !== "INFO") socket.write("+OK\r\n");
        else asked.push((podUid) => socket.write(`$${archiverInfo({ podUid }).length}\r\n${archiverInfo({ podUid })}\r\n`));
      }
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const onChange = vi.fn();
  const reader = new ArchiverReader("own", {
    host: "127.0.0.1",
    port: (server.address() as AddressInfo).port,
    name: "redis-ha",
    onChange,
  });
  onTestFinished(() => {
    reader.close();
    server.close();
  });
  const untilAsked = (): Promise<void> =>
    vi.waitFor(() => {
      reader.refresh();
      expect(asked).toHaveLength(1);
    }, PATIENT);

  await untilAsked();
  expect(reader.status).toBeUndefined();
  onChange.mockClear();
  asked.pop()?.("own");
  await vi.waitFor(() => expect(onChange).toHaveBeenCalled(), PATIENT);
  await untilAsked();
  expect(reader.status?.podUid).toBe("own");
  asked.pop()?.("other");
  await untilAsked();
  expect(reader.status).toBeUndefined();
});
