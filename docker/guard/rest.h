/*
 * `guard rest PERIOD SECONDS DIGEST SCRIPT COMMANDS FILE…` lets a script of a calm pod sleep, and starts no process
 * while it waits. It reads after one second, and then every PERIOD seconds: it passes the lines COMMANDS to one redis-cli,
 * and reads each FILE. It prints a digest of the files and of the replies' steady fields when that differs from DIGEST,
 * or after SECONDS. It fails if a reply does not come.
 *
 * The caller does its work after each return, and passes the printed digest to the next call. So a change during that
 * work is noticed too.
 */
#pragma once

int rest_until_change(int period_s, int seconds, const char *before, const char *commands, char **files);
