/** Notes in a group's archive where its data came from, so that a later start knows which history continues which. */
import { hash, randomBytes } from "node:crypto";
import { type ArchiverSettings, shortLocation } from "../../model/settings/archive-settings.ts";
import { encodeObject } from "../format/blocks.ts";
import { keyOf, type Origin } from "../format/names.ts";
import type { Store } from "../store/store.ts";
import { RECORD } from "./limits.ts";

/** Stands for the data that `from` names. The way to the store may change. */
export function sourceHashOf({ from }: Pick<ArchiverSettings, "from">): string {
  if (from === undefined) return "";
  const { location, timeMs } = from;
  return hash("sha256", [shortLocation(location), location.kind === "s3" ? location.history : "", timeMs].join(" ")).slice(0, 16);
}

export async function storeOrigin(
  store: Store,
  origin: Pick<Origin, "history" | "time" | "parent" | "until" | "source">,
): Promise<void> {
  const writer = randomBytes(6).toString("hex");
  const key = keyOf({ ...origin, kind: "origin", writer, replid: "0".repeat(40), offset: 0, bytes: 0 });
  await store.put(key, encodeObject(key, []), AbortSignal.timeout(RECORD.originMs));
}
