/* Journals and redirects the system calls of other processes with ptrace. A thread stops before a call, and again after one that matters. */
#define _GNU_SOURCE
#include "tracer.h"
#include "calls.h"
#include "clock-tracing.h"
#include "closes.h"
#include "code-map.h"
#include "filter.h"
#include "mappings.h"
#include "pages.h"
#include "python.h"
#include "registers.h"
#include "resume.h"
#include "routes.h"
#include "stacks.h"
#include "system.h"
#include <limits.h>
#include <linux/ptrace.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <sys/wait.h>

#define EVENTS 256
#define SYSCALL_STOP (SIGTRAP | 0x80)
/** The bytes below the stack pointer that a function may be using. */
#define RED_ZONE 128

/** A call that is running, or waiting for another one. The list is in order of arrival. */
struct pending {
  struct call call;
  const void *holds, *waits_for;
  int is_delayed;    /* by a fault */
  int is_repeated;   /* a connect that has ended, and is about to be made again without a redirection */
  uint32_t capacity; /* of the buffer of a getpeername */
  struct pending *next;
};
static struct pending *calls;

static int call_info(int thread, struct ptrace_syscall_info *info) {
  return sys(SYS_ptrace, PTRACE_GET_SYSCALL_INFO, thread, sizeof *info, info) > 0;
}

/** An access to a thread has failed. That is harmless if its arguments are bad, or if it has been killed. */
static void access_failed(struct call *call) {
  struct ptrace_syscall_info info;
  if (errno != ENOENT && errno != EFAULT && call_info(call->thread, &info)) cannot_see(NOT_READABLE);
}

static int open_in_proc(struct call *call, const char *name, int fd, int flags) {
  char path[PROC_BYTES];
  int opened = open(in_proc(path, call->thread, name, fd), flags);
  if (opened < 0) access_failed(call);
  return opened;
}

int borrow_fd(struct call *call, int fd) {
  if (fd == AT_FDCWD) return open_in_proc(call, "cwd", -1, O_PATH);
  return fd < 0 ? -1 : open_in_proc(call, "fd/", fd, O_PATH);
}

void release_fd(int fd) {
  if (fd >= 0) close(fd);
}

long fd_flags(struct call *call, int fd, uint64_t *offset) {
  char lines[128] = {0};
  int info = open_in_proc(call, "fdinfo/", fd, O_RDONLY);
  if (info < 0) return -1;
  if (read(info, lines, sizeof lines - 1) < 0) access_failed(call);
  close(info);
  const char *position = strstr(lines, "pos:"), *flags = strstr(lines, "flags:");
  if (!position || !flags) return -1;
  if (offset) *offset = strtoull(position + strlen("pos:"), 0, 10);
  return strtol(flags + strlen("flags:"), 0, 8);
}

int read_memory(struct call *call, long address, void *out, size_t bytes) {
  struct iovec here = {out, bytes}, there = {(void *)address, bytes};
  ssize_t got = process_vm_readv(call->thread, &here, 1, &there, 1, 0);
  if (got < 0) access_failed(call);
  return got == (ssize_t)bytes;
}

int write_memory(struct call *call, long address, const void *from, size_t bytes) {
  struct iovec here = {(void *)from, bytes}, there = {(void *)address, bytes};
  return process_vm_writev(call->thread, &here, 1, &there, 1, 0) == (ssize_t)bytes;
}

int read_path(struct call *call, long address, char *out) {
  /* Page by page: the one after the path may not be mapped. */
  for (size_t at = 0, bytes; at < PATH_BYTES; at += bytes) {
    bytes = PAGE - (address + at) % PAGE;
    if (bytes > PATH_BYTES - at) bytes = PATH_BYTES - at;
    if (!read_memory(call, address + at, out + at, bytes)) return 0;
    if (memchr(out + at, 0, bytes)) return 1;
  }
  return 0;
}

uint64_t stack_of(struct call *call) {
  static struct stack_text frames;
  struct native_stack stack;
  struct registers from;
  if (call->stack || !wants_stacks() || !get_registers(call->thread, &from)) return call->stack;
  uint64_t key = find_native_stack(call->thread, from, &stack);
  if (!is_stored(key)) name_native_stack(&stack, &frames);
  return call->stack = store_stack(key, &frames);
}

static int is_held(const void *resource) {
  for (struct pending *it = calls; it && resource; it = it->next)
    if (it->holds == resource) return 1;
  return 0;
}

int may_begin(struct call *call, const void *resource, int holds) {
  struct pending *it = (struct pending *)call;
  it->holds = 0;
  if (is_held(resource)) it->waits_for = resource;
  else if (holds) it->holds = resource;
  return !it->waits_for;
}

/** The link to the call of this thread, or the end of the list. */
static struct pending **link_to(int thread) {
  struct pending **link = &calls;
  while (*link && (*link)->call.thread != thread) link = &(*link)->next;
  return link;
}

static void drop(struct pending *it) {
  *link_to(it->call.thread) = it->next;
  free(it);
}

