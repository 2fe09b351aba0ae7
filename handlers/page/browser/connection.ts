/**
 * The stream of server-sent events. EventSource does not reconnect after an HTTP error, and does not notice a silent
 * connection. So the class Stream reconnects in both cases.
 */
import { type Connection, isLive } from "../content/stale-banner.ts";
import { type GroupMessage, MESSAGE, type NewsItem, type Overview, type Tick } from "../wire.ts";
import { takeSlot } from "./tab-slot.ts";

export interface Heard {
  overview(message: Overview): void;
  group(message: GroupMessage): void;
  news(items: readonly NewsItem[]): void;
  tick(message: Tick): void;
  /** called when the connection's state may have changed */
  changed(): void;
}

const RETRY_MS = 1500;
const FIRST_MESSAGE_MS = 15_000;
/** How often a page that another pod than the leader serves connects anew. `redis-ha dashboard` then chooses the leader. */
const FIND_LEADER_MS = 5000;

export class Stream {
  readonly #heard: Heard;
  #source: EventSource | undefined;
  #group: string | undefined;
  #state: Connection = { state: "connecting", heardAt: undefined };
  #slot: "none" | "asked" | "held" = "none";
  #openedAt = 0;
  #retry: number | undefined;

  constructor(heard: Heard) {
    this.#heard = heard;
  }

  get connection(): Connection {
    return this.#state;
  }

  /**
   * Opens the stream of events, and closes the previous stream.
   * @param group `namespace/cluster`, or undefined for the overview only
   */
  open(group: string | undefined): void {
    this.#group = group;
    this.resume();
    this.#connect();
  }

  /** Takes a slot and connects, unless this tab has one. */
  resume(): void {
    if (this.#slot !== "none") return;
    this.#slot = "asked";
    const hold = (): void => {
      this.#slot = "held";
      this.#state = { ...this.#state, state: "connecting" };
      this.#connect();
    };
    // A browser that refuses locks gets no limit.
    takeSlot(() => this.#pause()).then(hold, hold);
  }

  /** Reconnects if the stream has become silent, or does not come from the leader. Call it regularly. */
  check(hasOtherLeader: boolean): void {
    // The first message may need longer, for example through a port-forward.
    const waitMs = this.#state.state === "open" ? RETRY_MS * 2 : FIRST_MESSAGE_MS;
    const openMs = Date.now() - this.#openedAt;
    const isCurrent = this.#state.heardAt !== undefined && this.#state.heardAt >= this.#openedAt;
    const seeksLeader = hasOtherLeader && isCurrent && openMs >= FIND_LEADER_MS;
    if (isLive(this.#state, Date.now()) ? seeksLeader : openMs >= waitMs) this.#connect();
  }

  #pause(): void {
    this.#slot = "none";
    this.#source?.close();
    this.#state = { ...this.#state, state: "paused" };
    this.#heard.changed();
  }

  #connect(): void {
    if (this.#slot !== "held") return;
    clearTimeout(this.#retry);
    this.#source?.close();
    this.#openedAt = Date.now();
    const query = this.#group === undefined ? "" : `?group=${encodeURIComponent(this.#group)}`;
    const source = new EventSource(`page/stream${query}`);
    this.#source = source;
    const on = <T>(name: string, tell: (message: T) => void): void =>
      source.addEventListener(name, (event: MessageEvent<string>) => {
        this.#state = { state: "open", heardAt: Date.now() };
        tell(JSON.parse(event.data) as T);
      });
    on<Overview>(MESSAGE.overview, (message) => this.#heard.overview(message));
    on<GroupMessage>(MESSAGE.group, (message) => this.#heard.group(message));
    on<readonly NewsItem[]>(MESSAGE.news, (items) => this.#heard.news(items));
    on<Tick>(MESSAGE.tick, (message) => this.#heard.tick(message));
    on(MESSAGE.full, () => {
      this.#state = { ...this.#state, state: "full" };
      this.#again();
    });
    source.addEventListener("error", () => {
      if (this.#state.state === "open") this.#state = { ...this.#state, state: "connecting" };
      this.#again();
    });
  }

  #again(): void {
    this.#source?.close();
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => this.#connect(), RETRY_MS);
    this.#heard.changed();
  }
}
