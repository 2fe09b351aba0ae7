/** Keeps the settings of one server, read with CONFIG GET *. The reply is long, so it is read less often than INFO. */

import { createHash } from "node:crypto";
import { steadyNow } from "../../../model/clock.ts";
import type { RedisUp } from "../../../model/facts.ts";
import { sizeOf } from "../../../model/limits/size.ts";
import { isShared } from "../../../model/servers/shared-settings.ts";
import { copyOf } from "../../../model/text/short.ts";
import { HIDDEN_SETTINGS, isSecretSetting } from "../../decide/rules/hidden-settings.ts";
import { flatFields } from "../../redis/reply-fields.ts";

/** The command that reads all settings. Redis 6.2 takes only one name, and hides nothing. */
export const allSettings = (version: string): readonly string[] =>
  version.startsWith("redis 6.") ? ["CONFIG", "GET", "*"] : ["CONFIG", "GET", "*", ...HIDDEN_SETTINGS];

/** Converts the reply to `allSettings`. A password that is set is replaced by its checksum. */
export function settingsIn(reply: readonly unknown[]): [string, string][] {
  const checksum = (value: string): string => createHash("sha256").update(value).digest("base64");
  return [...flatFields(reply)].map(([name, value]) => [name, isSecretSetting(name) && value !== "" ? checksum(value) : value]);
}

/** How often to read the settings. A master is read often, because its changes are copied to the replicas. */
const PERIOD_MS = { master: 1000, replica: 10_000 } as const;

/**
 * A replica's settings are read at most once in this many rounds. With many groups, rounds can be 10 s apart, and
 * PERIOD_MS alone would allow a read in every round.
 */
const REPLICA_ROUNDS = 10;

/**
 * These limits protect against a hostile server. No real server reaches them.
 * - `settings`: the number of stored settings.
 * - `name`, `text`: the length of a setting's name and of its value.
 * - `refused`: the number of settings that the server refuses to change.
 */
const MAX = { settings: 1000, name: 100, text: 1000, refused: 100 } as const;

export const fitsLimits = (name: string, value: string): boolean => name.length < MAX.name && value.length < MAX.text;

interface Kept {
  readonly settings: RedisUp["settings"];
  readonly bytes: number;
}

/** The settings that were read last, from any server. Servers with equal settings share this object of about 15 KiB. */
let latest: { readonly text: string; readonly kept: Kept } | undefined;

function settingsOf(entries: readonly [string, string][]): Kept {
  const text = JSON.stringify(entries);
  if (latest?.text === text) return latest.kept;
  // Copy the values, because a substring keeps its whole reply in memory.
  const settings = Object.fromEntries(entries.map(([name, value]) => [name, copyOf(value)]));
  latest = { text, kept: { settings, bytes: sizeOf(settings, true) } };
  return latest.kept;
}

export class SettingsReader {
  #kept: Kept | undefined;
  #readAt = Number.NEGATIVE_INFINITY;
  #roundsLeft = 0;
  #runId = "";
  readonly #ignored = new Set<string>();

  /**
   * Whether it is time to read the settings. Call it once in each round. Always false if the server's boot report has
   * no configuration checksum: redis-ha needs that checksum to compare settings between servers.
   */
  isDue(last: RedisUp | undefined): boolean {
    if (last?.report?.configuration === undefined || this.#ignored.size > MAX.refused) return false;
    this.#roundsLeft -= 1;
    const isOld = steadyNow() - this.#readAt >= PERIOD_MS[last.role] && (last.role === "master" || this.#roundsLeft <= 0);
    return isOld || last.runId !== this.#runId;
  }

  /** Stores the reply to `allSettings` from the Redis server with this run ID. */
  take(reply: unknown, runId: string): void {
    if (!Array.isArray(reply)) return;
    const shared = settingsIn(reply).filter(
      ([name, value]) => isShared(name) && fitsLimits(name, value) && !this.#ignored.has(name),
    );
    this.#kept = settingsOf(shared.slice(0, MAX.settings));
    this.#roundsLeft = REPLICA_ROUNDS;
    this.#runId = runId;
    this.#readAt = steadyNow();
  }

  /** The stored settings of the server with this run ID; undefined: not read yet, or dropped by `forget`. */
  of(runId: string): RedisUp["settings"] {
    return runId === this.#runId ? this.#kept?.settings : undefined;
  }

  /** The size of the stored settings plus the list of ignored names. */
  get bytes(): number {
    return (this.#kept?.bytes ?? 0) + sizeOf([...this.#ignored]);
  }

  /** Frees the memory of the settings until they are read again. */
  forget(): void {
    this.#kept = undefined;
  }

  readAgain(): void {
    this.#roundsLeft = 0;
    this.#readAt = Number.NEGATIVE_INFINITY;
  }

  /** Ignores a setting that the server refuses to change. */
  ignore(name: string): void {
    this.#ignored.add(name);
    // Stop comparing the settings of a server that refuses more than MAX.refused of them.
    if (this.#ignored.size > MAX.refused) this.forget();
  }
}
