#define _GNU_SOURCE
#include "guard.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "clock.h"
#include "memory.h"
#include "peer-news.h"
#include "server.h"
#include "standing.h"
#include "task.h"

/*
 * After this many consecutive failures of the task `peers`, the guard disarms: it no longer pauses a cut-off master. A
 * busy Redis must not disarm the guard. Three tries take 2 s, so check_server can detect a busy Redis first.
 */
enum { TRIES = 3 };
/*
 * A heartbeat is one byte. IS_ARMED means that the sender pauses its Redis server's writes if its pod is cut off.
 * IS_STOPPED and IS_BUSY give the state of that server (check_server). PORT_BITS masks the hash from port_bits.
 */
enum { IS_ARMED = 1, IS_STOPPED = 2, IS_BUSY = 4, PORT_BITS = 0xf8 };
enum { MAX_PEERS = 16 };
_Static_assert((MAX_PEERS + 1) * (INET6_ADDRSTRLEN + sizeof "=stopped ") < TEXT, "the longest report must fit");

/*
 * Each pair of guards has one TCP connection, and both guards send one byte in each tick. The peer's kernel
 * acknowledges the byte, so a peer that waits for the CPU does not look lost.
 */
struct peer {
  char ip[INET6_ADDRSTRLEN];
  int socket;        /* -1: none */
  bool is_connected; /* a heartbeat has arrived on this socket */
  int bits;          /* the last heartbeat from the peer */
  int queued;        /* how many heartbeats the peer has not acknowledged */
  int waited;        /* 1 + the ticks since the last acknowledgement. Stays low on a slow but working network */
  long waits_since;  /* the time in ms at which `waited` was 1 */
  int port_hash;     /* the result of port_bits */
  long heard_at;     /* the tick of the last heartbeat, or of the last attempt to connect */
};

static struct peer peers[MAX_PEERS];
static int peer_count;
/* How many peers a master must reach to take writes. 0: the guard never pauses. */
static int needed;
/* Why `needed` is 0: one of the words of GUARD_STATES in model/servers/guard.ts. */
static char obstacle[32] = "starting";
static long changed_at, closed_at;
static char *own_ip, *port;

/* Returns a socket that listens at this address, or that connects to it. -1: failed. */
static int open_socket(const char *ip, bool listens) {
  struct addrinfo *to, hints = {.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
  if (getaddrinfo(ip, port, &hints, &to) != 0) return -1;
  int fd = socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), on = 1;
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  /* A peer accepts only the pod's own address, and the kernel could choose another one. */
  struct addrinfo *from;
  if (!listens && getaddrinfo(own_ip, "0", &hints, &from) == 0) {
    bind(fd, from->ai_addr, from->ai_addrlen);
    freeaddrinfo(from);
  }
  bool is_open = listens ? bind(fd, to->ai_addr, to->ai_addrlen) == 0 && listen(fd, MAX_PEERS) == 0
                         : connect(fd, to->ai_addr, to->ai_addrlen) == 0 || errno == EINPROGRESS;
  freeaddrinfo(to);
  if (!is_open) close(fd);
  return is_open ? fd : -1;
}

/* Hashes both ports of a connection, to detect a proxy. With a proxy, the two guards get different hashes. */
static int port_bits(int fd) {
  struct sockaddr_in6 own = {0}, other = {0}; /* IPv4 has the port at the same offset */
  getsockname(fd, (struct sockaddr *)&own, &(socklen_t){sizeof own});
  getpeername(fd, (struct sockaddr *)&other, &(socklen_t){sizeof other});
  return (ntohs(own.sin6_port) + ntohs(other.sin6_port)) % 31 * 8;
}

static void replace_socket(struct peer *peer, int fd) {
  if (peer->is_connected) changed_at = tick;
  if (peer->is_connected && tick - closed_at > REFRESH_MIN) closed_at = tick;
  if (peer->socket >= 0) close(peer->socket);
  peer->socket = fd;
  peer->is_connected = false;
  peer->queued = peer->waited = peer->bits = 0;
  peer->heard_at = tick;
}

static struct peer *find_peer(const char *ip) {
  for (int i = 0; i < peer_count; i++)
    if (strcmp(peers[i].ip, ip) == 0) return &peers[i];
  return NULL;
}

