#define _GNU_SOURCE
#include "standing.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clock.h"
#include "server.h"
#include "task.h"

/* HA_PLACEHOLDER_PORT in boot/lib.sh: a server without a master replicates from this port of its own pod. */
enum { PLACEHOLDER_PORT = 6378 };
enum { NO_EPOCH = -1, NO_OFFSET = -1 };

/* The server's last INFO replication. */
static struct replication {
  bool is_known, is_master, is_linked, follows_placeholder;
  char master[INET6_ADDRSTRLEN];
  long priority;
  /* The replicas that have their copy, and those of them that have acknowledged it. An archiver is not counted. */
  int online, acknowledging;
} seen;

static struct {
  /* The pod was apart from its group, and the sentinels have not confirmed since that the server missed no master. */
  bool is_cut_off;
  /* A full copy has begun, and the server has not caught up since. */
  bool is_copying;
  /* The server was the master, and this guard made it follow the placeholder. */
  bool has_resigned;
  bool must_resign, must_resume, must_note_epoch, must_wake_handlers;
  /* The master at the time of the cut, and its epoch. While the sentinels name both, no other master has taken writes. */
  char former_master[INET6_ADDRSTRLEN];
  long former_epoch;
  /* The offset that the master had when the link came up. The server has caught up when it reaches this offset. */
  long target_offset;
} out = {.former_master = "-", .former_epoch = NO_EPOCH, .target_offset = NO_OFFSET};

/* The replica-priority that this guard has replaced by 0. 0: there is nothing to restore. */
static long saved_priority;
/* This guard has switched replica-serve-stale-data off, and must switch it on again. */
static bool has_stopped_stale_reads;
static enum request { RESIGN, RESUME, WITHDRAW, RESTORE, SERVE_STALE } pending;
/* Whether min-replicas-to-write must be checked, and its value. -1: not read yet. */
static bool must_check_minimum;
static long minimum;
static int needed_replicas;
static long master_since, changed_at;
/* Something has changed since the running task was started, so its verdict does not count. */
static bool is_verdict_outdated;

static bool is_out(void) { return out.is_cut_off || out.is_copying; }

static void publish_standing(void) {
  show_standing(out.has_resigned ? "resigned" : out.is_copying ? "copying" : out.is_cut_off ? "cut-off" : "good");
}

static void note_change(void) {
  changed_at = tick;
  is_verdict_outdated = true;
}

static void rejoin(const char *why) {
  if (is_out()) fprintf(stderr, "redis-ha: the guard lets this server take part in elections again, because %s\n", why);
  out = (__typeof__(out)){.former_master = "-", .former_epoch = NO_EPOCH, .target_offset = NO_OFFSET};
  note_change();
}

static struct replication parse_replication(const char *reply) {
  struct replication now = {.is_known = true, .is_master = strstr(reply, "\nrole:master") != NULL};
  now.is_linked = strstr(reply, "\nmaster_link_status:up") != NULL;
  now.follows_placeholder = number_after(reply, "\nmaster_port:") == PLACEHOLDER_PORT;
  now.priority = number_after(reply, "\nslave_priority:");
  const char *host = strstr(reply, "\nmaster_host:");
  if (host != NULL) sscanf(host, "\nmaster_host:%45[^ \r\n]", now.master);
  for (const char *line = reply; (line = strstr(line, ",port=")) != NULL; line++) {
    long port, offset;
    if (sscanf(line, ",port=%ld,state=online,offset=%ld", &port, &offset) != 2 || port < 0) continue;
    now.online++;
    now.acknowledging += offset > 0;
  }
  return now;
}

static void take_own_reply(const char *reply) {
  long priority = number_after(reply, "replica-priority\n");
  if ((pending == RESIGN || pending == WITHDRAW) && priority > 0) saved_priority = priority;
  if (pending == RESTORE && priority > 0) saved_priority = 0;
  if (strstr(reply, "replica-serve-stale-data\nyes") != NULL) has_stopped_stale_reads = pending == RESIGN;
  if (strstr(reply, "min-replicas-to-write\n") != NULL) minimum = number_after(reply, "min-replicas-to-write\n");
}

