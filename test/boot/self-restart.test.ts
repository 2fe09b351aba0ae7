/**
 * A server must never start as a master (law 1 in docs/architecture.md). This also applies to DEBUG RESTART, which
 * bypasses the boot script.
 */
import { expect, test } from "vitest";
import { PLACEHOLDER } from "../../model/names.ts";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import { serverBinaries } from "../servers/install.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

test("a master that restarts itself is a waiting replica", async () => {
  for (const binary of await serverBinaries()) {
    const sandbox = await Sandbox.make(binary, "dash", "a-plain-password");
    try {
      const pod = await sandbox.pod();
      pod.startRedis(["--enable-debug-command", "yes", "--save", "", "--replica-priority", "70"]);
      await pod.up();
      expect(await pod.call("replicaof", "no", "one")).toEqual(["OK"]);
      // After the promotion, wait until the watcher (docker/boot/watch.sh) has restored the user's settings. The
      // watcher restores replica-serve-stale-data last.
      const stale = async (): Promise<string | undefined> => Object.values(await pod.config("replica-serve-stale-data"))[0];
      await until("the end of the waiting", async () => (await stale()) === "yes");
      expect(await pod.config("replica-priority")).toEqual({ "replica-priority": "70" });
      expect(parseBootReport((await pod.config("syslog-ident"))["syslog-ident"] ?? "")?.priority).toBe(70);
      expect(await pod.call("set", "key", "value")).toEqual(["OK"]);
      // Send CONFIG REWRITE, as Sentinel does after it has reconfigured a server.
      expect((await pod.call("config", "rewrite"))[0]).toContain("without a config file");
      await pod.call("debug", "restart");
      await until("the server again", async () => (await pod.role()).startsWith(`slave ${pod.ip} ${PLACEHOLDER.port}`));
      expect((await pod.call("get", "key"))[0], `${binary.name} ${binary.version}`).toContain("MASTERDOWN");
      expect((await pod.call("set", "key", "value"))[0]).toContain("READONLY");
      // The watcher survives the restart, and handles the next promotion as it does after a normal start.
      expect(await pod.call("replicaof", "no", "one")).toEqual(["OK"]);
      await until("the end of the waiting", async () => (await pod.call("get", "key"))[0] === "");
    } finally {
      await sandbox.close();
    }
  }
});
