/** Both sides of one rule: data that was put back is never overwritten on a guess, and untouched volumes need no person. */
import { expect, test } from "vitest";
import { inTurn } from "../in-turn.ts";
import { serverBinaries } from "../servers/install.ts";
import { outcomeOf, rowsWithRestore, untouchedRows } from "./restores/rows.ts";
import { BACKUP_KEYS, makeVolumes } from "./restores/volumes.ts";
import { Sandbox } from "./sandbox.ts";

const CASES = (["RDB", "AOF"] as const).flatMap((files) =>
  (["nothing ever", "nothing after FLUSHALL", "other keys"] as const).map((held) => ({ files, held })),
);
const GROUPS = inTurn(CASES, await serverBinaries()).map(([one, binary]) => ({ ...one, binary }));

const eachGroup = test.concurrent.for(GROUPS);
eachGroup("$binary.name $binary.version with $files, which held $held", async ({ binary, files, held }) => {
  const sandbox = await Sandbox.make(binary, "dash", "");
  const volumes = await makeVolumes(sandbox, files, held).finally(() => sandbox.close());
  const wrong: string[] = [];
  for (const row of rowsWithRestore(volumes)) {
    expect(row.plainKeys, row.name).toBe(BACKUP_KEYS);
    const { asks, keys } = outcomeOf(volumes, row);
    const isOnAllVolumes = row.restore?.pods.length === row.servers.length;
    const mustAsk = held === "other keys" && !isOnAllVolumes;
    const mayAsk = !isOnAllVolumes && (held !== "nothing ever" || row.restore?.claim !== "same");
    const offersBoth = asks === "HaltedSourcesDiffer" && keys.includes(volumes.master.keys);
    const isRight = keys.includes(row.plainKeys) && (asks === undefined ? !mustAsk : mayAsk && offersBoth);
    if (!isRight) wrong.push(`${row.name}: ${asks ?? "serves"} ${keys}`);
  }
  for (const row of untouchedRows(volumes)) {
    const { asks, keys } = outcomeOf(volumes, row);
    if (asks !== undefined || keys[0] !== row.plainKeys) wrong.push(`${row.name}: ${asks ?? "serves"} ${keys}`);
  }
  expect(wrong).toEqual([]);
});
