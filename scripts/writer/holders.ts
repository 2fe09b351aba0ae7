/**
 * A holder keeps a connection open until the server closes it, as an idle pool, a reader or a subscriber does. The
 * holder then reconnects. It stores the run_id of its server, so tests can find clients that stay on a former master.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Locator, type Where } from "./locate.ts";
import { type Connection, ReplyError } from "./resp.ts";

export type Holding = "idle" | "reading" | "subscribed" | "popping" | "streaming";

/** The command that a holder repeats. "streaming" needs the consumer group `held` on the stream `held:stream`. */
const REPEATED: Readonly<Partial<Record<Holding, readonly string[]>>> = {
  reading: ["GET", "held"],
  popping: ["BLPOP", "held:list", "30"],
  streaming: ["XREADGROUP", "GROUP", "held", "holder", "BLOCK", "30000", "STREAMS", "held:stream", ">"],
};

export type HoldersOptions = Where & {
  /** the number of connections of each kind */
  readonly each: number;
  /** default: idle, reading and subscribed */
  readonly kinds?: readonly Holding[];
};

export interface Held {
  readonly kind: Holding;
  /** the server's run_id, or undefined while there is no connection */
  readonly server: string | undefined;
  /** connections that have ended, oldest first; `at` in ms since 1970 */
  readonly closed: readonly { readonly at: number; readonly server: string }[];
  /** the first error replies */
  readonly errors: readonly string[];
}

interface Holder {
  readonly kind: Holding;
  server: string | undefined;
  readonly closed: { at: number; server: string }[];
  readonly errors: string[];
}

const ERRORS_KEPT = 10;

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
    for (const kind of options.kinds ?? (["idle", "reading", "subscribed"] as const)) {
      for (let count = 0; count < options.each; count += 1) {
        const holder = { kind, server: undefined, closed: [], errors: [] };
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
        await use(connection, holder);
      } catch (error) {
        note(holder, error);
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

function note({ errors }: Holder, error: unknown): void {
  if (error instanceof ReplyError && errors.length < ERRORS_KEPT) errors.push(error.message);
}

/** Uses the connection as the holder's `kind` says, until the connection closes. */
async function use(connection: Connection, holder: Holder): Promise<void> {
  if (holder.kind === "subscribed") await connection.command(["SUBSCRIBE", "news"]);
  const command = REPEATED[holder.kind];
  if (command === undefined) {
    await connection.closed;
    return;
  }
  let open = true;
  void connection.closed.then(() => {
    open = false;
  });
  while (open) {
    // A holder stays connected after an error reply (MASTERDOWN, LOADING).
    await connection.command(command).catch((error: unknown) => note(holder, error));
    await sleep(READ_PAUSE_MS);
  }
}
