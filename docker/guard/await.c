#define _GNU_SOURCE
#include "await.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "clock.h"
#include "digest.h"

/* A server that does not answer within this time counts as silent. */
enum { ANSWER_MS = 500 };

/* Returns how much of a reply matters. The offsets in ROLE change all the time, and so does a link that is not up. */
static size_t steady_length(const char *reply) {
  if (strncmp(reply, "master\n", 7) == 0) return 7;
  static const char *const NOT_UP[] = {"\nconnect\n", "\nconnecting\n", "\nhandshake\n"};
  for (size_t i = 0; i < sizeof NOT_UP / sizeof *NOT_UP; i++)
    if (strstr(reply, NOT_UP[i]) != NULL) return strstr(reply, NOT_UP[i]) - reply;
  return strlen(reply);
}

static unsigned add_reply(unsigned digest, struct client *client, long deadline_ms) {
  const char *reply = await_reply(client, deadline_ms);
  if (reply == NULL) return digest;
  return add_to_digest(digest, reply, steady_length(reply));
}

int await_change(int seconds, const char *before, char **sources, int count) {
  struct client *clients = calloc(count, sizeof *clients);
  if (clients == NULL) return 1;
  for (int i = 0; i < count; i++)
    if (sources[i][0] != '/') open_client(&clients[i], sources[i]);
  char text[DIGEST_TEXT];
  long asked_ms = now_ms(), end_ms = asked_ms + seconds * 1000L;
  do {
    long left_ms = asked_ms + 1000 - now_ms();
    if (left_ms > 0) poll(NULL, 0, left_ms);
    asked_ms = now_ms();
    for (int i = 0, command = 0; i < count; i++) {
      sscanf(sources[i], "%*s %*s %n", &command);
      if (sources[i][0] != '/') ask(&clients[i], '?', sources[i] + command);
    }
    unsigned digest = EMPTY_DIGEST;
    for (int i = 0; i < count; i++)
      digest = sources[i][0] == '/' ? add_file(digest, sources[i]) : add_reply(digest, &clients[i], asked_ms + ANSWER_MS);
    sprintf(text, "%08x", digest);
  } while (strcmp(text, before) == 0 && asked_ms < end_ms);
  for (int i = 0; i < count; i++) close_client(&clients[i]);
  puts(text);
  return 0;
}
