/** The sizes of the replication backlog. Pure. */
import { MIB } from "../../../model/text/amounts.ts";

/** The default repl-backlog-size of Redis and of Valkey. */
export const STOCK_BACKLOG = { redis: MIB, valkey: 10 * MIB } as const;

export const isStockBacklog = (bytes: number): boolean => bytes === STOCK_BACKLOG.redis || bytes === STOCK_BACKLOG.valkey;

/**
 * Whether a backlog of this size would take too much of `maxmemory`, against which it counts. The boot script keeps to
 * the same share (docker/boot/config.sh: backlog_line), but it does not know a `maxmemory` from CONFIG SET.
 */
export const crowdsOutData = (backlog: string | undefined, maxmemory: string | undefined): boolean =>
  Number(maxmemory) > 0 && Number(backlog) > Number(maxmemory) / 16;
