/**
 * A holder keeps a connection open until the server closes it, as an idle pool, a reader or a subscriber does. The
 * holder then reconnects. It stores the run_id of its server, so tests can find clients that stay on a former master.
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

/** The command timeout. It is long, so that a holder does not disconnect while a test has frozen the server. */
const MAX_WAIT_MS = 60_000;
const CONNECT_MS = 1000;
const READ_PAUSE_MS = 20;
/** Reconnect almost at once, to test the worst case: kube-proxy still routes the Service to the old master. */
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

/** Idles, reads or subscribes on the connection, depending on `kind`, until the connection closes. */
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
