/*
 * tracer PROGRAM [ARGUMENT...]   runs the program, and journals its changes below CHRONIK_UNSYNCED_ROOT
 * tracer --no-sync PROGRAM ...   runs it without a journal, on a disk that will be discarded: its syncs do nothing
 * tracer --reap PROGRAM ...      runs it without tracing, below a process that reaps its orphans (reaper.h)
 * tracer --clock PROGRAM ...     the same on a new clock (clock.h), which gives nodes clock faults, and may skip idle time
 * tracer --set-clock FILE PID JUMP_MS DRIFT   sets the clock faults of a node, and prints its wall clock in ms
 * tracer                         only tests whether tracing is permitted
 * tracer --print-attributes      see metadata.h
 * tracer --restore-metadata
 * tracer --print-unix-peers      see unix-peers.h
 * tracer --print-data-end        see holes.h
 *
 * The first two forms may begin with --pid-file FILE (pid-file.h).
 * With CHRONIK_ROUTES_FILE, it also redirects the program's connections (routes.h). Only the calls that it needs stop.
 *
 * The program takes the place of this process, so it keeps its pid, parent, signals and exit status. The tracer runs
 * beside it, in the same process group. It is not its child, so pausing the program's process tree does not stop it.
 */
#define _GNU_SOURCE
#include "clock-file.h"
#include "clock-governor.h"
#include "clock-tracing.h"
#include "control.h"
#include "filter.h"
#include "holes.h"
#include "metadata.h"
#include "pid-file.h"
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
static void close_all_but(int kept, int keeps_clock) {
  DIR *list = opendir("/proc/self/fd");
  if (!list) fail(CANNOT_TRACE, "/proc", errno);
  for (struct dirent *entry; (entry = readdir(list));) {
    int fd = atoi(entry->d_name);
    if (*entry->d_name != '.' && fd != kept && fd != dirfd(list) && !(keeps_clock && fd == CLOCK_FD)) close(fd);
  }
  closedir(list);
  /* A path such as /dev/stdout must not resolve to a file of the journal. */
  for (int fd = 0; fd < 3; fd++) open("/dev/null", O_RDWR);
}

#ifdef HAS_CLOCK
/** A thread can have only one tracer. Returns the pid of the clock's, which has detached; 0 if there is no clock. */
static int leave_clock_tracer(void) {
  int tracer = prctl(LEAVE_TRACER, 0L, 0L, 0L, 0L);
  return tracer > 0 ? tracer : 0;
}

/** In a new tracer, which takes over the work of the former one. */
static int join_clock(int keeps_clock, int former_tracer) {
  if (!keeps_clock) return former_tracer ? open_clock_of(former_tracer) : 0;
  permit_leaving();
  add_thread(getpid());
  return 0;
}
#else
#define leave_clock_tracer() 0
#define join_clock(keeps_clock, former_tracer) ((void)former_tracer, 0)
#endif

/** `keeps_clock`: it has the clock that this process has created, and does nothing else. */
static _Noreturn void run_tracer(int program, int channel, char **words, int keeps_clock) {
  sigset_t all;
  struct rlimit files;
  /* A SIGTERM to the process group must leave the program time to shut down. */
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, 0);
  create_pid_file();
  /* A search for the program's command line must not find the tracer. */
  for (char **word = words + 1; *word; word++) memset(*word, 0, strlen(*word));
  prctl(PR_SET_NAME, NAME, 0L, 0L, 0L);
  close_all_but(channel, keeps_clock);
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) files.rlim_cur = files.rlim_max, setrlimit(RLIMIT_NOFILE, &files);
  if (!keeps_clock && watching()) claim();
  tell(channel, getpid());
  int former_tracer = hear(channel);
  int error = join_clock(keeps_clock, former_tracer) == 0 && attach(program) == 0 ? 0 : errno;
  if (error) remove_pid_file();
  tell(channel, error);
  close(channel);
  if (!error) trace(), remove_pid_file();
  _exit(0);
}

static _Noreturn void run(char **words) {
  execvp(*words, words);
  fail(CANNOT_RUN, *words, errno);
}

/** Returns its pid, or -1 if it may not trace this process. */
static int start_tracer(char **words, int keeps_clock) {
  int program = getpid(), channel[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, channel) != 0) fail(CANNOT_TRACE, "socketpair", errno);
  int child = fork();
  if (child < 0) fail(CANNOT_TRACE, "fork", errno);
  if (child == 0) {
    if (fork() == 0) run_tracer(program, channel[1], words, keeps_clock);
    _exit(0);
  }
  close(channel[1]);
  waitpid(child, 0, 0);
  /* With Yama's ptrace_scope 1, a process has to name a tracer that is not its ancestor. Without Yama this fails. */
  int tracer = hear(channel[0]);
  prctl(PR_SET_PTRACER, (long)tracer, 0L, 0L, 0L);
  tell(channel[0], keeps_clock ? 0 : leave_clock_tracer());
  errno = hear(channel[0]);
  return errno ? -1 : tracer;
}