/** Lets a call run, with its fault. A skipped call stops on exit like any other. */
static void perform(struct pending *it) {
  const struct call *call = &it->call;
  it->is_delayed = is_delayed(&call->fault);
  if (it->is_delayed) return;
  if (call->fault.kills_before) return kill_by_rule(call->thread);
  if (call->fault.error || call->is_omitted) skip_call(call->thread, call->fault.error);
  if (call->fault.short_bytes) {
    set_call_number(call->thread, call->shortened.number);
    set_arguments(call->thread, call->shortened.buffer, call->fault.short_bytes);
  }
  resume_thread(PTRACE_SYSCALL, call->thread, 0);
}

/** While nothing is recorded, the frequent calls need no attention. Returns whether this is one of them. */
static int resumes_at_once(int thread, long number) {
  if (!is_paused()) return 0;
  switch (number) {
    case SYS_fsync:
    case SYS_fdatasync: skip_call(thread, 0); break;
    case SYS_read:
    case SYS_pread64:
    case SYS_write:
    case SYS_pwrite64:
    case SYS_writev:
    case SYS_openat:
    case SYS_ftruncate:
    case SYS_fallocate:
    case SYS_unlinkat:
    case SYS_renameat:
#ifdef SYS_open
    case SYS_unlink:
    case SYS_rename:
#endif
      break;
    default: return 0;
  }
  resume_thread(PTRACE_CONT, thread, 0);
  return 1;
}

/**
 * A pipe takes a short write whole, so a reused process needs no second stop for it. The record then exists before
 * chronik reads the response and begins the next run. chronik compares the recorded lengths with what it has read.
 */
static int is_short_print(const struct call *call) {
  return is_reused() && call->op.kind == PRINT && call->number == SYS_write && (unsigned long)call->args[2] <= PIPE_BUF;
}

static void begin(struct pending *it) {
  it->waits_for = 0;
  enum effect effect = takes_python_text(&it->call) ? NO_EFFECT : before_call(&it->call);
  if (effect == MUST_WAIT) return;
  if (effect == NO_EFFECT) {
    resume_thread(PTRACE_CONT, it->call.thread, 0);
    return drop(it);
  }
  if (it->holds) changed_by(it->call.thread);
  const struct fault *fault = &it->call.fault;
  int needs_result = !it->call.is_omitted && !is_short_print(&it->call) && (effect != READS || fault->error);
  if (needs_result || it->holds || fault->kills_before || is_delayed(fault)) return perform(it);
  /* Its result is known or does not matter, and no call waits for it, so it needs no second stop. */
  if (it->call.is_omitted) skip_call(it->call.thread, 0);
  after_call(&it->call, it->call.is_omitted ? 0 : it->call.args[2]);
  ask_python(&it->call);
  resume_thread(PTRACE_CONT, it->call.thread, 0);
  drop(it);
}

/** The program's address may be read-only or shared with other threads, so the new one goes on the thread's stack. */
static int redirect(struct call *call, uint64_t stack) {
  union address to;
  long at = (stack - RED_ZONE - sizeof to) & ~15ul, bytes = redirected(call, &to);
  if (!bytes || !write_memory(call, at, &to, bytes)) return 0;
  set_arguments(call->thread, at, bytes);
  return 1;
}

static void begin_on_socket(struct pending *it, uint64_t stack, int is_repeated) {
  struct call *call = &it->call;
  int must_stop = call->number == SYS_connect ? !is_repeated && redirect(call, stack) : (it->capacity = peer_capacity(call)) > 0;
  resume_thread(must_stop ? PTRACE_SYSCALL : PTRACE_CONT, call->thread, 0);
  if (!must_stop) drop(it);
}

static void end_on_socket(struct pending *it, long result) {
  struct call *call = &it->call;
  if (call->number == SYS_connect && result != DIED) set_arguments(call->thread, call->args[1], call->args[2]);
  if (call->number == SYS_getpeername && result == 0) restore_peer(call, it->capacity);
  it->is_repeated = call->number == SYS_connect && must_repeat(call, result);
  if (it->is_repeated) repeat_call(call->thread, call->number, call->args[0]);
  else drop(it);
}

static int is_on_socket(const struct call *call) { return call->number == SYS_connect || call->number == SYS_getpeername; }

static struct pending *add_pending(int thread, long number, const void *args) {
  struct pending *it = calloc(1, sizeof *it);
  if (!it) abort();
  it->call.thread = thread;
  it->call.number = number;
  memcpy(it->call.args, args, sizeof it->call.args);
  return *link_to(thread) = it;
}

/** While a thread stops at every call, this stop precedes that of the filter. */
static void call_announced(int thread, const struct ptrace_syscall_info *info) {
  if (info->arch == OWN_ARCH && is_read(info->entry.nr) && stops_at_every_call()) begin(add_pending(thread, info->entry.nr, info->entry.args));
  else resume_thread(PTRACE_CONT, thread, 0);
}

