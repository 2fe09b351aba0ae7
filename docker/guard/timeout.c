#define _GNU_SOURCE
#include "timeout.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* How long to wait for what the command has left running. The helper of BusyBox's `timeout` ends within 1 s. */
enum { ORPHANS_S = 2 };
/* The exit codes of timeout(1). */
enum { TIMED_OUT = 124, CANNOT_FORK = 125, CANNOT_RUN = 126, NOT_FOUND = 127 };

/* Returns the command's exit code. Kills its process group when the time is over. Reaps each orphan that ends meanwhile. */
static int await_command(pid_t child, unsigned seconds, const sigset_t *signals) {
  alarm(seconds);
  do {
    int pid, status;
    while ((pid = waitpid(-1, &status, WNOHANG)) > 0)
      if (pid == child) return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    /* There is no child to wait for. This happens if the caller ignores SIGCHLD. */
    if (pid < 0) return -1;
  } while (sigwaitinfo(signals, NULL) != SIGALRM);
  kill(-child, SIGKILL);
  return TIMED_OUT;
}

/* Reaps the remaining children, until there is none or ORPHANS_S have passed. */
static void await_orphans(const sigset_t *signals) {
  alarm(ORPHANS_S);
  do {
    int pid;
    while ((pid = waitpid(-1, NULL, WNOHANG)) > 0) {}
    if (pid < 0) return;
  } while (sigwaitinfo(signals, NULL) != SIGALRM);
}

int run_with_timeout(unsigned seconds, char **command) {
  sigset_t signals, before;
  sigemptyset(&signals);
  sigaddset(&signals, SIGCHLD);
  sigaddset(&signals, SIGALRM);
  sigprocmask(SIG_BLOCK, &signals, &before);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  pid_t child = fork();
  if (child == 0) {
    setpgid(0, 0);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    sigprocmask(SIG_SETMASK, &before, NULL);
    execvp(command[0], command);
  }
  if (child <= 0) {
    int code = child < 0 ? CANNOT_FORK : errno == ENOENT ? NOT_FOUND : CANNOT_RUN;
    fprintf(stderr, "redis-ha: cannot run %s: %s\n", command[0], strerror(errno));
    return code;
  }
  setpgid(child, child);
  int code = await_command(child, seconds, &signals);
  await_orphans(&signals);
  return code;
}
