/*
 * A connection to a server that stays open. The image's own redis-cli holds it, and so handles TLS and
 * the login. The task `client` starts that program, which then reads commands from standard input.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "task.h"

struct client {
  pid_t pid; /* 0: closed */
  int socket;
  long opened_at;
  char pending[8]; /* the kinds of the unanswered requests, the oldest first */
  size_t length, taken;
  char text[8 * TEXT];
};

/* `address` is `HOST PORT`, or NULL for the Redis of this pod. */
void open_client(struct client *client, char *address);

void close_client(struct client *client);

/* Sends lines of commands, unless a request of this kind is still unanswered. Returns whether it sent them. */
bool ask(struct client *client, char kind, const char *commands);

/*
 * Returns what redis-cli printed for the oldest request, errors included, and stores its kind. Returns NULL if that is
 * not complete yet. Never waits. The next call overwrites the text.
 */
char *next_reply(struct client *client, char *kind);

/* Like next_reply, but waits until now_ms() reaches the deadline. */
char *await_reply(struct client *client, long deadline_ms);
