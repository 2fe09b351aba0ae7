/*
 * The task `peers` starts many programs. In a calm group it therefore runs only when the task `await-peers` has ended,
 * which sleeps until the answer of `peers` may be another one.
 */
#pragma once

#include <stdbool.h>

/*
 * Returns how many ticks after its last start the task `peers` is due. Call it in each tick.
 * `unchanged`: for how many ticks the peers and their connections have stayed the same.
 */
long peers_interval(long unchanged, bool is_armed);
