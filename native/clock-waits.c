#define _GNU_SOURCE
#include "clock-waits.h"
#include "clock-file.h"
#include "system.h"
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/uio.h>

#define NR_PIDFD_OPEN 434
#define NR_PIDFD_GETFD 438
#define NR_EPOLL_PWAIT2 441
/** Programs pass huge values for "never". Their nanoseconds would overflow. */
#define SECONDS_MAX 8000000000L

int read_thread(int thread, uint64_t address, void *out, size_t bytes) {
  return process_vm_readv(thread, &(struct iovec){out, bytes}, 1, &(struct iovec){(void *)address, bytes}, 1, 0) == (ssize_t)bytes;
}

int write_thread(int thread, uint64_t address, const void *from, size_t bytes) {
  return process_vm_writev(thread, &(struct iovec){(void *)from, bytes}, 1, &(struct iovec){(void *)address, bytes}, 1, 0) == (ssize_t)bytes;
}

static struct wait relative(enum timeout_form form, int argument, int result) {
  return (struct wait){.form = form, .argument = argument, .clock = CLOCK_MONOTONIC, .result = result};
}

static int describe_futex(int operation, struct wait *out) {
  int command = operation & FUTEX_CMD_MASK;
  *out = relative(TIMESPEC, 3, -ETIMEDOUT);
  out->is_private = (operation & FUTEX_PRIVATE_FLAG) != 0;
  out->is_absolute = command == FUTEX_WAIT_BITSET;
  if (out->is_absolute && operation & FUTEX_CLOCK_REALTIME) out->clock = CLOCK_REALTIME;
  return command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET;
}

static int describe_sleep(clockid_t clock, int flags, struct wait *out) {
  *out = relative(TIMESPEC, 2, 0);
  out->is_absolute = (flags & TIMER_ABSTIME) != 0;
  if (out->is_absolute) out->clock = clock;
  return is_shifted(clock);
}

int describe_wait(long call, const uint64_t *arguments, struct wait *out) {
  switch (call) {
    case SYS_futex: return describe_futex(arguments[1], out);
    case SYS_clock_nanosleep: return describe_sleep(arguments[0], arguments[1], out);
    case SYS_nanosleep: *out = relative(TIMESPEC, 0, 0); break;
    case SYS_epoll_wait:
    case SYS_epoll_pwait: *out = relative(MILLISECONDS, 3, 0); break;
    case NR_EPOLL_PWAIT2: *out = relative(TIMESPEC, 3, 0); break;
    case SYS_poll: *out = relative(MILLISECONDS, 2, 0); break;
    case SYS_ppoll: *out = relative(TIMESPEC, 2, 0); break;
    case SYS_select: *out = relative(TIMEVAL, 4, REPEAT_WITHOUT_WAIT); break;
    case SYS_pselect6: *out = relative(TIMESPEC, 4, REPEAT_WITHOUT_WAIT); break;
    case SYS_rt_sigtimedwait: *out = relative(TIMESPEC, 2, -EAGAIN); break;
    case SYS_semtimedop: *out = relative(TIMESPEC, 3, -EAGAIN); break;
    case SYS_read:
    case SYS_readv:
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_recvmmsg:
    case SYS_accept:
    case SYS_accept4: *out = relative(OF_SOCKET, 0, -EAGAIN); break;
    default: return 0;
  }
  return 1;
}

static int64_t checked_ns(long seconds, long ns) {
  return seconds < 0 || seconds > SECONDS_MAX || ns < 0 || ns >= NS_IN_SECOND ? NO_TIMEOUT : seconds * NS_IN_SECOND + ns;
}

/** SO_RCVTIMEO. Before Linux 5.6 it cannot be read, and then passes in real time. */
static int64_t socket_timeout_ns(int thread, int fd) {
  struct timeval timeout = {0};
  int process = sys(NR_PIDFD_OPEN, shared_clock->threads[thread].process), copy = sys(NR_PIDFD_GETFD, process, fd);
  getsockopt(copy, SOL_SOCKET, SO_RCVTIMEO, &timeout, &(socklen_t){sizeof timeout});
  close(copy);
  close(process);
  return timerisset(&timeout) ? checked_ns(timeout.tv_sec, timeout.tv_usec * 1000) : NO_TIMEOUT;
}

int64_t timeout_ns(int thread, const struct wait *wait, const uint64_t *arguments) {
  uint64_t argument = arguments[wait->argument];
  long parts[2];
  if (wait->form == MILLISECONDS) return (int)argument < 0 ? NO_TIMEOUT : (int)argument * 1000000L;
  if (wait->form == OF_SOCKET) return socket_timeout_ns(thread, argument);
  if (!argument || !read_thread(thread, argument, parts, sizeof parts)) return NO_TIMEOUT;
  return checked_ns(parts[0], wait->form == TIMEVAL ? parts[1] * 1000 : parts[1]);
}