/* The full sync of a former master can replace its files within a second, which is too soon for the watcher. */
static void keep_files(void) {
  if (!has_claims()) return;
  finish(&tasks[KEEP_FILES]);
  start(&tasks[KEEP_FILES], REPEAT, NULL);
}

void note_replication(const char *reply, bool is_own) {
  if (is_own) take_own_reply(reply);
  struct replication before = seen;
  seen = parse_replication(reply);
  if (seen.is_master && !before.is_master) {
    master_since = tick;
    if (before.is_known) rejoin("it has become the master");
  }
  /* After a switchover the link is up at once. */
  if (before.is_master && !seen.is_master && !seen.is_linked) keep_files();
  if (!seen.is_master) out.must_resign = false;
  if (!seen.is_master && !seen.follows_placeholder) out.has_resigned = false;
  if (seen.is_linked != before.is_linked || strcmp(seen.master, before.master) != 0) {
    out.target_offset = NO_OFFSET;
    note_change();
  }
  /* The replicas that arrive right after a change of master are counted by the handlers, who know which of them stay. */
  bool has_gained = seen.online + seen.acknowledging > before.online + before.acknowledging;
  if (seen.is_master && has_gained && before.acknowledging < needed_replicas && tick - master_since >= SETTLED) {
    must_check_minimum = true;
    minimum = -1;
  }
  publish_standing();
}

static void step_down(const char *own_ip) {
  static long apart_since;
  static long last_apart_tick = -2;
  if (tick - last_apart_tick > 1 || !seen.is_master) apart_since = now_ms();
  last_apart_tick = tick;
  if (seen.is_master && now_ms() - apart_since >= RESIGN_AFTER * TICK_MS) out.must_resign = true;
  out.must_resume = false;
  note_change();
  if (out.is_cut_off) return;
  out.is_cut_off = true;
  fputs("redis-ha: the guard keeps this server out of elections, because it is stopped or cut off from its group\n", stderr);
  if (out.is_copying) return;
  snprintf(out.former_master, sizeof out.former_master, "%s", seen.is_master ? own_ip : seen.master);
  out.must_note_epoch = true;
}

static void begin_copy(void) {
  fputs("redis-ha: the guard keeps this server out of elections until its full sync is complete\n", stderr);
  out.is_copying = out.must_wake_handlers = true;
  out.former_epoch = NO_EPOCH;
  note_change();
}

/* Carries out what the task `standing` has printed (boot/standing.sh). */
static void take_verdict(const char *verdict) {
  if (sscanf(verdict, "epoch %ld", &out.former_epoch) == 1 || is_verdict_outdated) return;
  if (sscanf(verdict, "behind %ld", &out.target_offset) == 1) return;
  if (strcmp(verdict, "copying\n") == 0 && !out.is_copying) begin_copy();
  if (strcmp(verdict, "replaced\n") == 0 && seen.is_master) out.must_resign = true;
  if (strcmp(verdict, "caught-up\n") == 0) rejoin("it has the data of the master");
  if (strcmp(verdict, "unchanged\n") != 0) return;
  if (out.has_resigned) out.must_resume = true;
  else rejoin("the sentinels still name the same master");
}

/* Returns the question for the task `standing`, or NULL if there is none. */
static const char *next_question(bool is_apart) {
  if (out.must_note_epoch) return "epoch";
  if (out.must_wake_handlers) return "wake";
  if (is_apart || (out.is_copying && !seen.is_linked)) return NULL;
  if (is_out()) return out.has_resigned ? "resume" : "rejoin";
  return seen.is_master || seen.is_linked || seen.follows_placeholder ? NULL : "copying";
}

static void ask_task(bool is_apart) {
  const char *question = next_question(is_apart);
  if (question == NULL) return;
  char argument[TEXT];
  snprintf(argument, sizeof argument, "%s %s %ld %ld", question, out.former_master, out.former_epoch, out.target_offset);
  /* The task starts several programs, so it runs less often while nothing changes. */
  long interval = REPEAT + (tick - changed_at) / 8;
  if (out.must_note_epoch || out.must_wake_handlers) interval = 0;
  if (!start(&tasks[STANDING], interval < VERDICT_MAX ? interval : VERDICT_MAX, argument)) return;
  is_verdict_outdated = false;
  if (out.must_note_epoch) out.must_note_epoch = false;
  else out.must_wake_handlers = false;
}

