#define _GNU_SOURCE
#include "memory.h"

#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "clock.h"

#define MIB (1024LL * 1024)
/* Cgroup version 1 shows a number near 2^63 in place of no limit. */
#define NO_LIMIT (1LL << 60)
/* The kernel's own memory for the container and the programs of a probe need this much, and a hundredth of the limit. */
#define RESERVE (3 * MIB)
/* Writes duplicate at most about this much in a millisecond. */
#define FASTEST_GROWTH MIB
/* As in redis-rdb-to-slaves. */
#define SYNC_TITLE "-rdb-to-"
/* The pauses between two looks. A full cache always has little memory left, so without a fork the pause stays cheap. */
enum { LEAST_MS_IN_FORK = 2, LEAST_MS = 20, MOST_MS = 1000 };

static int limit_file = -1, stat_file = -1, children_file = -1;
static int aborts;
static bool has_limit;

static int open_in(const char *folder, const char *name) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%s", folder, name);
  return open(path, O_RDONLY | O_CLOEXEC);
}

static char *read_text(int file, char *text, size_t size) {
  ssize_t length = pread(file, text, size - 1, 0);
  text[length > 0 ? length : 0] = '\0';
  return text;
}

void watch_memory_of(const char *server_pid, const char *cgroup) {
  limit_file = open_in(cgroup, "memory.max");
  bool is_version_1 = limit_file < 0;
  if (is_version_1) limit_file = open_in(cgroup, "memory/memory.limit_in_bytes");
  stat_file = open_in(cgroup, is_version_1 ? "memory/memory.stat" : "memory.stat");
  char task[64];
  snprintf(task, sizeof task, "/proc/%s/task/%s", server_pid, server_pid);
  children_file = open_in(task, "children");
}

/* The memory that the kernel cannot reclaim. The cgroup's total would include the page cache, which fills any limit. */
static long long used_bytes(void) {
  static const char *const KEYS[] = {"\nactive_anon ", "\ninactive_anon ", "\nunevictable ", "\nsock "};
  char text[8192] = "\n";
  read_text(stat_file, text + 1, sizeof text - 1);
  long long sum = 0;
  for (size_t i = 0; i < sizeof KEYS / sizeof *KEYS; i++) {
    const char *line = strstr(text, KEYS[i]);
    if (line != NULL) sum += atoll(line + strlen(KEYS[i]));
  }
  return sum;
}

/* The child that sends a snapshot to replicas, which its title shows. 0: there is none. The user's own saves are not ours. */
static pid_t sync_fork(void) {
  char children[1024], title[2048], folder[32];
  char *next = read_text(children_file, children, sizeof children);
  for (pid_t child; (child = strtol(next, &next, 10)) > 0;) {
    snprintf(folder, sizeof folder, "/proc/%d", child);
    int file = open_in(folder, "cmdline");
    if (file < 0) continue;
    ssize_t length = read(file, title, sizeof title);
    close(file);
    /* The title is not the first word if a dynamic loader has started the server. */
    if (length > 0 && memmem(title, length, SYNC_TITLE, strlen(SYNC_TITLE)) != NULL) return child;
  }
  return 0;
}

static void abort_sync(pid_t child, long long used, long long limit) {
  static pid_t aborted;
  /* Redis itself ends a child with this signal, so it does not count as a failed save, which would stop the writes. */
  if (child == aborted || kill(child, SIGUSR1) != 0) return;
  aborted = child;
  aborts++;
  fprintf(stderr, "redis-ha: CopyBrokenOff: the guard has aborted a full sync, because the container uses %lld of %lld MiB\n",
          used / MIB, limit / MIB);
}

/* Returns the time until the next look, in ms. */
static long look(void) {
  char text[32];
  /* The limit is read each time, because a pod can be resized in place. The word `max` gives 0. */
  long long limit = atoll(read_text(limit_file, text, sizeof text));
  has_limit = limit > 0 && limit < NO_LIMIT && stat_file >= 0 && children_file >= 0;
  if (!has_limit) return MOST_MS;
  long long used = used_bytes(), left = limit - limit / 100 - RESERVE - used;
  long safe_ms = left / FASTEST_GROWTH;
  if (safe_ms >= TICK_MS) return safe_ms < MOST_MS ? safe_ms : MOST_MS;
  pid_t child = sync_fork();
  if (child != 0 && left <= 0) abort_sync(child, used, limit);
  long least_ms = child == 0 ? LEAST_MS : LEAST_MS_IN_FORK;
  return safe_ms > least_ms ? safe_ms : least_ms;
}

void sleep_watching_memory(int ms) {
  static long look_at;
  long end = now_ms() + ms;
  for (long now; (now = now_ms()) < end;) {
    if (now >= look_at) look_at = now + look();
    usleep(((look_at < end ? look_at : end) - now) * 1000);
  }
}

int aborted_syncs(void) { return has_limit ? aborts : -1; }
