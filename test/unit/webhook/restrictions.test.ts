/** The options that keep other pods out. test/boot/access.test.ts has those of a configuration file. */
import { expect, test } from "vitest";
import { ANNOTATION } from "../../../model/names.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { apply, contextAt, workload } from "./support.ts";

const groupWith = (server: JsonObject, auth = "none", replicas = 3): JsonObject =>
  workload(
    {},
    { annotations: { [ANNOTATION.cluster]: "cache", [ANNOTATION.auth]: auth } },
    { pod: { containers: [{ name: "redis", image: "redis:7", ...server }] }, spec: { replicas } },
  );

const args = (text: string): JsonObject => ({ args: text.split(" ") });

const ROWS: readonly (readonly [JsonObject, string, string | undefined])[] = [
  [args("--bind 127.0.0.1 -::1 --appendonly yes"), "generated", "--bind"],
  [{ command: ["sh", "-c", 'exec redis-server --bind "127.0.0.1 ::1"; echo'] }, "none", "--bind"],
  [
    {
      env: [
        { name: "REDIS_ARGS", value: "--bind localhost" },
        { name: "TZ", value: "UTC" },
      ],
    },
    "none",
    "--bind",
  ],
  [args("--bind 0.0.0.0"), "none", undefined],
  [args("--bind 127.0.0.1 $(POD_IP)"), "none", undefined],
  [args("--bind 127.0.0.1 --bind *"), "none", undefined],
  [args("--port 0 --unixsocket /run/redis.sock"), "none", "--port 0"],
  [args("--protected-mode yes"), "none", "--protected-mode"],
  [args("--protected-mode yes --bind 0.0.0.0"), "none", "--protected-mode"],
  [{ ...args("--protected-mode yes --bind 0.0.0.0"), image: "redis:6.2" }, "none", undefined],
  [args("--protected-mode yes"), "generated", undefined],
  [args("--protected-mode no"), "none", undefined],
  [args("--port 0 --tls-port 6379"), "none", "speaks only TLS"],
  [args("--port 6379 --tls-port 6380"), "none", undefined],
  [args("--cluster-enabled yes"), "none", "--cluster-enabled yes"],
  [
    { command: ["sh", "-c", 'if [ "$SHARDS" ]; then exec redis-server --cluster-enabled yes; fi; redis-server'] },
    "none",
    undefined,
  ],
  [args("--user default off --user shop on >word"), "none", "the user default is off"],
  [args("--user default on nopass +@all --user shop off"), "none", undefined],
  [{ args: ["--rename-command", "CONFIG", ""] }, "none", "renames CONFIG"],
  [{ args: ["--rename-command", "FLUSHALL", ""] }, "none", undefined],
  [args("--maxclients 31"), "none", "--maxclients"],
  [args("--maxclients 32"), "none", undefined],
];

test.for(ROWS)("a new group with %j and auth %s", ([server, auth, option]) => {
  const { errors } = injectWorkload(groupWith(server, auth), contextAt());
  expect(errors).toEqual(option === undefined ? [] : [expect.stringContaining(option)]);
});

test("a group that has the option already can still change, but no group can get it", () => {
  const local = args("--bind 127.0.0.1");
  expect(injectWorkload(groupWith(local, "none", 5), { ...contextAt(), oldObject: groupWith(local) }).errors).toEqual([]);
  const stored = apply(groupWith({}), injectWorkload(groupWith({}), contextAt()));
  expect(injectWorkload(groupWith(local), { ...contextAt(), oldObject: stored }).errors).toHaveLength(1);
});