static void call_entered(int thread) {
  struct ptrace_syscall_info info;
  if (!call_info(thread, &info) || info.op != PTRACE_SYSCALL_INFO_SECCOMP) return;
  /* The filter also sees a read that was skipped when it was announced. */
  if ((int)info.seccomp.nr == -1) return resume_thread(PTRACE_SYSCALL, thread, 0);
  if (info.arch != OWN_ARCH || (int)info.seccomp.nr >= X32_CALLS) {
    cannot_see(OTHER_ABI);
    resume_thread(PTRACE_CONT, thread, 0);
    return;
  }
  notice_new_run();
  if (resumes_at_once(thread, info.seccomp.nr)) return;
  struct pending *earlier = *link_to(thread);
  int is_repeated = earlier && earlier->is_repeated;
  if (is_repeated) drop(earlier);
  struct pending *it = add_pending(thread, info.seccomp.nr, info.seccomp.args);
  if (is_on_socket(&it->call)) begin_on_socket(it, info.stack_pointer, is_repeated);
  else begin(it);
}

static void call_ended(int thread, long result) {
  struct pending *ended = *link_to(thread);
  struct ptrace_syscall_info info;
  if (!ended) return;
  if (is_on_socket(&ended->call)) return end_on_socket(ended, result);
  /* A container's own filter may have given the skipped read another error. */
  if (result != DIED && ended->call.effect == READS && ended->call.fault.error) skip_call(thread, ended->call.fault.error), result = -ended->call.fault.error;
  after_call(&ended->call, result);
  if (result != DIED) ask_python(&ended->call);
  if (result != DIED && ended->call.fault.short_bytes) set_arguments(thread, ended->call.args[1], ended->call.args[2]);
  if (result != DIED && ended->call.fault.kills_after) kill_by_rule(thread);
  drop(ended);
  for (struct pending *it = calls, *next; it; it = next) {
    next = it->next;
    if (it->waits_for && !is_held(it->waits_for) && call_info(it->call.thread, &info) && info.op == PTRACE_SYSCALL_INFO_SECCOMP) begin(it);
  }
}

static void handle(int thread, int status) {
  struct ptrace_syscall_info info;
#ifdef HAS_CLOCK
  if (clock_handles(thread, &status)) return;
#endif
  int event = status >> 16, signal = WSTOPSIG(status);
  if (!WIFSTOPPED(status) || event == PTRACE_EVENT_EXEC) forget_code_map(thread);
  if (!WIFSTOPPED(status)) call_ended(thread, DIED);
  else if (event == PTRACE_EVENT_SECCOMP) call_entered(thread);
  /* SIGSTOP or the like has taken effect: the thread stays stopped until SIGCONT. */
  else if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) resume_thread(PTRACE_LISTEN, thread, 0);
  else if (signal == SYSCALL_STOP) {
    int has_info = call_info(thread, &info);
    if (has_info && info.op == PTRACE_SYSCALL_INFO_ENTRY) return call_announced(thread, &info);
    /* Before the thread goes on, so that it cannot acknowledge a sync that is not in the journal. */
    call_ended(thread, has_info && info.op == PTRACE_SYSCALL_INFO_EXIT ? info.exit.rval : DIED);
    resume_thread(PTRACE_CONT, thread, 0);
  } else {
    /* An exec in another thread ends the main thread without an event, and takes its id. */
    if (event == PTRACE_EVENT_EXEC) call_ended(thread, DIED);
    resume_thread(PTRACE_CONT, thread, event ? 0 : signal);
  }
}

int attach(int pid) {
  long options = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACEEXEC | PTRACE_O_TRACECLONE |
                 PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
  struct ptrace_syscall_info info;
  struct call call = {.thread = pid};
  int status;
  if (sys(SYS_ptrace, PTRACE_SEIZE, pid, 0, 0) != 0) return -1;
  if (sys(SYS_ptrace, PTRACE_INTERRUPT, pid) != 0 || waitpid(pid, &status, __WALL) != pid) return -1;
  /* Fails now if the kernel lacks or forbids what is needed later. This process is a fork of that one. */
  if (!call_info(pid, &info) || !read_memory(&call, (long)&calls, &info, sizeof calls)) return -1;
  if (sys(SYS_ptrace, PTRACE_SETOPTIONS, pid, 0, options) != 0) return -1;
  handle(pid, status);
  return 0;
}

/** Performs the calls whose delay is over. Returns whether any remain. */
static int perform_delayed(void) {
  int remain = 0;
  for (struct pending *it = calls; it; it = it->next) {
    if (it->is_delayed) perform(it);
    remain |= it->is_delayed;
  }
  return remain;
}

void trace(void) {
  int threads[EVENTS], statuses[EVENTS];
  sigset_t child;
  sigemptyset(&child);
  sigaddset(&child, SIGCHLD);
  for (;;) {
    int must_poll = perform_delayed();
    /* All stopped threads first: waitpid always prefers the same ones, which would starve the others. */
    int count = 0;
    while (count < EVENTS && (threads[count] = waitpid(-1, statuses + count, __WALL | (count || must_poll ? WNOHANG : 0))) > 0) count++;
    if (count == 0 && *threads < 0 && errno != EINTR) return;
    if (count == 0 && must_poll) sigtimedwait(&child, 0, &(struct timespec){0, POLL_NS});
    for (int i = 0; i < count; i++) handle(threads[i], statuses[i]);
  }
}
