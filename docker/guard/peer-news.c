#define _GNU_SOURCE
#include "peer-news.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>

#include "clock.h"
#include "digest.h"
#include "task.h"

/* What `await-peers` saw before the last run of `peers`. Empty: `peers` has run for another reason since. */
static char digest[DIGEST_TEXT];
static bool has_news, has_failed;
static long news_at;

static void take_news(void) {
  if (!tasks[AWAIT_PEERS].has_ended) return;
  const char *output = finish(&tasks[AWAIT_PEERS]);
  digest[0] = '\0';
  has_failed = output == NULL || sscanf(output, "%8s", digest) != 1;
  has_news = true;
  news_at = tick;
}

static void await_news(bool is_armed) {
  if (tasks[AWAIT_PEERS].pid != 0) return;
  char argument[TEXT];
  int period = is_armed ? REFRESH_MAX : RARE_CHECK;
  snprintf(argument, sizeof argument, "%d %s", period * TICK_MS / 1000, digest);
  start(&tasks[AWAIT_PEERS], has_failed ? REFRESH_MAX : 0, argument);
}

static void stop_awaiting(void) {
  if (tasks[AWAIT_PEERS].pid != 0) kill(tasks[AWAIT_PEERS].pid, SIGKILL);
  digest[0] = '\0';
  has_news = has_failed = false;
}

long peers_interval(long unchanged, bool is_armed) {
  take_news();
  /* On a fast machine `peers` ends within one tick, so no call sees it run. */
  if (tasks[PEERS].started_at >= news_at) has_news = false;
  bool is_calm = unchanged > (is_armed ? CLOSE : REFRESH_MAX) && tasks[PEERS].status == 0;
  if (!is_calm) stop_awaiting();
  else if (has_news) return 0;
  else if (tasks[PEERS].pid == 0) await_news(is_armed);
  if (is_calm && tasks[AWAIT_PEERS].pid != 0) return LONG_MAX;
  long growing = REFRESH_MIN + unchanged / 8;
  return growing < REFRESH_MAX ? growing : REFRESH_MAX;
}
