/*
 * Ends the fork of a full sync just before the kernel would kill the container (docs/design/data.md). Redis reports what
 * its fork has duplicated only every few seconds, and a full cache can use up its room in a fraction of one.
 */
#pragma once

/* `cgroup` is the folder in which the container sees its own cgroup, version 1 or 2. */
void watch_memory_of(const char *server_pid, const char *cgroup);

/* Sleeps for `ms`, and meanwhile looks at the memory: the more often, the less is left. */
void sleep_watching_memory(int ms);

/* How many forks the guard has ended. -1: it sees no memory limit, or cannot list the server's children. */
int aborted_syncs(void);
