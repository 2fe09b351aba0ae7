#define _GNU_SOURCE
#include "client.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "clock.h"

/*
 * redis-cli does not mark the end of a reply. So each request ends with `clear`, which redis-cli does not send to the
 * server, but answers with this text.
 */
static const char END_OF_REPLY[] = "\033[H\033[2J";

void open_client(struct client *client, char *address) {
  int ends[2];
  client->opened_at = tick;
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return;
  client->pid = spawn("client", address, ends[1], true);
  client->socket = ends[0];
  close(ends[1]);
  if (client->pid == 0) close(ends[0]);
}

void close_client(struct client *client) {
  if (client->pid == 0) return;
  kill(client->pid, SIGKILL);
  close(client->socket);
  client->pid = 0;
  client->length = client->taken = 0;
  client->pending[0] = '\0';
}

bool ask(struct client *client, char kind, const char *commands) {
  if (client->pid == 0 || strchr(client->pending, kind) != NULL) return false;
  char request[2 * TEXT];
  int length = snprintf(request, sizeof request, "%s\nclear\n", commands);
  if (length >= (int)sizeof request || send(client->socket, request, length, MSG_NOSIGNAL | MSG_DONTWAIT) != length) {
    close_client(client);
    return false;
  }
  strcat(client->pending, (char[]){kind, '\0'});
  return true;
}

char *next_reply(struct client *client, char *kind) {
  if (client->pending[0] == '\0') return NULL;
  client->length -= client->taken;
  memmove(client->text, client->text + client->taken, client->length);
  client->taken = 0;
  ssize_t count = recv(client->socket, client->text + client->length, sizeof client->text - client->length, MSG_DONTWAIT);
  if (count > 0) client->length += count;
  char *end = memmem(client->text, client->length, END_OF_REPLY, strlen(END_OF_REPLY));
  if (end == NULL) {
    if (count == 0 || (count < 0 && errno != EAGAIN)) close_client(client);
    return NULL;
  }
  *end = '\0';
  client->taken = end - client->text + strlen(END_OF_REPLY);
  *kind = client->pending[0];
  memmove(client->pending, client->pending + 1, sizeof client->pending - 1);
  return client->text;
}

char *await_reply(struct client *client, long deadline_ms) {
  char kind, *reply;
  while ((reply = next_reply(client, &kind)) == NULL) {
    long left_ms = deadline_ms - now_ms();
    if (client->pid == 0 || left_ms <= 0) return NULL;
    poll(&(struct pollfd){.fd = client->socket, .events = POLLIN}, 1, left_ms);
  }
  return reply;
}
