/** Compares a plain Redis with the group that replaces it, and requires every difference to be on the page docs/settings.md. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { SUPPORTED } from "../servers/supported.ts";
import type { Pod } from "./pod.ts";
import { until } from "./wait.ts";
import { allSettings, Workload } from "./workload.ts";

const PAGE = readFileSync(join(import.meta.dirname, "../../docs/settings.md"), "utf8");

/** Whether the first column of the table below this heading has the name. A `*` in the table stands for any text. */
function listedUnder(heading: string): (name: string) => boolean {
  const section = PAGE.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`));
  const cells = section?.match(/^\|[^|]+/gm) ?? [];
  const patterns = cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name.replaceAll("*", ".*")));
  if (patterns.length === 0) throw new Error(`the page has no table below "${heading}"`);
  return (name) => new RegExp(`^(${patterns.join("|")})$`).test(name);
}

const isSetByRedisHa = listedUnder("Settings that redis-ha sets");
const isNotCarried = listedUnder("Settings of a single server");

const differing = (one: ReadonlyMap<string, string>, other: ReadonlyMap<string, string>): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((name) => one.get(name) !== other.get(name));

const MANIFEST = { args: ["--maxmemory", "200mb", "--user", "shop", "on", ">secret", "~shop:*", "+@read"] };

/** A change of these would cut the test or redis-ha off from the plain server, or stop its writes. All are on the page. */
const CUTS_OFF = /^(port|bind|requirepass|tls-port|tls-replication|rdma-(port|bind)|min-(replicas|slaves)-to-write)$/;

/** Values for the settings whose form cannot be derived from their present value, or from the server's error. */
const OTHER_VALUES: readonly string[] = [
  "127.0.0.1",
  "::1",
  "yes",
  "no",
  "KEA",
  "900 5",
  "50 90",
  "0 100 700",
  "pubsub 1000000 0 0",
  "C",
  "TLSv1.3",
];

/** Gives a setting another value. Returns false if the server cannot change it at run time, and throws if no value fits. */
async function change(plain: Pod, name: string, value: string): Promise<boolean> {
  const [error = ""] = await plain.call("config", "set", name, "not a value \n");
  if (/immutable|protected/.test(error)) return false;
  const choices = /one of the following: (.*)/.exec(error)?.[1]?.split(", ") ?? [];
  const numbers = /^-?\d+$/.test(value) ? [BigInt(value) + 1n, BigInt(value) - 1n, BigInt(value) * 2n].map(String) : [];
  // One more byte of memory than none would evict everything.
  const sizes = name.startsWith("maxmemory") && value === "0" ? ["300000000"] : [];
  for (const candidate of [...sizes, ...numbers, ...choices, ...OTHER_VALUES]) {
    if (candidate === value || (await plain.call("config", "set", name, candidate))[0] !== "OK") continue;
    if ((await plain.config(name))[name] !== value) return true;
  }
  // This build of the server has only one value, such as `activedefrag no` without the bundled allocator. Or the others need
  // a setting of the start, as with `forkless-policy`.
  if (/^(yes|no)$/.test(value) || choices.length > 0) return false;
  throw new Error(`the test knows no other value for ${name}: ${error}`);
}

describe.concurrent.each(SUPPORTED)("%s", (version) => {
  test("a group from the same manifest differs from the plain Redis only as the page says", async () => {
    await Workload.run(version, async (workload) => {
      const plain = await workload.startPlain(MANIFEST);
      const [settings, users] = [await allSettings(plain), await plain.call("acl", "list")];
      await workload.remove(plain);
      const pods = [
        await workload.startMember(MANIFEST),
        await workload.startMember(MANIFEST),
        await workload.startMember(MANIFEST),
      ];
      await workload.whole();
      expect(settings.size).toBeGreaterThan(150);
      for (const pod of pods) {
        // On loopback each pod has another folder. In a cluster all have the same path.
        const unlisted = differing(settings, await allSettings(pod)).filter((name) => !isSetByRedisHa(name) && name !== "dir");
        expect(unlisted).toEqual([]);
        expect(await pod.call("acl", "list")).toEqual(users);
      }
    });
  });

  test("each setting that was changed at run time has its value after the adoption, or is on the page", async () => {
    await Workload.run(version, async (workload) => {
      const plain = await workload.startPlain();
      const started = await allSettings(plain);
      for (const [name, value] of started) {
        const isChangedByAlias = (await plain.config(name))[name] !== value;
        if (!isChangedByAlias && !CUTS_OFF.test(name)) await change(plain, name, value);
      }
      const wanted = await allSettings(plain);
      const changed = differing(started, wanted);
      expect(changed.length).toBeGreaterThan(130);
      const isOnPage = (name: string): boolean => isSetByRedisHa(name) || isNotCarried(name);
      expect([...started.keys()].filter((name) => CUTS_OFF.test(name) && !isOnPage(name))).toEqual([]);
      const lostOn = async (pod: Pod): Promise<string[]> => {
        const present = await allSettings(pod);
        return changed.filter((name) => present.get(name) !== wanted.get(name) && !isOnPage(name));
      };
      const master = await workload.adopt(plain);
      expect(await lostOn(master)).toEqual([]);
      const replica = await workload.startMember();
      await until("the settings on a later pod", async () => (await lostOn(replica)).length === 0).catch(() => undefined);
      expect(await lostOn(replica)).toEqual([]);
    });
  });
});
