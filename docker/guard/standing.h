/*
 * Keeps this pod's server out of elections while it may lack the history of the last master that took writes
 * (docs/design/failover.md). Sentinel compares offsets and never histories, so the server must step down by itself.
 */
#pragma once

#include <stdbool.h>

/* What the guard knows about its pod in this tick. */
struct situation {
  const char *own_ip;
  /* The other pods could elect a master without this server: it reaches too few of them, or it is stopped. */
  bool is_apart;
  /* How many replicas a master of this group needs. 0: not known. */
  int needed;
  /* How many peers are connected. A change is a reason to ask the sentinels again soon. */
  int connected;
  bool may_start_tasks;
};

/* Sends the commands and starts the task that are due in this tick. */
void keep_standing(struct situation situation);

/* Takes a reply that ends with INFO replication. `is_own`: it answers a request of keep_standing. */
void note_replication(const char *reply, bool is_own);
