#define _GNU_SOURCE
#include "clock-tracing.h"
#include "clock-exec.h"
#include "clock-file.h"
#include "clock-waits.h"
#include "filter.h"
#include "resume.h"
#include "system.h"
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/time.h>
#include <sys/user.h>
#include <sys/wait.h>

/** The bytes below the stack pointer that a function may be using. */
#define RED_ZONE 128
/* A tracer sees these results of an interrupted call. The kernel then repeats the call, or makes them EINTR. */
#define RESTART_FIRST 512
#define RESTART_UNLESS_HANDLED 514
#define RESTART_WITH_DEADLINE 516
#define NR_FUTEX_WAITV 449
#define NR_FUTEX_WAIT 455
/** No monotonic clock has reached this time, and every wall clock has. */
#define YEAR_2001_SECONDS 1000000000L

static int permits_leaving;

#define HIGH(argument) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[argument]) + 4)
#define STOP_UNLESS_NULL(argument) LOAD(args[argument]), SKIP_UNLESS(BPF_JEQ, 0, 3), HIGH(argument), SKIP_UNLESS(BPF_JEQ, 0, 1), PASS, STOP

/* A wait for a duration needs no stop: the governor finds it. A point in time must be translated for the kernel. */
static struct sock_filter rules[] = {
  LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCH, 1, 0), PASS,
  LOAD(nr),
  SKIP_UNLESS(BPF_JEQ, SYS_futex, 10), LOAD(args[1]), BPF_STMT(BPF_ALU | BPF_AND | BPF_K, FUTEX_CMD_MASK),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FUTEX_WAIT_BITSET, 1, 0), PASS, STOP_UNLESS_NULL(3),
  STOP_WITH(SYS_clock_nanosleep, 1, TIMER_ABSTIME),
  /* The ids of the clocks that count CPU time are 2, 3 or negative. */
  SKIP_UNLESS(BPF_JEQ, SYS_clock_gettime, 8), LOAD(args[2]), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, KERNEL_TIME, 5, 0), LOAD(args[0]),
    BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, CLOCK_TAI, 3, 0), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, CLOCK_PROCESS_CPUTIME_ID, 2, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, CLOCK_THREAD_CPUTIME_ID, 1, 0), STOP, PASS,
  STOP_AT(SYS_gettimeofday), STOP_AT(SYS_time),
  STOP_AT(SYS_timerfd_settime), STOP_AT(SYS_timer_settime), STOP_AT(SYS_setitimer), STOP_AT(SYS_alarm),
  STOP_AT(NR_FUTEX_WAITV), STOP_AT(NR_FUTEX_WAIT),
  SKIP_UNLESS(BPF_JEQ, SYS_prctl, 3), LOAD(args[0]), STOP_AT(LEAVE_TRACER),
  PASS,
};

int filter_clock_calls(void) { return INSTALL(rules); }

void permit_leaving(void) { permits_leaving = 1; }

/** A thread that is stopped before, within or after a system call. */
struct stop {
  int thread;
  struct clock_thread *record;
  struct user_regs_struct registers;
  uint64_t arguments[6];
};

static unsigned long *argument_of(struct stop *it, int number) {
  struct user_regs_struct *r = &it->registers;
  return (unsigned long *[]){&r->rdi, &r->rsi, &r->rdx, &r->r10, &r->r8, &r->r9}[number];
}

static int read_stop(int thread, struct stop *it) {
  *it = (struct stop){.thread = thread, .record = shared_clock->threads + thread};
  if (sys(SYS_ptrace, PTRACE_GETREGS, thread, 0, &it->registers) != 0) return 0;
  for (int n = 0; n < 6; n++) it->arguments[n] = *argument_of(it, n);
  return 1;
}

static int resume(struct stop *it, int request) {
  resume_thread(request, it->thread, 0);
  return 1;
}

static int resume_changed(struct stop *it, int request) {
  sys(SYS_ptrace, PTRACE_SETREGS, it->thread, 0, &it->registers);
  return resume(it, request);
}

/** The call is not made. */
static int answer(struct stop *it, long result, int request) {
  it->registers.orig_rax = -1;
  it->registers.rax = result;
  return resume_changed(it, request);
}

