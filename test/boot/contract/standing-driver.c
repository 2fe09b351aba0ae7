/*
 * Runs the real docker/guard/standing.c with stand-ins for its clock, its server and its task (real-pod.ts). Each line of
 * the input is an event. The output has a line for each effect, and then `done`. In both, `|` stands for a line break.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clock.h"
#include "server.h"
#include "standing.h"
#include "task.h"

long tick;
struct task tasks[TASKS];
static char verdict[TEXT];

static void print_effect(const char *kind, const char *text) {
  printf("%s ", kind);
  for (; *text != '\0'; text++) putchar(*text == '\n' ? '|' : *text);
  putchar('\n');
}

long now_ms(void) { return tick * TICK_MS; }

bool start(struct task *task, long interval, char *argument) {
  if (tick - task->started_at < interval) return false;
  task->started_at = tick;
  print_effect("task", argument);
  return true;
}

char *finish(struct task *task) {
  if (!task->has_ended) return NULL;
  task->has_ended = false;
  return verdict;
}

bool ask_with_replication(enum subject subject, const char *commands) {
  (void)subject;
  print_effect("ask", commands);
  return true;
}

void show_standing(const char *standing) { print_effect("standing", standing); }

void watch_replies(void) {}

int write_report_command(char *line) { return line[0] = '\0'; }

long number_after(const char *text, const char *key) {
  const char *found = strstr(text, key);
  return found == NULL ? 0 : atol(found + strlen(key));
}

static void take_event(const char *kind, const char *text) {
  if (strcmp(kind, "tick") == 0) {
    char own_ip[TEXT];
    int is_apart, needed;
    sscanf(text, "%s %d %d", own_ip, &is_apart, &needed);
    tick++;
    keep_standing((struct situation){.own_ip = own_ip, .is_apart = is_apart, .needed = needed, .may_start_tasks = true});
  } else if (strcmp(kind, "verdict") == 0) {
    strcpy(verdict, text);
    tasks[STANDING].has_ended = true;
  } else {
    note_replication(text, strcmp(kind, "reply") == 0);
  }
}

int main(void) {
  for (char line[TEXT]; fgets(line, sizeof line, stdin) != NULL; fflush(stdout)) {
    for (char *bar = line; (bar = strchr(bar, '|')) != NULL;) *bar = '\n';
    char *text = line, *kind = strsep(&text, " ");
    take_event(kind, text);
    puts("done");
  }
}
