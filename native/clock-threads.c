#define _GNU_SOURCE
#include "clock-threads.h"
#include "clock-file.h"
#include "clock-waits.h"
#include "system.h"
#include <signal.h>
#include <stdlib.h>

#define NR_IO_URING_ENTER 426

struct thread {
  int id;
  int call_fd, turns_fd; /* its `syscall` and `schedstat`; -1 until they are needed */
  int is_busy;
  int is_private; /* it stays asleep until its own process runs, or its timeout */
  /* Its wait, if that has a timeout: */
  long turns; /* how often it had been on a CPU before. A later wait has a higher number. */
  long call;
  clockid_t clock;
  int64_t timeout_ns, deadline_ns;
  struct thread *next;
};

struct process {
  int id;
  int64_t cpu_ns; /* when its threads were last looked at */
  struct thread *threads;
  struct process *next;
};

static struct process *processes;
static uint32_t started_count;

static void *allocate(size_t bytes) {
  void *it = calloc(1, bytes);
  if (!it) abort();
  return it;
}

static void forget(struct thread **link) {
  struct thread *it = *link;
  *link = it->next;
  close(it->call_fd);
  close(it->turns_fd);
  free(it);
}

static int has_ended(const struct process *process, int thread) { return shared_clock->threads[thread].process != process->id; }

static void follow(int thread) {
  int id = shared_clock->threads[thread].process;
  if (!id) return;
  struct process *process = processes;
  while (process && process->id != id) process = process->next;
  if (!process) {
    process = allocate(sizeof *process);
    *process = (struct process){.id = id, .next = processes};
    processes = process;
  }
  /* An earlier thread may have had the same id. */
  for (struct thread **link = &process->threads; *link;)
    if ((*link)->id == thread) forget(link);
    else link = &(*link)->next;
  struct thread *it = allocate(sizeof *it);
  *it = (struct thread){.id = thread, .call_fd = -1, .turns_fd = -1, .is_busy = 1, .deadline_ns = NO_TIMEOUT, .next = process->threads};
  process->threads = it;
}

void update_threads(void) {
  for (int thread; (thread = __atomic_exchange_n(shared_clock->started + started_count % STARTED_THREADS, 0, __ATOMIC_ACQUIRE));) {
    started_count++;
    follow(thread);
  }
  for (struct process **link = &processes, *process; (process = *link);) {
    for (struct thread **thread = &process->threads; *thread;)
      if (has_ended(process, (*thread)->id)) forget(thread);
      else thread = &(*thread)->next;
    if (process->threads) link = &process->next;
    else *link = process->next, free(process);
  }
}

static int64_t cpu_ns_of(const struct process *it) {
  struct timespec time;
  /* The id that clock_getcpuclockid gives. */
  return sys(SYS_clock_gettime, (~(unsigned)it->id << 3) | 2, &time) == 0 ? ns_of(time) : -1;
}

/** Reads a file of a thread, and keeps it open. Returns 0 if that fails. */
static int read_file(int thread, const char *name, int *fd, char *out, size_t bytes) {
  char path[2 * PROC_BYTES];
  if (*fd < 0) {
    *text(text(number(text(number(text(path, "/proc/"), thread), "/task/"), thread), "/"), name) = 0;
    *fd = open(path, O_RDONLY | O_CLOEXEC);
  }
  ssize_t got = *fd < 0 ? -1 : pread(*fd, out, bytes - 1, 0);
  out[got > 0 ? got : 0] = 0;
  return got > 0;
}

static long turns_of(struct thread *it) {
  char line[80];
  read_file(it->id, "schedstat", &it->turns_fd, line, sizeof line);
  const char *last = strrchr(line, ' ');
  return last ? atol(last) : 0;
}

/** Such a thread is in the state D. One that is stopped is idle, unless its tracer is busy. */
static int waits_for_disk(int thread) {
  char line[80];
  int fd = -1;
  read_file(thread, "stat", &fd, line, sizeof line);
  close(fd);
  const char *name_end = strrchr(line, ')');
  return name_end && (name_end[2] == 'D' || name_end[2] == 'R');
}

static void cannot_read(struct thread *it) {
  if (errno != ESRCH && errno != ENOENT) require_real_time(it->id, "cannot be observed through /proc");
  /* The tracer of a node has no tracer that would report its end, once that has been killed. */
  else if (kill(it->id, 0) != 0) shared_clock->threads[it->id] = (struct clock_thread){0};
}

static void begin_wait(struct thread *it, const struct wait *wait, const uint64_t *arguments) {
  const struct clock_thread *record = shared_clock->threads + it->id;
  it->clock = wait->clock;
  it->timeout_ns = wait->is_absolute ? record->deadline_ns : timeout_ns(it->id, wait, arguments);
  int is_duration = !wait->is_absolute && it->timeout_ns != NO_TIMEOUT;
  it->deadline_ns = it->timeout_ns + (is_duration ? time_ns(record->node, wait->clock) : 0);
}

