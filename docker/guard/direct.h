/*
 * The guard's own connection to the Redis of this pod, if that has no TLS. redis-cli (client.h) sends a command only when
 * the one before it is answered. Here a whole request waits in the socket of a stopped server, which reads it before
 * the sentinels' new connections. So that server has stepped down before it answers them (docs/design/failover.md).
 */
#pragma once

#include <stdbool.h>

bool can_ask_directly(void);

/* Like `ask` of client.h. Connects and logs in if necessary. */
bool ask_directly(char kind, const char *commands);

/* Like next_reply of client.h, with one line for each value. The reply is empty if the connection was closed. */
char *next_direct_reply(char *kind);
