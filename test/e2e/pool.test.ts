/** The shortest life of a pool of claims in which an old claim could win. */
import { expect } from "vitest";
import { ANNOTATION } from "../../model/names.ts";
import { PlainOnClaim } from "./lib/pool.ts";
import { test } from "./lib/scenario.ts";

test("the only server returns to the original PVC, survives a scale to 0, and leaves the group", { timeout: 480_000 }, async ({
  k8s,
  space,
}) => {
  const plain = new PlainOnClaim(k8s, space);
  await plain.start();
  await plain.losesNothingIn(async () => {
    await plain.adopt();
    await plain.untilOnOriginal();
  });
  await plain.keepsWritesOver(() => plain.restart(1));
  expect([await plain.usedClaims(), (await plain.pool()).claims.size]).toEqual([["cache"], 2]);

  await plain.losesNothingIn(async () => {
    expect(await plain.change("annotate", `${ANNOTATION.cluster}-`)).toBe("");
    await plain.untilPlain();
  });
  expect(await plain.usedClaims()).toEqual(["cache"]);
});