/*
 * Updates `needed` and `peers` from the output `NEEDED IP…` or `OBSTACLE IP…` of the task `peers`. Runs the task often
 * after the peers or their connections have changed, and later only on news (peer-news.h).
 */
static void refresh_peers(int own_state, bool is_armed) {
  struct task *task = &tasks[PEERS];
  /*
   * Disarm after TRIES failures in a row: if the task `peers` cannot work, a pause may fail too (docs/design/failover.md).
   * Ignore failures while Redis is stopped or busy. Redis then acknowledges no writes, even without a pause.
   */
  static int failures;
  if (task->has_ended) failures = task->status != 0 && own_state == 0 ? failures + 1 : 0;
  if (task->has_ended && task->status != 0 && needed > 0) {
    if (failures >= TRIES) needed = 0;
    changed_at = tick;
  }
  if (failures >= TRIES) strcpy(obstacle, "no-answer");
  char *text = finish(task);
  long interval = peers_interval(tick - changed_at, is_armed);
  /* Delay the task after a connection has closed. The master may have died, and the failover needs the CPU. */
  if (tick - closed_at >= REFRESH_DELAY) start(task, interval, NULL);
  if (text == NULL) return;
  struct peer listed[MAX_PEERS];
  int count = 0;
  char *first = strtok(text, " \n");
  snprintf(obstacle, sizeof obstacle, "%s", first == NULL ? "no-master" : first);
  needed = atoi(obstacle);
  char *ip = strtok(NULL, " \n");
  for (; ip != NULL && count < MAX_PEERS; ip = strtok(NULL, " \n")) {
    struct peer *known = find_peer(ip);
    listed[count] = known != NULL ? *known : (struct peer){.socket = -1};
    snprintf(listed[count++].ip, INET6_ADDRSTRLEN, "%s", ip);
    if (known != NULL) *known = (struct peer){.socket = -1};
    else changed_at = tick;
  }
  if (ip != NULL) {
    needed = 0;
    strcpy(obstacle, "many-peers");
  }
  for (int i = 0; i < peer_count; i++) replace_socket(&peers[i], -1);
  memcpy(peers, listed, count * sizeof *peers);
  peer_count = count;
}

/*
 * Accepts connections from known peers only. If two guards connect to each other at once, both keep the connection that
 * was opened from the lower address.
 */
static void accept_peers(int listener, bool is_armed) {
  for (int i = 0; i < MAX_PEERS; i++) {
    struct sockaddr_storage from;
    socklen_t size = sizeof from;
    char ip[INET6_ADDRSTRLEN] = "";
    int fd = accept4(listener, (struct sockaddr *)&from, &size, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0) return;
    getnameinfo((struct sockaddr *)&from, size, ip, sizeof ip, NULL, 0, NI_NUMERICHOST);
    struct peer *peer = find_peer(ip);
    if (peer != NULL && (peer->socket < 0 || strcmp(ip, own_ip) < 0)) replace_socket(peer, fd);
    else close(fd);
    /*
     * An unknown address may be a new pod, so refresh the peers soon. Rate-limit this while the guard is not armed. In
     * a service mesh, every connection comes from an unknown address and would trigger a refresh.
     */
    if (peer == NULL && (is_armed || tick - changed_at > REFRESH_MAX)) changed_at = tick;
  }
}

/* Reads the heartbeats of a peer, checks its acknowledgements, and sends a heartbeat. */
static void exchange(struct peer *peer, int bits) {
  if (!peer->is_connected && tick - peer->heard_at >= CONNECT) replace_socket(peer, open_socket(peer->ip, false));
  if (peer->socket < 0) return;
  unsigned char received[TEXT], heartbeat = bits | peer->port_hash;
  ssize_t length = recv(peer->socket, received, sizeof received, 0);
  if (length > 0) {
    if (!peer->is_connected) peer->port_hash = port_bits(peer->socket);
    peer->is_connected = true;
    peer->bits = received[length - 1];
    peer->heard_at = tick;
  } else if (length == 0 || errno != EAGAIN || tick - peer->heard_at >= CLOSE) {
    replace_socket(peer, -1);
    return;
  }
  /* tcp(7), SIOCOUTQ: a byte stays in the send queue until the peer's kernel acknowledges it. */
  int queued = 0;
  ioctl(peer->socket, TIOCOUTQ, &queued);
  peer->waited = queued > 0 && queued >= peer->queued ? peer->waited + 1 : 1;
  if (peer->waited == 1) peer->waits_since = now_ms();
  peer->queued = queued + (send(peer->socket, &heartbeat, 1, MSG_NOSIGNAL) == 1);
}