/** The file has "running", or the number of the call and its arguments. The number is -1 outside a call. */
static void observe(struct thread *it) {
  char line[256], *at;
  uint64_t arguments[6];
  struct wait wait;
  int was_busy = it->is_busy, is_readable = read_file(it->id, "syscall", &it->call_fd, line, sizeof line);
  int64_t deadline_ns = it->deadline_ns;
  it->is_private = 0;
  it->deadline_ns = NO_TIMEOUT;
  it->is_busy = !is_readable || *line == 'r';
  if (!is_readable) cannot_read(it);
  if (it->is_busy) return;
  long call = strtol(line, &at, 10);
  for (int n = 0; n < 6; n++) arguments[n] = strtoull(at, &at, 16);
  if (call == SYS_restart_syscall) call = shared_clock->threads[it->id].interrupted_call;
  int is_wait = describe_wait(call, arguments, &wait);
  it->is_private = is_wait && wait.is_private;
  if (is_wait && wait.form != MILLISECONDS && wait.form != OF_SOCKET && !arguments[wait.argument]) return;
  /* Their timeouts are not followed, and they usually wait for a disk. */
  it->is_busy = call == SYS_io_getevents || call == NR_IO_URING_ENTER;
  long turns = turns_of(it);
  if (turns != 0 && turns == it->turns && call == it->call && !was_busy) {
    it->deadline_ns = deadline_ns;
    return;
  }
  it->turns = turns;
  it->call = call;
  if (!is_wait || wait.form == OF_SOCKET) it->is_busy |= waits_for_disk(it->id);
  if (is_wait && !it->is_busy && !shared_clock->threads[it->id].has_kernel_time) begin_wait(it, &wait, arguments);
}

static int is_any_busy(struct process *process, int is_complete) {
  int64_t cpu_ns = cpu_ns_of(process);
  int has_run = cpu_ns != process->cpu_ns, is_busy = 0;
  for (struct thread *it = process->threads; it; it = it->next) {
    if (has_run || !it->is_private) observe(it);
    is_busy |= it->is_busy;
    if (is_busy && !is_complete) return 1;
  }
  process->cpu_ns = cpu_ns;
  return is_busy || shared_clock->threads[process->id].needs_real_time;
}

int observe_threads(int is_complete) {
  int is_idle = 1;
  for (struct process **link = &processes, *it; (it = *link); link = &it->next) {
    if (!is_any_busy(it, is_complete)) continue;
    is_idle = 0;
    if (is_complete) continue;
    /* It is likely to be busy the next time too. */
    *link = it->next;
    it->next = processes;
    processes = it;
    break;
  }
  return is_idle;
}

int has_any_thread_run(void) {
  for (struct process *it = processes; it; it = it->next)
    if (cpu_ns_of(it) != it->cpu_ns) return 1;
  return __atomic_load_n(&shared_clock->started_count, __ATOMIC_ACQUIRE) != started_count;
}

int is_any_process(int (*test)(int process, long value), long value) {
  for (struct process *it = processes; it; it = it->next)
    if (test(it->id, value)) return 1;
  return 0;
}

static int is_node_of(const struct process *it, int cluster) { return shared_clock->nodes[shared_clock->threads[it->id].node].cluster == cluster; }

/** The supervisor counts, because its proxies may hold a message. */
static int is_part_of(const struct process *it, int cluster) { return is_node_of(it, cluster) || it->id == shared_clock->clusters[cluster].supervisor; }

int is_cluster_idle(int cluster) {
  int has_node = 0;
  for (struct process *it = processes; it; it = it->next) {
    if (is_part_of(it, cluster) && is_any_busy(it, 0)) return 0;
    has_node |= is_node_of(it, cluster);
  }
  for (struct process *it = processes; it; it = it->next)
    if (is_part_of(it, cluster) && cpu_ns_of(it) != it->cpu_ns) return 0;
  return has_node && __atomic_load_n(&shared_clock->started_count, __ATOMIC_ACQUIRE) == started_count;
}

/** The times of the run, which are read once for all threads. */
struct now {
  int64_t monotonic_ns, wall_ns;
};

static struct now now(void) { return (struct now){time_ns(0, CLOCK_MONOTONIC), time_ns(0, CLOCK_REALTIME)}; }

static int64_t ns_left(const struct thread *it, struct now at) {
  int node = shared_clock->threads[it->id].node;
  const struct node_clock *clock = shared_clock->nodes + node;
  if (it->deadline_ns == NO_TIMEOUT) return INT64_MAX;
  if (clock->version == 0 && it->clock == CLOCK_REALTIME) return it->deadline_ns - at.wall_ns;
  if (clock->version == 0 && it->clock == CLOCK_MONOTONIC) return it->deadline_ns - at.monotonic_ns - shared_clock->clusters[clock->cluster].skipped_ns;
  return run_ns_until(node, it->clock, it->deadline_ns);
}

int64_t ns_until_first_timeout(void) {
  struct now at = now();
  int64_t first = INT64_MAX;
  for (struct process *process = processes; process; process = process->next)
    for (struct thread *it = process->threads; it; it = it->next) {
      int64_t left = ns_left(it, at);
      if (left < first) first = left;
    }
  return first;
}

int end_due_waits(void) {
  struct now at = now();
  int count = 0;
  for (struct process *process = processes; process; process = process->next)
    for (struct thread *it = process->threads; it; it = it->next) {
      if (ns_left(it, at) > 0) continue;
      struct clock_thread *record = shared_clock->threads + it->id;
      it->deadline_ns = NO_TIMEOUT;
      it->is_private = 0;
      if (turns_of(it) != it->turns) continue;
      record->ended_call = it->call;
      record->ended_timeout_ns = it->timeout_ns;
      /* No thread can block this signal. Its tracer discards it. */
      sys(SYS_tgkill, process->id, it->id, SIGSTOP);
      count++;
    }
  return count;
}
