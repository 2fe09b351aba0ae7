#define _GNU_SOURCE
#include "rest.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "client.h"
#include "clock.h"
#include "digest.h"

/* Long enough for a server under load and a CPU limit. */
enum { ANSWER_MS = 3000 };

/*
 * The fields by which the watcher and the task `peers` decide, each with the text that ends it. All others, such as
 * offsets and ages, change in a calm group too.
 */
static const struct field {
  const char *start, *end;
} STEADY_FIELDS[] = {
    /* INFO replication */
    {"\nrole:", "\n"},
    {"\nmaster_host:", "\n"},
    {"\nmaster_port:", "\n"},
    {"\nmaster_link_status:", "\n"},
    {":ip=", ",offset="},
    /* INFO persistence, and CLIENT LIST of the master's link (copy-file.sh) */
    {"\nrdb_last_save_time:", "\n"},
    {"\nid=", " addr="},
    /* CONFIG GET */
    {"min-replicas-to-write\n", "\n"},
    {"min-replicas-max-lag\n", "\n"},
    {" guard=armed", " "},
    /* SENTINEL MASTER and SENTINEL SENTINELS */
    {"\nip\n", "\n"},
    {"\nquorum\n", "\n"},
};

/* Adds up the digests of the fields, because the order of a list means nothing. */
static unsigned digest_of_steady_fields(const char *reply) {
  unsigned sum = 0;
  for (size_t i = 0; i < sizeof STEADY_FIELDS / sizeof *STEADY_FIELDS; i++) {
    struct field field = STEADY_FIELDS[i];
    for (const char *start = reply; (start = strstr(start, field.start)) != NULL; start++) {
      const char *end = strstr(start + strlen(field.start), field.end);
      if (end != NULL) sum += add_to_digest(EMPTY_DIGEST, start, end - start);
    }
  }
  return sum;
}

/* Writes the present digest to `text`. Returns whether the reply has come. */
static bool read_digest(struct client *client, const char *commands, char **files, char *text) {
  ask(client, '?', commands);
  const char *reply = await_reply(client, now_ms() + ANSWER_MS);
  if (reply == NULL) return false;
  unsigned digest = digest_of_steady_fields(reply);
  for (; *files != NULL; files++) digest = add_file(digest, *files);
  sprintf(text, "%08x", digest);
  return true;
}

int rest_until_change(int period_s, int seconds, const char *before, const char *commands, char **files) {
  static struct client client;
  char text[DIGEST_TEXT];
  long end_ms = now_ms() + seconds * 1000L;
  pid_t caller = getppid();
  sleep(1);
  open_client(&client, NULL);
  bool has_reply = read_digest(&client, commands, files, text);
  while (has_reply && strcmp(text, before) == 0 && now_ms() < end_ms && getppid() == caller) {
    sleep(period_s);
    has_reply = read_digest(&client, commands, files, text);
  }
  close_client(&client);
  if (has_reply) puts(text);
  return has_reply ? 0 : 1;
}
