/* Part of guard.c: runs the tasks of boot/guard-task as child processes, and never waits for them. */
#include <fcntl.h>
#include <spawn.h>
#include <stdbool.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* The size of each buffer for text, in bytes. */
enum { TEXT = 1024 };

/* A subcommand of boot/guard-task. Each task has at most one process at a time. */
struct task {
  char *name;
  pid_t pid;
  int output, status;
  bool has_ended;
  long started_at;
};

enum { PEERS, IS_SILENT, REPORT, TASKS };
static struct task tasks[TASKS] = {{.name = "peers"}, {.name = "is-silent"}, {.name = "report"}};

static char *script;
/* The clock of the guard: it counts the passes of the main loop. */
static long tick;

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Starts the script with `fd` as its output, and in a dialogue also as its input and error output. 0: failed. */
static pid_t spawn(char *name, char *argument, int fd, bool is_dialogue) {
  pid_t pid;
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++)
    if (is_dialogue || stream == STDOUT_FILENO) posix_spawn_file_actions_adddup2(&files, fd, stream);
  if (posix_spawn(&pid, script, &files, NULL, (char *[]){script, name, argument, NULL}, environ) != 0) pid = 0;
  posix_spawn_file_actions_destroy(&files);
  return pid;
}

/* Starts a task, unless it runs or was started less than `interval` ticks ago. Returns whether it was started. */
static bool start(struct task *task, long interval, char *argument) {
  int ends[2];
  if (task->pid != 0 || tick - task->started_at < interval || pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) return false;
  task->pid = spawn(task->name, argument, ends[1], false);
  if (task->pid == 0) close(ends[0]);
  close(ends[1]);
  task->output = ends[0];
  task->started_at = tick;
  return task->pid != 0;
}

/*
 * Reaps finished tasks, and orphaned processes that the tasks leave behind. main() makes the guard a subreaper.
 * Otherwise Redis would inherit the orphans and leave them as zombies.
 */
static void collect_children(void) {
  for (int pid, status; (pid = waitpid(-1, &status, WNOHANG)) > 0;)
    for (struct task *task = tasks; task < tasks + TASKS; task++) {
      if (task->pid != pid) continue;
      task->status = status;
      task->has_ended = true;
    }
}

/* Returns the output of a task that has just succeeded, or NULL. The next call overwrites the output. */
static char *finish(struct task *task) {
  static char output[TEXT];
  if (!task->has_ended) return NULL;
  task->has_ended = false;
  ssize_t length = read(task->output, output, TEXT - 1);
  output[length > 0 ? length : 0] = '\0';
  close(task->output);
  task->pid = 0;
  return task->status == 0 ? output : NULL;
}