/** The program's own value may be read-only or in use, so the new one goes on the thread's stack. */
static int replace_argument(struct stop *it, int number, const void *value, size_t bytes) {
  uint64_t at = (it->registers.rsp - RED_ZONE - bytes) & ~15ul;
  if (!write_thread(it->thread, at, value, bytes)) return resume(it, PTRACE_CONT);
  it->record->replaced_argument = number + 1;
  it->record->replaced_value = it->arguments[number];
  *argument_of(it, number) = at;
  return resume_changed(it, PTRACE_SYSCALL);
}

static int restore_argument(struct stop *it) {
  *argument_of(it, it->record->replaced_argument - 1) = it->record->replaced_value;
  it->record->replaced_argument = 0;
  return resume_changed(it, PTRACE_CONT);
}

/** The kernel's time at which a node's clock shows `at_ns`, if nothing more is skipped. */
static struct timespec for_kernel(int node, clockid_t clock, int64_t at_ns) {
  int64_t left_ns = run_ns_until(node, clock, at_ns);
  return timespec_of(kernel_ns(clock) + (left_ns > 0 ? left_ns : 0));
}

static int is_unchanged(const struct clock_thread *it) { return it->has_kernel_time || (shared_clock->skipped_ns == 0 && has_run_time(it->node)); }

static int begin_wait(struct stop *it) {
  struct wait wait;
  int node = it->record->node;
  if (!describe_wait(it->registers.orig_rax, it->arguments, &wait)) return resume(it, PTRACE_CONT);
  int64_t at_ns = it->record->deadline_ns = timeout_ns(it->thread, &wait, it->arguments);
  if (at_ns == NO_TIMEOUT || is_unchanged(it->record)) return resume(it, PTRACE_CONT);
  struct timespec deadline = for_kernel(node, wait.clock, at_ns);
  return replace_argument(it, wait.argument, &deadline, sizeof deadline);
}

/** The governor cannot see when the kernel's own timers expire, so these run in real time. */
static int set_timer(struct stop *it, const char *why) {
  struct itimerspec timer;
  if (!read_thread(it->thread, it->arguments[2], &timer, sizeof timer) || ns_of(timer.it_value) == 0) return resume(it, PTRACE_CONT);
  require_real_time(it->thread, why);
  if (!(it->arguments[1] & TIMER_ABSTIME) || is_unchanged(it->record)) return resume(it, PTRACE_CONT);
  clockid_t clock = timer.it_value.tv_sec > YEAR_2001_SECONDS ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  timer.it_value = for_kernel(it->record->node, clock, ns_of(timer.it_value));
  return replace_argument(it, 2, &timer, sizeof timer);
}

static int use_real_time(struct stop *it, int is_needed, const char *why) {
  if (is_needed) require_real_time(it->thread, why);
  return resume(it, PTRACE_CONT);
}

/** Some programs read the time without the vDSO. */
static int tell_time(struct stop *it) {
  long call = it->registers.orig_rax;
  clockid_t clock = call == SYS_clock_gettime ? (clockid_t)it->arguments[0] : CLOCK_REALTIME;
  uint64_t out = it->arguments[call == SYS_clock_gettime];
  int wants_run_time = call == SYS_clock_gettime && it->arguments[2] == RUN_TIME;
  if (!is_shifted(clock) || (it->record->has_kernel_time && !wants_run_time)) return resume(it, PTRACE_CONT);
  int node = wants_run_time ? 0 : it->record->node;
  struct timespec now = timespec_of(time_ns(node, clock));
  long parts[] = {now.tv_sec, call == SYS_gettimeofday ? now.tv_nsec / 1000 : now.tv_nsec};
  if (out && !write_thread(it->thread, out, parts, call == SYS_time ? sizeof *parts : sizeof parts)) return answer(it, -EFAULT, PTRACE_CONT);
  return answer(it, call == SYS_time ? now.tv_sec : 0, PTRACE_CONT);
}

