#define _GNU_SOURCE
#include "clock-governor.h"
#include "clock-file.h"
#include "clock-sockets.h"
#include "clock-threads.h"
#include "clock-tracing.h"
#include "system.h"
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

#define US 1000L
#define MS 1000000L
/** A skip goes this far beyond the first timeout, so that one step ends several waits. */
#define SLACK_NS (2 * MS)
/** Limits the damage if a thread only seems idle, as when it waits for a process that is not on the clock. */
#define SKIP_NS_MAX (25 * MS)
/** A cluster that skips alone competes for the CPUs with the other processes, so it takes few, long steps. */
#define CLUSTER_STEP_NS (50 * MS)
/** The pause after a step in which threads were idle. It grows while they stay busy. */
#define PAUSE_NS_MIN (50 * US)
#define PAUSE_NS_MAX (1 * MS)
/** While nothing can be skipped, it grows further, to a share of the time since the last skip. */
#define BUSY_PAUSE_NS_MAX (8 * MS)
#define BUSY_PAUSE_DIVISOR 50
/** The pause of a clock that neither skips nor has faults. */
#define REST_NS (50 * MS)
/** While threads are busy, new waits are looked for this often, but for at most a twentieth of the time. */
#define SEARCH_NS_MIN (5 * MS)
#define SEARCH_COST_FACTOR 20

static int succeeds_in_child(int (*test)(void)) {
  int status, child = fork();
  if (child == 0) _exit(!test());
  return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

/** Without a tracer, a call at which the filter stops fails. */
static int reads_time_without_call(void) {
  struct timespec time;
  return filter_clock_calls() == 0 && clock_gettime(CLOCK_MONOTONIC, &time) == 0;
}

const char *prepare_clock(void) {
  if (access("/proc/self/schedstat", R_OK) != 0 || access("/proc/self/syscall", R_OK) != 0) return "/proc does not show what threads wait for";
  if (!succeeds_in_child(reads_time_without_call)) return "the kernel's clock source needs system calls, or seccomp is not permitted";
  if (create_clock() != 0) return "executable files in memory are not permitted";
  shared_clock->governor = getpid();
  return 0;
}

static void prepare_process(void) {
  static int is_prepared;
  struct rlimit files;
  if (is_prepared++) return;
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) files.rlim_cur = files.rlim_max, setrlimit(RLIMIT_NOFILE, &files);
  prctl(PR_SET_TIMERSLACK, 1 * US, 0L, 0L, 0L);
}

static int is_skipping(void) {
  static int is_checked;
  if (shared_clock->may_skip && !is_checked && !can_list_sockets()) {
    strcpy(shared_clock->obstacle, "the kernel does not list its TCP sockets");
    shared_clock->cannot_skip = 1;
  }
  is_checked = shared_clock->may_skip;
  return shared_clock->may_skip && !shared_clock->cannot_skip;
}

/** The list of sockets costs more than a step. It is read so often that a wait for TCP grows by at most one long step. */
static int may_overtake_tcp(int64_t step_ns) {
  static int64_t unchecked_ns;
  unchecked_ns += step_ns;
  if (unchecked_ns < SKIP_NS_MAX) return 0;
  if (waits_for_tcp_timer()) return 1;
  unchecked_ns = 0;
  return 0;
}

static int skip_to_first_timeout(void) {
  int64_t left_ns = ns_until_first_timeout(), step_ns = left_ns < SKIP_NS_MAX ? left_ns + SLACK_NS : SKIP_NS_MAX;
  if (left_ns <= 0 || may_overtake_tcp(step_ns) || has_any_thread_run()) return 0;
  shared_clock->skipped_ns += step_ns;
  return 1;
}

/** Returns whether some cluster may skip, now or once it is idle. */
static int skip_in_clusters(void) {
  int is_allowed = 0;
  for (int number = 1; number < CLUSTER_CLOCKS; number++) {
    struct cluster_clock *it = shared_clock->clusters + number;
    if (it->allowed_ns - it->skipped_ns < CLUSTER_STEP_NS) continue;
    is_allowed = 1;
    if (is_cluster_idle(number) && !waits_for_tcp_timer()) it->skipped_ns += CLUSTER_STEP_NS;
  }
  return is_allowed;
}

int64_t govern(void) {
  static int64_t pause_ns, next_search_ns, skipped_at_ns;
  prepare_process();
  update_threads();
  int skips = is_skipping();
  if (!skips && !shared_clock->has_drift_or_jump) return REST_NS;
  int64_t began_ns = kernel_ns(CLOCK_MONOTONIC), cpu_ns = kernel_ns(CLOCK_THREAD_CPUTIME_ID);
  int is_complete = began_ns >= next_search_ns;
  int is_idle = observe_threads(is_complete);
  if (is_complete || is_idle) {
    int64_t share_ns = SEARCH_COST_FACTOR * (kernel_ns(CLOCK_THREAD_CPUTIME_ID) - cpu_ns);
    next_search_ns = began_ns + (share_ns > SEARCH_NS_MIN ? share_ns : SEARCH_NS_MIN);
  }
  int has_skipped = skips && is_idle && skip_to_first_timeout();
  int has_waiting_cluster = skips && !has_skipped && skip_in_clusters();
  end_due_waits();
  if (!skips) return PAUSE_NS_MAX;
  pause_ns = has_skipped ? PAUSE_NS_MIN : pause_ns + pause_ns / 2 + US;
  if (pause_ns > PAUSE_NS_MAX) pause_ns = PAUSE_NS_MAX;
  if (has_skipped || has_waiting_cluster || shared_clock->has_drift_or_jump) skipped_at_ns = began_ns;
  int64_t busy_pause_ns = (began_ns - skipped_at_ns) / BUSY_PAUSE_DIVISOR;
  return busy_pause_ns < pause_ns ? pause_ns : busy_pause_ns < BUSY_PAUSE_NS_MAX ? busy_pause_ns : BUSY_PAUSE_NS_MAX;
}
