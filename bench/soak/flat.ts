/** Checks that a process's memory and its number of connections do not grow over time. Pure. */

/** One measurement of a process. */
export interface Sample {
  /** ms since 1970 */
  readonly at: number;
  readonly rssMiB: number;
  /** open sockets of all kinds */
  readonly sockets: number;
  /** there was no fault in the cluster at that moment */
  readonly calm: boolean;
}

export interface Flat {
  readonly minutes: number;
  /** the lowest memory in the first and in the last bucket (see BUCKET_MS) after the warm-up, in MiB */
  readonly rssFrom: number;
  readonly rssTo: number;
  readonly rssMost: number;
  /** the memory growth, in MiB per hour: a linear regression over the minimum of each bucket */
  readonly rssPerHour: number;
  /**
   * the median number of open sockets in the first third (`socketsFrom`) and the last third (`socketsTo`) of the
   * samples. Samples taken during faults are ignored
   */
  readonly socketsFrom: number;
  readonly socketsTo: number;
  readonly memoryFlat: boolean;
  readonly connectionsFlat: boolean;
}

/** The warm-up, in ms. Its measurements are ignored, because the process still loads code and its heap still grows. */
const WARM_UP_MS = 180_000;
/** The minimum time that the samples after the warm-up must cover, in ms. */
const MIN_MS = 300_000;
/**
 * Samples are grouped into buckets of this length, in ms. Garbage collection runs at least once per bucket, so a
 * bucket's minimum shows the memory that is really in use.
 */
const BUCKET_MS = 60_000;
/**
 * The maximum allowed memory growth over the measured time, in MiB. For example, a leak of 100 KiB for each fault
 * exceeds this limit after about 120 measured faults.
 */
export const MAX_GROWTH_MIB = 12;
/**
 * How many more sockets may be open at the end than at the start. The margin allows for connections to pods that have
 * just started or ended, and for a request in progress.
 */
export const MAX_SOCKETS_MORE = 4;

/**
 * Checks the samples of one process for growth. Returns undefined if they cover less than `leastMs` after the warm-up.
 * @param warmUpMs the time at the beginning that is ignored
 */
export function judgeFlat(samples: readonly Sample[], warmUpMs = WARM_UP_MS, leastMs = MIN_MS): Flat | undefined {
  const startedAt = samples[0]?.at ?? 0;
  const warm = samples.filter(({ at }) => at - startedAt >= warmUpMs);
  const [first, last] = [warm[0], warm.at(-1)];
  if (first === undefined || last === undefined || last.at - first.at < leastMs) return undefined;
  const buckets = lowest(warm, first.at);
  const perMs = slope(buckets);
  const span = last.at - first.at;
  const calm = warm.filter((one) => one.calm).map(({ sockets }) => sockets);
  const third = Math.max(1, Math.floor(calm.length / 3));
  const [socketsFrom, socketsTo] = [median(calm.slice(0, third)), median(calm.slice(-third))];
  return {
    minutes: round(span / 60_000),
    rssFrom: buckets[0]?.value ?? 0,
    rssTo: buckets.at(-1)?.value ?? 0,
    rssMost: Math.max(...warm.map(({ rssMiB }) => rssMiB)),
    rssPerHour: round(perMs * 3_600_000),
    socketsFrom,
    socketsTo,
    memoryFlat: perMs * span <= MAX_GROWTH_MIB,
    connectionsFlat: calm.length >= 3 && socketsTo - socketsFrom <= MAX_SOCKETS_MORE,
  };
}

interface Point {
  readonly at: number;
  readonly value: number;
}

function lowest(samples: readonly Sample[], from: number): Point[] {
  const found = new Map<number, Point>();
  for (const { at, rssMiB } of samples) {
    const bucket = Math.floor((at - from) / BUCKET_MS);
    const lowestSoFar = found.get(bucket);
    if (lowestSoFar === undefined || rssMiB < lowestSoFar.value) found.set(bucket, { at, value: rssMiB });
  }
  return [...found.values()];
}

/** The slope by least squares, per ms. */
function slope(points: readonly Point[]): number {
  const count = points.length;
  const meanAt = points.reduce((sum, { at }) => sum + at, 0) / count;
  const meanValue = points.reduce((sum, { value }) => sum + value, 0) / count;
  const numerator = points.reduce((sum, { at, value }) => sum + (at - meanAt) * (value - meanValue), 0);
  const denominator = points.reduce((sum, { at }) => sum + (at - meanAt) ** 2, 0);
  return denominator === 0 ? 0 : numerator / denominator;
}

function median(values: readonly number[]): number {
  return [...values].sort((one, other) => one - other)[Math.floor(values.length / 2)] ?? 0;
}

const round = (value: number): number => Math.round(value * 10) / 10;
