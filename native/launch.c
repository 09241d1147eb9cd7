/*
 * tracer PROGRAM [ARGUMENT...]   runs the program, and journals its changes below CHRONIK_UNSYNCED_ROOT
 * tracer --no-sync PROGRAM ...   runs it without a journal, on a disk that will be discarded: its syncs do nothing
 * tracer --reap PROGRAM ...      runs it without tracing, below a process that reaps its orphans (reaper.h)
 * tracer                         only tests whether tracing is permitted
 * tracer --print-attributes      see metadata.h
 * tracer --restore-metadata
 * tracer --print-unix-peers      see unix-peers.h
 *
 * With CHRONIK_ROUTES_FILE, it also redirects the program's connections (routes.h). Only the calls that it needs stop.
 *
 * The program takes the place of this process, so it keeps its pid, parent, signals and exit status. The tracer runs
 * beside it, in the same process group. It is not its child, so pausing the program's process tree does not stop it.
 */
#define _GNU_SOURCE
#include "control.h"
#include "metadata.h"
#include "reaper.h"
#include "routes.h"
#include "slots.h"
#include "system.h"
#include "tracer.h"
#include "unix-peers.h"
#include "watched.h"
#include <dirent.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>

#define NAME "chronik-tracer"
#define CANNOT_TRACE 125
#define CANNOT_RUN 127

static _Noreturn void fail(int status, const char *what, int error) {
  fprintf(stderr, NAME ": %s: %s\n", what, strerror(error));
  _exit(status);
}

static void tell(int channel, int value) { send(channel, &value, sizeof value, MSG_NOSIGNAL); }

static int hear(int channel) {
  int value;
  if (recv(channel, &value, sizeof value, MSG_WAITALL) != sizeof value) fail(CANNOT_TRACE, "the tracer did not start", ESRCH);
  return value;
}

/** Whoever reads the program's output, or waits for one of its locks, must not wait for the tracer. */
static void close_all_but(int kept) {
  DIR *list = opendir("/proc/self/fd");
  if (!list) fail(CANNOT_TRACE, "/proc", errno);
  for (struct dirent *entry; (entry = readdir(list));) {
    int fd = atoi(entry->d_name);
    if (*entry->d_name != '.' && fd != kept && fd != dirfd(list)) close(fd);
  }
  closedir(list);
  /* A path such as /dev/stdout must not resolve to a file of the journal. */
  for (int fd = 0; fd < 3; fd++) open("/dev/null", O_RDWR);
}

static _Noreturn void run_tracer(int program, int channel, char **words) {
  sigset_t all;
  struct rlimit files;
  /* A SIGTERM to the process group must leave the program time to shut down. */
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, 0);
  /* A search for the program's command line must not find the tracer. */
  for (char **word = words + 1; *word; word++) memset(*word, 0, strlen(*word));
  prctl(PR_SET_NAME, NAME, 0L, 0L, 0L);
  close_all_but(channel);
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) files.rlim_cur = files.rlim_max, setrlimit(RLIMIT_NOFILE, &files);
  if (watching()) claim();
  tell(channel, getpid());
  hear(channel);
  int error = attach(program) == 0 ? 0 : errno;
  tell(channel, error);
  close(channel);
  if (!error) trace();
  _exit(0);
}

static _Noreturn void run(char **words) {
  execvp(*words, words);
  fail(CANNOT_RUN, *words, errno);
}

static void start_tracer(char **words) {
  int program = getpid(), channel[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, channel) != 0) fail(CANNOT_TRACE, "socketpair", errno);
  int child = fork();
  if (child < 0) fail(CANNOT_TRACE, "fork", errno);
  if (child == 0) {
    if (fork() == 0) run_tracer(program, channel[1], words);
    _exit(0);
  }
  close(channel[1]);
  waitpid(child, 0, 0);
  /* With Yama's ptrace_scope 1, a process has to name a tracer that is not its ancestor. Without Yama this fails. */
  prctl(PR_SET_PTRACER, (long)hear(channel[0]), 0L, 0L, 0L);
  tell(channel[0], 0);
  int error = hear(channel[0]);
  if (error) fail(CANNOT_TRACE, error == EIO ? "ptrace needs Linux 5.3 or later" : "ptrace", error);
}

int main(int count, char **words) {
  if (count == 2 && strcmp(words[1], "--print-attributes") == 0) return print_attributes();
  if (count == 2 && strcmp(words[1], "--restore-metadata") == 0) return restore_metadata();
  if (count == 2 && strcmp(words[1], "--print-unix-peers") == 0) return print_unix_peers();
  int only_reaps = count > 2 && strcmp(words[1], "--reap") == 0;
  if (only_reaps || count < 2) continue_below_reaper(words);
  if (only_reaps) run(words + 2);
  int omits_syncs = count > 2 && strcmp(words[1], "--no-sync") == 0;
  int traces_files = !omits_syncs && (watching() || !has_routes());
  if (traces_files || has_routes()) start_tracer(words);
  int ignores_output = watching() && control() && control()->ignores_output;
  if ((traces_files && install_filter(ignores_output) != 0) || (has_routes() && filter_connections() != 0)) fail(CANNOT_TRACE, "seccomp", errno);
  int stops_at_sends = traces_files && watching() && control() && control()->records_data && !control()->is_command;
  if (stops_at_sends && filter_sends() != 0) fail(CANNOT_TRACE, "seccomp", errno);
  /* Not fsync, which the tracer answers itself while a trace is paused. */
  if (traces_files && (syncfs(-1) != -1 || errno != EBADF)) fail(CANNOT_TRACE, "seccomp with ptrace", errno);
  if (count < 2) return 0;
  /* If these fail, the program is only slower. */
  if (omits_syncs) omit_syncs();
  run(words + 1 + omits_syncs);
}
