/** Carries out the handlers' orders (model/archive/archiver.ts). */
import type { ArchiverStatus, Order } from "../../model/archive/archiver.ts";
import type { ArchiverSettings } from "../../model/settings/archive-settings.ts";
import { type Logger, logFault } from "../../report/log.ts";
import type { Feed } from "../play/feed.ts";
import { FileSource } from "../play/file-source.ts";
import { Player } from "../play/player.ts";
import type { Source } from "../play/source.ts";
import type { OwnRedis } from "./own-redis.ts";
import type { Served } from "./port.ts";
import { RecordingSwitch } from "./recording.ts";
import { restoreSourceOf } from "./sources.ts";

type PlayOrder = Extract<Order, { kind: "play" }>;

export class Archiver implements Served {
  readonly #settings: ArchiverSettings;
  readonly #redis: OwnRedis;
  readonly #log: Logger;
  readonly #recording: RecordingSwitch;
  #replay: { readonly order: PlayOrder; readonly source: Source; readonly player: Player } | undefined;
  #hasPlayed = false;

  constructor(settings: ArchiverSettings, redis: OwnRedis, log: Logger, terminating: AbortSignal) {
    this.#settings = settings;
    this.#redis = redis;
    this.#log = log;
    this.#recording = new RecordingSwitch(settings, redis.endpoint, (message) => log.info(message), terminating);
  }

  get hasPlayed(): boolean {
    return this.#hasPlayed;
  }

  status(): ArchiverStatus {
    const replay = this.#replay && {
      id: this.#replay.order.id,
      source: this.#replay.order.source,
      ...this.#replay.player.status,
    };
    return { podUid: this.#settings.podUid, ...this.#recording.status, replay };
  }

  obey(order: Order): void {
    const isCurrent = "id" in order && order.id === this.#replay?.order.id;
    if (order.kind === "record" || order.kind === "stop")
      this.#recording.set(order.kind === "record" ? order.owner : undefined).catch(logFault(this.#log, "the recorder failed"));
    else if (order.kind === "flush") this.#recording.flush();
    else if (order.kind === "play" && !isCurrent) this.#play(order);
    else if (order.kind === "finish" && isCurrent) this.#replay?.player.finish();
    else if (order.kind === "cancel" && isCurrent) this.#cancel();
  }

  offer(feed: Feed): boolean {
    return this.#replay?.player.offer(feed) ?? false;
  }

  /** Stores what has arrived. */
  end(): Promise<void> {
    this.#replay?.player.cancel();
    return this.#recording.end();
  }

  #play(order: PlayOrder): void {
    this.#cancel();
    const source =
      order.source === "file"
        ? new FileSource(this.#settings.workFolder, order.id)
        : restoreSourceOf(this.#settings, { ...order, source: order.source }, this.#redis.endpoint);
    this.#replay = { order, source, player: new Player(source, this.#redis.endpoint) };
    this.#hasPlayed = true;
  }

  #cancel(): void {
    const replay = this.#replay;
    this.#replay = undefined;
    replay?.player.cancel();
    if (replay?.source instanceof FileSource) replay.source.remove();
  }
}