/* Returns IS_STOPPED (suspended by a signal), IS_BUSY (works but does not answer) or 0. Exits if Redis has ended. */
static int check_server(int stat_file) {
  struct task *task = &tasks[IS_SILENT];
  static long stopped, working, busy_until;
  char text[TEXT] = "";
  char *name_end = pread(stat_file, text, TEXT - 1, 0) > 0 ? strrchr(text, ')') : NULL;
  if (name_end == NULL || name_end[2] == 'Z') exit(0);
  char state = name_end[2];
  stopped = state == 'T' ? stopped + 1 : 0;
  working = state == 'R' || state == 'D' ? working + 1 : working / 2;
  if (finish(task) != NULL) busy_until = tick + BUSY;
  /* A server under load is always running. The task would take a tenth of a CPU limit of 100m, so replies count first. */
  if (working > 0) watch_replies();
  if (working >= WORKING && !has_replied_lately()) start(task, WORKING, NULL);
  return stopped >= STOPPED ? IS_STOPPED : tick < busy_until ? IS_BUSY : 0;
}

/* Whether a peer has been silent for ISOLATED ticks. Ticks are longer on a loaded node, so the clock counts too. */
static bool is_silent(const struct peer *peer) {
  return peer->waited >= ISOLATED || (peer->waited >= LATE && now_ms() - peer->waits_since >= (ISOLATED - 1) * TICK_MS);
}

/*
 * Pauses writes and steps down while too few peers are reachable, or the server is stopped. Returns IS_ARMED or 0.
 * Stores in `is_pausing` whether a pause is about to begin.
 */
static int pause_if_isolated(int own_state, bool *is_pausing) {
  /*
   * After disarming, the guard can still pause writes for CLOSE ticks. If the network has failed, the peers last saw
   * IS_ARMED and rely on that pause. `promised` is the last value of `needed` while the guard was armed.
   */
  static int promised;
  static long promised_until;
  static bool was_armed;
  int connected = 0, direct = 0, reachable = 0, punctual = 0;
  for (int i = 0; i < peer_count; i++) {
    connected += peers[i].is_connected;
    /* Count only direct connections: a proxy in this pod would acknowledge heartbeats even if the pod is cut off. */
    direct += peers[i].is_connected && (peers[i].bits & PORT_BITS) == peers[i].port_hash;
    reachable += peers[i].is_connected && !is_silent(&peers[i]);
    punctual += peers[i].is_connected && peers[i].waited < LATE;
  }
  bool is_armed = needed > 0 && direct == peer_count;
  if (is_armed) {
    promised = needed;
    promised_until = tick + CLOSE;
  }
  /* The pod is isolated only if a connected peer is silent. A closed connection means that the peer has ended. */
  bool is_isolated = reachable < promised && reachable < connected;
  bool is_urgent = tick < promised_until && punctual < promised && punctual < connected;
  if (tick < promised_until && is_isolated) want_pause("reaches too few pods of its group");
  if (tick < promised_until && own_state == IS_STOPPED) want_pause("was stopped");
  show_state(is_armed ? "armed" : needed == 0 ? obstacle : direct < connected ? "proxied" : "unconnected", direct, peer_count);
  talk_to_server(is_urgent, needed > 0 || tick < promised_until, note_replication);
  *is_pausing = is_urgent && is_unpaused_master();
  /* A user's higher min-replicas-to-write also pauses a master that has the majority. That master need not step down. */
  bool is_in_minority = is_isolated && reachable < peer_count / 2;
  keep_standing((struct situation){
      .own_ip = own_ip,
      .is_apart = tick < promised_until && (is_in_minority || own_state == IS_STOPPED),
      .needed = needed,
      .connected = connected,
      .may_start_tasks = !*is_pausing || own_state != 0,
  });
  if (is_armed != was_armed)
    fprintf(stderr, "redis-ha: the guard is %s, and is connected to %d of %d peers\n", is_armed ? "armed" : "not armed",
            direct, peer_count);
  was_armed = is_armed;
  return is_armed ? IS_ARMED : 0;
}

