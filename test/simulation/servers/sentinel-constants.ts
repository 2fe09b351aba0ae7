/** These constants come from sentinel.c in the Redis source code. */

export const HELLO = "__sentinel__:hello";
/** The periods of a sentinel, in ms (sentinel.c, lines 84 to 103). */
export const PERIOD = { info: 10_000, ping: 1000, ask: 1000, publish: 2000, tilt: 30_000, tiltTrigger: 2000, reconnect: 15_000 };