static int call_entered(struct stop *it) {
  switch (it->registers.orig_rax) {
    case SYS_futex:
    case SYS_clock_nanosleep: return begin_wait(it);
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time: return tell_time(it);
    case SYS_timerfd_settime: return set_timer(it, "uses a timerfd");
    case SYS_timer_settime: return set_timer(it, "uses a POSIX timer");
    case SYS_setitimer: return use_real_time(it, it->arguments[0] == ITIMER_REAL, "uses setitimer");
    case SYS_alarm: return use_real_time(it, it->arguments[0] != 0, "uses alarm");
    /* Programs that know these newer calls fall back on futex. */
    case NR_FUTEX_WAITV:
    case NR_FUTEX_WAIT: return answer(it, -ENOSYS, PTRACE_CONT);
    case SYS_prctl: return permits_leaving ? answer(it, getpid(), PTRACE_DETACH) : resume(it, PTRACE_CONT);
    default: return 0;
  }
}

static int is_from_governor(int thread) {
  siginfo_t signal;
  return sys(SYS_ptrace, PTRACE_GETSIGINFO, thread, 0, &signal) == 0 && signal.si_code == SI_TKILL && signal.si_pid == shared_clock->governor;
}

/** The governor's signal has interrupted a wait, which now ends as if it had timed out. The thread may have begun another. */
static int end_wait(struct stop *it) {
  long result = it->registers.rax, call = it->registers.orig_rax;
  struct wait wait;
  if (call == SYS_restart_syscall) call = it->record->interrupted_call;
  int is_interrupted = call >= 0 && (result == -EINTR || (result <= -RESTART_FIRST && result >= -RESTART_WITH_DEADLINE));
  if (!is_interrupted || !describe_wait(call, it->arguments, &wait)) return resume(it, PTRACE_CONT);
  if (call != it->record->ended_call || timeout_ns(it->thread, &wait, it->arguments) > it->record->ended_timeout_ns) {
    /* The program must not notice the signal. */
    if (result == -EINTR) it->registers.rax = -RESTART_UNLESS_HANDLED;
  } else if (wait.result == REPEAT_WITHOUT_WAIT) write_thread(it->thread, it->arguments[wait.argument], &(struct timespec){0}, sizeof(struct timespec));
  else it->registers.rax = wait.result;
  return resume_changed(it, PTRACE_CONT);
}

static int signal_arrived(struct stop *it, int is_own_signal) {
  long call = it->registers.orig_rax;
  if (call != SYS_restart_syscall) it->record->interrupted_call = call;
  return is_own_signal && end_wait(it);
}

static void add_child(int parent) {
  unsigned long child;
  if (sys(SYS_ptrace, PTRACE_GETEVENTMSG, parent, 0, &child) == 0) add_thread(child);
}

static void program_started(int process, int *status) {
  unsigned long former;
  /* If another thread than the first has made the call, it has taken the first one's id, and no event reports its end. */
  if (sys(SYS_ptrace, PTRACE_GETEVENTMSG, process, 0, &former) == 0 && (int)former != process) shared_clock->threads[former] = (struct clock_thread){0};
  shared_clock->threads[process].replaced_argument = 0;
  int end_status = install_vdso(process);
  if (end_status) *status = end_status;
}

int clock_handles(int thread, int *status) {
  int event = *status >> 16, signal = WSTOPSIG(*status);
  struct stop it;
  if (!shared_clock) return 0;
  if (event == PTRACE_EVENT_EXEC) program_started(thread, status);
  if (!WIFSTOPPED(*status)) {
    shared_clock->threads[thread] = (struct clock_thread){0};
    return 0;
  }
  /* The first stop of a new thread and the event of its parent come in either order. */
  add_thread(thread);
  if (event == PTRACE_EVENT_CLONE || event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK) add_child(thread);
  else if (event == PTRACE_EVENT_SECCOMP) return read_stop(thread, &it) && call_entered(&it);
  else if (signal == (SIGTRAP | 0x80)) return shared_clock->threads[thread].replaced_argument && read_stop(thread, &it) && restore_argument(&it);
  else if (event != PTRACE_EVENT_EXEC) return read_stop(thread, &it) && signal_arrived(&it, !event && signal == SIGSTOP && is_from_governor(thread));
  return 0;
}