/* Returns the state of a peer for the task `report`: busy, lost, stopped or late. NULL: there is nothing to report. */
static const char *state_of(const struct peer *peer) {
  long quiet = 1 + tick - peer->heard_at; /* counts from 1, like `waited` */
  long silent = quiet < peer->waited ? quiet : peer->waited;
  /*
   * The peer pauses its writes only if its guard is running. A network failure stops heartbeats and TCP ACKs together.
   * If the heartbeats stopped much earlier than the ACKs, the peer's guard may not be running.
   */
  bool pauses = (peer->bits & IS_ARMED) && quiet - silent <= LATE;
  /* Check this first: a busy server cannot run CLIENT PAUSE, so it must not be reported as lost. */
  if (peer->bits & IS_BUSY) return "busy";
  if (pauses && silent >= LOST) return "lost";
  if (pauses && (peer->bits & IS_STOPPED)) return "stopped";
  return pauses && silent >= LATE ? "late" : NULL;
}

/* Runs the task `report` with `IP=STATE…`. Repeats it after a state change or failure, and while a state is listed. */
static void report_states(int own_state) {
  struct task *task = &tasks[REPORT];
  static char reported[TEXT];
  static bool has_succeeded;
  static long reported_since;
  char text[TEXT] = "";
  /* Report this pod's server too if it is busy. Otherwise the sentinel would end a long Lua script (SCRIPT KILL). */
  int length = own_state == IS_BUSY ? snprintf(text, TEXT, "%s=busy ", own_ip) : 0;
  for (int i = 0; i < peer_count; i++) {
    const char *state = state_of(&peers[i]);
    if (state != NULL) length += snprintf(text + length, TEXT - length, "%s=%s ", peers[i].ip, state);
  }
  if (finish(task) != NULL) has_succeeded = true;
  bool has_changed = strcmp(text, reported) != 0, is_empty = text[0] == '\0';
  if (is_empty && has_succeeded && !has_changed) return;
  if (has_changed) reported_since = tick;
  /*
   * Repeat the task often after a state has changed. The task shortens Sentinel's down-after for a lost master. After a
   * failover, the short value also applies to the new master until the task runs again.
   */
  long interval = tick - reported_since < CLOSE ? REPEAT : REFRESH_MIN;
  if (!start(task, has_changed ? 0 : is_empty ? CLOSE : interval, text)) return;
  strcpy(reported, text);
  has_succeeded = false;
}

int run_guard(const char *server_pid, char *pod_ip, char *guard_port) {
  own_ip = pod_ip;
  port = guard_port;
  char path[TEXT];
  snprintf(path, sizeof path, "/proc/%s/stat", server_pid);
  int stat_file = open(path, O_RDONLY | O_CLOEXEC), listener = open_socket(own_ip, true);
  if (stat_file < 0 || listener < 0) {
    fprintf(stderr, "redis-ha: the guard cannot read %s or listen on port %s: %s. A failover waits for down-after\n", path,
            port, strerror(errno));
    /* End only with the server, which would leave this process as a zombie. */
    while (pread(stat_file, path, 1, 0) > 0) sleep(1);
    return 1;
  }
  const char *cgroup = getenv("REDIS_HA_CGROUP");
  watch_memory_of(server_pid, cgroup == NULL ? "/sys/fs/cgroup" : cgroup);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  for (int armed = 0;; tick++) {
    collect_children();
    int own_state = check_server(stat_file);
    accept_peers(listener, armed);
    for (int i = 0; i < peer_count; i++) exchange(&peers[i], own_state | armed);
    bool is_pausing;
    armed = pause_if_isolated(own_state, &is_pausing);
    /* Start no task just before a pause. Under a CPU limit, the task would use up the time that the pause needs. */
    if (!is_pausing || own_state != 0) {
      report_states(own_state);
      refresh_peers(own_state, armed);
    }
    sleep_watching_memory(TICK_MS);
  }
}