static _Noreturn void run_in_real_time(char **words, const char *why) {
  unsetenv("CHRONIK_CLOCK_FILE");
  setenv("CHRONIK_CLOCK_UNAVAILABLE", why, 1);
  run(words + 2);
}

#ifdef HAS_CLOCK
static _Noreturn void run_on_clock(char **words) {
  char path[PROC_BYTES];
  const char *why_not = prepare_clock();
  continue_below_reaper(words, why_not ? 0 : govern);
  if (why_not) run_in_real_time(words, why_not);
  int tracer = start_tracer(words, 1);
  if (tracer < 0) run_in_real_time(words, "ptrace is not permitted");
  if (filter_clock_calls() != 0) fail(CANNOT_TRACE, "seccomp", errno);
  unsetenv("CHRONIK_CLOCK_UNAVAILABLE");
  setenv("CHRONIK_CLOCK_FILE", in_proc(path, tracer, "fd/", CLOCK_FD), 1);
  run(words + 2);
}

static int set_clock(char **words) {
  if (open_clock(words[0]) != 0) fail(CANNOT_TRACE, words[0], errno);
  if (set_node_clock(atoi(words[1]), atol(words[2]) * 1000000, atol(words[3])) != 0) fail(CANNOT_TRACE, words[1], ESRCH);
  printf("%ld\n", time_ns(shared_clock->threads[atoi(words[1])].node, CLOCK_REALTIME) / 1000000);
  return 0;
}
#else
static _Noreturn void run_on_clock(char **words) {
  continue_below_reaper(words, 0);
  run_in_real_time(words, "the clock needs an x64 processor");
}
#endif

/**
 * The tracer records a short write of a reused process to its standard output before the result is known. If a full
 * pipe refuses that write, the trace has too much output, and chronik must repeat the run in a new process.
 */
static void enlarge_output_pipe(void) {
  enum { UNPRIVILEGED_BYTES_MAX = 1 << 20 };
  fcntl(STDOUT_FILENO, F_SETPIPE_SZ, UNPRIVILEGED_BYTES_MAX);
}

int main(int count, char **words) {
  if (count == 2 && strcmp(words[1], "--print-attributes") == 0) return print_attributes();
  if (count == 2 && strcmp(words[1], "--restore-metadata") == 0) return restore_metadata();
  if (count == 2 && strcmp(words[1], "--print-unix-peers") == 0) return print_unix_peers();
  if (count == 2 && strcmp(words[1], "--print-data-end") == 0) return print_data_end();
#ifdef HAS_CLOCK
  if (count == 6 && strcmp(words[1], "--set-clock") == 0) return set_clock(words + 2);
#endif
  if (count > 2 && strcmp(words[1], "--clock") == 0) run_on_clock(words);
  if (count > 3 && strcmp(words[1], "--pid-file") == 0) {
    use_pid_file(words[2]);
    /* It may name a node's directory, which a search for the node's command line must not find here. */
    memset(words[2], 0, strlen(words[2]));
    words += 2, count -= 2;
  }
  int only_reaps = count > 2 && strcmp(words[1], "--reap") == 0;
  if (only_reaps || count < 2) continue_below_reaper(words, 0);
  if (only_reaps) run(words + 2);
  int omits_syncs = count > 2 && strcmp(words[1], "--no-sync") == 0;
  int traces_files = !omits_syncs && (watching() || !has_routes());
  if ((traces_files || has_routes()) && start_tracer(words, 0) < 0)
    fail(CANNOT_TRACE, errno == EIO ? "ptrace needs Linux 5.3 or later" : "ptrace", errno);
  int ignores_output = watching() && control() && control()->ignores_output;
  if ((traces_files && install_filter(ignores_output) != 0) || (has_routes() && filter_connections() != 0)) fail(CANNOT_TRACE, "seccomp", errno);
  int stops_at_sends = traces_files && watching() && control() && control()->records_data && !control()->is_command;
  if (stops_at_sends && filter_sends() != 0) fail(CANNOT_TRACE, "seccomp", errno);
  int stops_at_reads = traces_files && watching() && control() && control()->stops_at_reads;
  if (stops_at_reads && filter_reads() != 0) fail(CANNOT_TRACE, "seccomp", errno);
  /* Not fsync, which the tracer answers itself while a trace is paused. */
  if (traces_files && (syncfs(-1) != -1 || errno != EBADF)) fail(CANNOT_TRACE, "seccomp with ptrace", errno);
  if (count < 2) return 0;
  /* If these fail, the program is only slower. */
  if (omits_syncs) omit_syncs();
  if (watching() && is_reused()) enlarge_output_pipe();
  run(words + 1 + omits_syncs);
}
