/** The watches keep only the fields that the handlers read. */
import { expect, test } from "vitest";
import { usedOfService } from "../../../handlers/watch/used-fields.ts";

test("only the first ports and selector keys of an oversized Service are kept", () => {
  const numbers = Array.from({ length: 2000 }, (_, at) => at + 1);
  const whole = { ports: numbers.map((port) => ({ port })), selector: Object.fromEntries(numbers.map((at) => [`k${at}`, "v"])) };
  const { spec } = usedOfService({ spec: whole });
  expect([spec?.ports?.length, Object.keys(spec?.selector ?? {}).length]).toEqual([101, 101]);
});
