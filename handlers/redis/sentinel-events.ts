/**
 * Subscribes to all events of one sentinel. Each event wakes the loop (docs/architecture.md, "The loop of a group").
 * redis-ha keeps only two values from the events: the server that is being promoted, and the highest epoch
 * (sentinel-hints.ts).
 */
import type { Address } from "../../model/facts.ts";
import { copyOf } from "../../model/text/short.ts";
import { Link, type LinkOptions } from "./link.ts";

export interface SentinelEvent {
  readonly channel: string;
  readonly message: string;
}

/** Only this many characters of a message are parsed. Real messages are short, but a hostile server's may be huge. */
const MESSAGE_CHARS = 2048;

/**
 * Reads the group's name and the address of the replica that Sentinel is promoting.
 * Example message: `slave 10.0.0.2:6379 10.0.0.2 6379 @ ns.cache 10.0.0.1 6379`.
 */
export function candidateOf(message: string): { name: string; address: Address } | undefined {
  const words = message.slice(0, MESSAGE_CHARS).split(" ");
  const at = words.indexOf("@");
  const [type, , ip, port] = words;
  const name = words[at + 1];
  if (type !== "slave" || ip === undefined || port === undefined || at < 0 || name === undefined) return undefined;
  return { name, address: { ip: copyOf(ip), port: Number(port) } };
}

/** The epoch in `+new-epoch 7` or `+vote-for-leader RUNID 7`; undefined for other events. */
export function epochOf(event: SentinelEvent): number | undefined {
  const words = event.message.slice(0, MESSAGE_CHARS).split(" ");
  const text = event.channel === "+new-epoch" ? words[0] : event.channel === "+vote-for-leader" ? words[1] : undefined;
  const epoch = Number(text);
  return text === undefined || !Number.isSafeInteger(epoch) || epoch < 0 ? undefined : epoch;
}

/** Opens a connection, and sends PSUBSCRIBE * each time it connects. The caller must close the returned link. */
export function listen({
  onEvent,
  ...options
}: Pick<LinkOptions, "host" | "port" | "cpu" | "replies" | "passwords" | "tls" | "owner" | "onChange"> & {
  onEvent: (event: SentinelEvent) => void;
}): Link {
  return new Link({
    ...options,
    name: "redis-ha-events",
    onUp: (redis) => {
      redis.on("pmessage", (_pattern: string, channel: string, message: string) => onEvent({ channel, message }));
      redis.psubscribe("*").catch(() => redis.disconnect());
    },
  });
}
