/* The clocks and the time limits of the guard. */
#pragma once

enum { TICK_MS = 100 };
/* Time limits, all in ticks. `npm run manifests` copies most from model/timing/guard.ts, which has their reasons. */
enum { LATE = 3, ISOLATED = 5, LOST = 8, CLOSE = 50, STOPPED = 10, WORKING = 10, BUSY = 30, REPEAT = 2, CONNECT = 10 };
enum { REFRESH_MIN = 10, REFRESH_MAX = 300, REFRESH_DELAY = 5 };
/* How long one CLIENT PAUSE lasts, and how often the connection to Redis is checked if the guard can arm, or cannot. */
enum { PAUSE = 10, CHECK = 10, RARE_CHECK = 50 };
/* The limits of standing.c. VERDICT_MAX is the longest time between two runs of its task. */
enum { RESIGN_AFTER = 10, REPLICA_CHECK = 3, SETTLED = 20, VERDICT_MAX = 30 };

/* Counts the passes of the main loop. */
extern long tick;

long now_ms(void);
