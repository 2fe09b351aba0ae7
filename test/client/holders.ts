/**
 * Connections that stay open until the server closes them, like those of an idle pool, a reader or a subscriber. Each
 * holder reconnects and records the run_id of its server. So a test sees which clients stay connected to a former
 * master.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Locator, type Where } from "./locate.ts";
import type { Connection } from "./resp.ts";

export type Holding = "idle" | "reading" | "subscribed";

export type HoldersOptions = Where & {
  /** the number of connections of each kind */
  readonly each: number;
};

export interface Held {
  readonly kind: Holding;
  /** the server's run_id, or undefined while there is no connection */
  readonly server: string | undefined;
  /** connections that have ended, oldest first; `at` in ms since 1970 */
  readonly closed: readonly { readonly at: number; readonly server: string }[];
}

interface Holder {
  readonly kind: Holding;
  server: string | undefined;
  readonly closed: { at: number; server: string }[];
}

/**
 * The time limit of a command. A timeout closes the connection, so the limit is longer than the time for which any
 * test stops a server.
 */
const MAX_WAIT_MS = 60_000;
const CONNECT_MS = 1000;
const READ_PAUSE_MS = 20;
/** The pause is very short, to test the hardest case: a client reconnects before kube-proxy has moved the Service. */
const RECONNECT_MS = 2;

export class Holders {
  readonly #locator: Locator;
  readonly #held: Holder[] = [];
  readonly #open = new Set<Connection>();
  #stopped = false;

  constructor(options: HoldersOptions) {
    this.#locator = new Locator(options);
    for (const kind of ["idle", "reading", "subscribed"] as const) {
      for (let count = 0; count < options.each; count += 1) {
        const holder = { kind, server: undefined, closed: [] };
        this.#held.push(holder);
        void this.#hold(holder);
      }
    }
  }

  state(): readonly Held[] {
    return this.#held;
  }

  stop(): void {
    this.#stopped = true;
    for (const connection of this.#open) connection.close();
  }

  async #hold(holder: Holder): Promise<void> {
    while (!this.#stopped) {
      let connection: Connection | undefined;
      try {
        connection = await this.#locator.open(CONNECT_MS, MAX_WAIT_MS);
        this.#open.add(connection);
        holder.server = await runId(connection);
        await use(connection, holder.kind);
      } catch {
        // try again
      } finally {
        connection?.close();
        if (connection !== undefined) this.#open.delete(connection);
      }
      if (holder.server !== undefined) holder.closed.push({ at: Date.now(), server: holder.server });
      holder.server = undefined;
      await sleep(RECONNECT_MS);
    }
  }
}

async function runId(connection: Connection): Promise<string> {
  const info = String(await connection.command(["INFO", "server"]));
  return /^run_id:(\w+)/m.exec(info)?.[1] ?? "";
}

/** Returns when the connection is closed. */
async function use(connection: Connection, kind: Holding): Promise<void> {
  if (kind === "subscribed") await connection.command(["SUBSCRIBE", "news"]);
  if (kind !== "reading") {
    await connection.closed;
    return;
  }
  let open = true;
  void connection.closed.then(() => {
    open = false;
  });
  while (open) {
    // A reader stays connected after an error reply (MASTERDOWN, LOADING).
    await connection.command(["GET", "held"]).catch(() => undefined);
    await sleep(READ_PAUSE_MS);
  }
}