static bool request(enum request kind, const char *commands) {
  if (!ask_with_replication(ABOUT_STANDING, commands)) return false;
  pending = kind;
  return true;
}

/* The report comes first, so that nobody else takes the priority of 0 for theirs, or the server for one that has restarted. */
static bool withdraw(enum request kind, const char *more_commands) {
  char commands[2 * TEXT];
  publish_standing();
  int length = write_report_command(commands);
  snprintf(commands + length, sizeof commands - length, "config get replica-priority\nconfig set replica-priority 0%s", more_commands);
  return request(kind, commands);
}

/*
 * A master's INFO has no priority, so Sentinel assumes 100. Only as a replica can the server refuse to be elected.
 * Its clients have asked for the master, whose data may be elsewhere now, so it answers no reads either.
 */
static void resign(void) {
  bool had_resigned = out.has_resigned;
  if (!had_resigned) keep_files();
  out.has_resigned = true;
  const char *host = getenv("REDIS_HA_PLACEHOLDER_HOST");
  char commands[TEXT / 2];
  snprintf(commands, sizeof commands,
           "\nconfig get replica-serve-stale-data\nconfig set replica-serve-stale-data no\nreplicaof %.45s %d",
           host != NULL ? host : "127.0.0.1", PLACEHOLDER_PORT);
  if (!withdraw(RESIGN, commands)) out.has_resigned = had_resigned;
  else if (!had_resigned) fputs("redis-ha: the guard makes this master a replica, because the other pods may replace it\n", stderr);
}

static void resume(void) {
  if (!request(RESUME, "replicaof no one")) return;
  out.must_resume = false;
  fputs("redis-ha: the guard makes this server the master again, because most sentinels still name and reach it\n", stderr);
}

/*
 * The handlers lower min-replicas-to-write while no replica can be elected. It must rise as soon as one can, even if
 * this master is cut off from the handlers at that moment.
 */
static void check_minimum(void) {
  int wanted = seen.online < needed_replicas ? seen.online : needed_replicas;
  if (!seen.is_master || minimum >= wanted) {
    must_check_minimum = false;
  } else if (minimum < 0) {
    ask_with_replication(ABOUT_MINIMUM, "config get min-replicas-to-write");
  } else {
    char commands[TEXT];
    sprintf(commands, "config set min-replicas-to-write %d\nconfig get min-replicas-to-write", wanted);
    if (ask_with_replication(ABOUT_MINIMUM, commands))
      fprintf(stderr, "redis-ha: the guard raises min-replicas-to-write to %d\n", wanted);
  }
}

/* Sends the most urgent command. Each is repeated until a reply shows its effect. */
static void send_commands(void) {
  /* When the link is up, the watcher gives a new server its first priority. Do not take that away again. */
  bool must_withdraw = out.is_cut_off || (out.is_copying && !seen.is_linked);
  if (out.must_resign) {
    resign();
  } else if (out.must_resume && out.has_resigned) {
    resume();
  } else if (must_withdraw && seen.priority > 0) {
    if (withdraw(WITHDRAW, "")) saved_priority = seen.priority;
  } else if (!is_out() && saved_priority > 0) {
    char commands[TEXT];
    sprintf(commands, "config set replica-priority %ld\nconfig get replica-priority", saved_priority);
    request(RESTORE, commands);
  } else if (!is_out() && has_stopped_stale_reads) {
    request(SERVE_STALE, "config set replica-serve-stale-data yes\nconfig get replica-serve-stale-data");
  } else if (must_check_minimum) {
    check_minimum();
  }
}

void keep_standing(struct situation situation) {
  static int connected;
  if (!seen.is_known) return;
  needed_replicas = situation.needed;
  if (situation.connected != connected) changed_at = tick;
  connected = situation.connected;
  if (situation.is_apart) step_down(situation.own_ip);
  const char *verdict = finish(&tasks[STANDING]);
  if (verdict != NULL) take_verdict(verdict);
  send_commands();
  publish_standing();
  if (situation.may_start_tasks) ask_task(situation.is_apart);
  if (is_out()) watch_replies();
}
