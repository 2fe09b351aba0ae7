/**
 * Runs the same scripts on real servers and on the models of the simulator. Where a model differs from the server, the
 * simulation proves nothing.
 */
import { describe, expect, test } from "vitest";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { realServers } from "./real.ts";
import { loading, redis, type Script, sentinel, watching } from "./scripts.ts";
import { simulatedServers } from "./simulated.ts";

async function compare(version: string, script: Script, password?: string): Promise<void> {
  const real = await realServers(await serverBinary(version), password);
  try {
    const wanted = await script(real);
    // `until` returns "(never …" after a timeout. No wait may time out on the real servers. Otherwise a model that
    // times out too would pass the comparison.
    expect(Object.values(wanted).filter((value) => String(value).startsWith("(never"))).toEqual([]);
    for (const seed of [1, 2, 3]) expect(await script(await simulatedServers(seed, password))).toEqual(wanted);
  } finally {
    await real.end();
  }
}

describe.concurrent.each(SUPPORTED.map((version) => ({ version })))("the model does what $version does", ({ version }) => {
  test("redis", () => compare(version, redis));
  test("redis while it loads its files", () => compare(version, loading));
  test("sentinel", () => compare(version, sentinel));
  test("a sentinel's view: with and without the password, of a stalled server, and after its own stall", () =>
    compare(version, watching, "the-password"));
});
