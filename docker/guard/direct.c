#define _GNU_SOURCE
#include "direct.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "clock.h"
#include "task.h"

/* HA_SYSTEM_USER in boot/lib.sh */
static const char SYSTEM_USER[] = "redis-ha";
/* The kernel accepts a connection within the pod at once, unless the server's queue is full. */
enum { CONNECT_MS = 10 };
enum { LOGIN = '\0', MAX_PENDING = 8, BUFFER = 16 * TEXT };

static int connection = -1;
/* The earliest tick for a new connection. The server starts after the guard, so even the first one waits. */
static long connects_at = CHECK;
/* As in the function `cli` of boot/lib.sh, a server that refuses the system user gets the login of `default`. */
static bool logs_in_as_default;

/* The unanswered requests, the oldest first. */
static struct {
  char kind;
  int commands;
} pending[MAX_PENDING];
static int pending_count;

static char received[BUFFER];
static size_t received_length;

static const char *variable(const char *name, const char *otherwise) {
  const char *value = getenv(name);
  return value != NULL && value[0] != '\0' ? value : otherwise;
}

bool can_ask_directly(void) {
  static int answer = -1;
  if (answer < 0) answer = variable("REDIS_HA_PORT", NULL) != NULL && variable("REDIS_HA_TLS_FOLDER", NULL) == NULL;
  return answer;
}

static void disconnect(void) {
  if (connection >= 0) close(connection);
  connection = -1;
  received_length = 0;
}

static bool send_request(char kind, int commands, const char *bytes, int length) {
  if (send(connection, bytes, length, MSG_NOSIGNAL) != length) {
    disconnect();
    return false;
  }
  pending[pending_count].kind = kind;
  pending[pending_count++].commands = commands;
  return true;
}

static bool log_in(void) {
  const char *user = SYSTEM_USER, *password = variable("REDIS_HA_SYSTEM_PASSWORD", NULL);
  if (password == NULL || logs_in_as_default) {
    user = "default";
    password = variable("REDISCLI_AUTH", variable("VALKEYCLI_AUTH", NULL));
  }
  if (password == NULL) return true;
  char *request;
  int length = asprintf(&request, "*3\r\n$4\r\nAUTH\r\n$%zu\r\n%s\r\n$%zu\r\n%s\r\n", strlen(user), user, strlen(password), password);
  if (length < 0) return false;
  bool is_sent = send_request(LOGIN, 1, request, length);
  free(request);
  return is_sent;
}

static bool reconnect(void) {
  /* The caller must first learn which requests the last connection has lost. */
  if (pending_count > 0 || tick < connects_at) return false;
  connects_at = tick + REPEAT;
  struct addrinfo *to, hints = {.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
  if (getaddrinfo(variable("REDIS_HA_LOCAL", "127.0.0.1"), getenv("REDIS_HA_PORT"), &hints, &to) != 0) return false;
  connection = socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  bool has_begun = connect(connection, to->ai_addr, to->ai_addrlen) == 0 || errno == EINPROGRESS;
  freeaddrinfo(to);
  if (has_begun && poll(&(struct pollfd){.fd = connection, .events = POLLOUT}, 1, CONNECT_MS) > 0 && log_in()) return true;
  disconnect();
  return false;
}

bool ask_directly(char kind, const char *commands) {
  for (int i = 0; i < pending_count; i++)
    if (pending[i].kind == kind) return false;
  /* Redis takes such lines as inline commands, with the quoting of redis-cli. */
  char request[2 * TEXT];
  int length = snprintf(request, sizeof request, "%s\n", commands), lines = 0;
  if (length >= (int)sizeof request || pending_count == MAX_PENDING) return false;
  /* An empty line gets no reply. */
  for (int i = 1; i < length; i++) lines += request[i] == '\n' && request[i - 1] != '\n';
  return (connection >= 0 || reconnect()) && send_request(kind, lines, request, length);
}

/*
 * Writes the first `values` replies (RESP2) of `received` as lines, which are always shorter. Returns how many bytes it
 * has read, or 0 if the replies are not complete.
 */
static size_t decode(long values, char *text) {
  const char *next = received, *end = received + received_length;
  for (; values > 0; values--) {
    const char *line_end = memmem(next, end - next, "\r\n", 2), *value = next + 1;
    if (line_end == NULL || line_end == next) return 0;
    char type = *next;
    long length = type == '*' || type == '$' ? atol(value) : line_end - value;
    next = line_end + 2;
    if (length > BUFFER) return 0;
    if (type == '*') {
      values += length > 0 ? length : 0;
      continue;
    }
    if (type == '$' && length >= 0) {
      if (end - next < length + 2) return 0;
      value = next;
      next += length + 2;
    }
    if (length > 0) text = mempcpy(text, value, length);
    *text++ = '\n';
  }
  *text = '\0';
  return next - received;
}

/* Moves the replies to the oldest request into `text`. Returns false if they may still come. */
static bool receive(char *text) {
  size_t used;
  while ((used = decode(pending[0].commands, text)) == 0) {
    bool can_read = connection >= 0 && received_length < BUFFER;
    ssize_t count = can_read ? recv(connection, received + received_length, BUFFER - received_length, 0) : 0;
    if (count < 0 && errno == EAGAIN) return false;
    if (count <= 0) {
      disconnect();
      text[0] = '\0';
      return true;
    }
    received_length += count;
  }
  received_length -= used;
  memmove(received, received + used, received_length);
  return true;
}

char *next_direct_reply(char *kind) {
  static char text[BUFFER];
  do {
    if (pending_count == 0 || !receive(text)) return NULL;
    *kind = pending[0].kind;
    memmove(pending, pending + 1, --pending_count * sizeof *pending);
  } while (*kind == LOGIN);
  bool is_unknown = strncmp(text, "NOAUTH", 6) == 0;
  if (is_unknown || strncmp(text, "NOPERM", 6) == 0) {
    logs_in_as_default = is_unknown && !logs_in_as_default;
    connects_at = tick + CHECK;
    disconnect();
  }
  return text;
}
