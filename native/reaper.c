#define _GNU_SOURCE
#include "reaper.h"
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/** The descriptors that a parent usually passes on. Whoever reads from one of them must not wait for the reaper. */
#define INHERITED_FILES 16
/** After the child has ended, each further orphan gets so long to end too. */
#define LINGER_NS 50000000

static _Noreturn void end_like(int status) {
  if (WIFEXITED(status)) _exit(WEXITSTATUS(status));
  sigset_t none;
  sigemptyset(&none);
  /* Only the child's memory is worth a core file. */
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  signal(WTERMSIG(status), SIG_DFL);
  raise(WTERMSIG(status));
  sigprocmask(SIG_SETMASK, &none, 0);
  _exit(128 + WTERMSIG(status));
}

/** Returns the child's status. All signals are blocked. */
static int reap_until_end_of(int child, const sigset_t *all, int64_t (*work)(void)) {
  for (int received = SIGCHLD;;) {
    int status, pid;
    while (received == SIGCHLD && (pid = waitpid(-1, &status, WNOHANG)) > 0)
      if (pid == child) return status;
    received = work ? sigtimedwait(all, 0, &(struct timespec){0, work()}) : sigwaitinfo(all, 0);
    if (received > 0 && received != SIGCHLD) kill(child, received);
  }
}

static void reap_the_rest(void) {
  sigset_t ended;
  sigemptyset(&ended);
  sigaddset(&ended, SIGCHLD);
  for (int pid; (pid = waitpid(-1, 0, WNOHANG)) >= 0;)
    if (pid == 0 && sigtimedwait(&ended, 0, &(struct timespec){0, LINGER_NS}) < 0) return;
}

void continue_below_reaper(char **words, int64_t (*work)(void)) {
  sigset_t all, before;
  int reaper = getpid();
  if (prctl(PR_SET_CHILD_SUBREAPER, 1L, 0L, 0L, 0L) != 0) return;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &before);
  int child = fork();
  if (child <= 0) {
    if (child == 0) prctl(PR_SET_PDEATHSIG, (long)SIGKILL, 0L, 0L, 0L);
    if (child == 0 && getppid() != reaper) _exit(1);
    sigprocmask(SIG_SETMASK, &before, 0);
    return;
  }
  /* A search for the child's command line must not find the reaper. */
  for (char **word = words + 1; *word; word++) memset(*word, 0, strlen(*word));
  prctl(PR_SET_NAME, "chronik-reaper", 0L, 0L, 0L);
  for (int fd = 0; fd < INHERITED_FILES; fd++) close(fd);
  int status = reap_until_end_of(child, &all, work);
  reap_the_rest();
  end_like(status);
}
