/*
 * System calls, locks and paths for code that runs both in the tracer (built with -DTRACER) and in the preloaded library.
 * Of the C library it may use only errno, getenv and the string functions, which glibc and musl share.
 */
#pragma once
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <stdint.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The library replaces `syscall`, so it cannot call it. On other processors it does not replace it. */
#if defined(__x86_64__) || defined(__aarch64__)
#define HAS_OWN_SYSCALL
static inline long system_call(long number, long a, long b, long c, long d, long e, long f) {
#ifdef __x86_64__
  register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
  long result;
  __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
#else
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b, x2 __asm__("x2") = c;
  register long x3 __asm__("x3") = d, x4 __asm__("x4") = e, x5 __asm__("x5") = f;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory", "cc");
  long result = x0;
#endif
  if (result >= 0 || result < -4095) return result;
  errno = -result;
  return -1;
}
#else
#define system_call syscall
#endif

/** Calls `function` with a system call number and exactly six arguments of type long. */
#define WITH_SIX(function, ...) FIRST_SEVEN(function, __VA_ARGS__, 0, 0, 0, 0, 0, 0, 0)
#define FIRST_SEVEN(function, n, a, b, c, d, e, f, ...) function(n, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))
/** A system call that is not journalled. */
#define sys(...) WITH_SIX(system_call, __VA_ARGS__)

/** As a third argument of clock_gettime, it asks for the kernel's time even on a shared clock (clock.h). */
#define KERNEL_TIME 0x63686b74
/** The same for the time of the run, from which that of the calling node may differ. */
#define RUN_TIME 0x63686b72

#if defined(TRACER) && defined(__x86_64__)
#define HAS_CLOCK
#endif

#ifdef TRACER
/* The tracer has one thread. It orders conflicting calls itself (`may_begin` in caller.h). */
static inline void lock(int *it) { (void)it; }
static inline void unlock(int *it) { (void)it; }
#else
static inline void lock(int *it) {
  int was = 0;
  if (__atomic_compare_exchange_n(it, &was, 1, 0, __ATOMIC_ACQUIRE, __ATOMIC_RELAXED)) return;
  while (__atomic_exchange_n(it, 2, __ATOMIC_ACQUIRE) != 0) sys(SYS_futex, it, FUTEX_WAIT_PRIVATE, 2);
}

static inline void unlock(int *it) {
  if (__atomic_exchange_n(it, 0, __ATOMIC_RELEASE) == 2) sys(SYS_futex, it, FUTEX_WAKE_PRIVATE, 1);
}
#endif

/** Keeps large buffers out of the caller's frame: a signal handler may write to a pipe on a small stack. */
#define LARGE_FRAME __attribute__((noinline))

/** Appends decimal digits, or text, and returns the new end. */
static inline char *number(char *to, uint64_t n) {
  char digits[20];
  int count = 0;
  do digits[count++] = '0' + n % 10; while (n /= 10);
  while (count) *to++ = digits[--count];
  return to;
}

static inline char *text(char *to, const char *from) {
  size_t bytes = strlen(from);
  memcpy(to, from, bytes);
  return to + bytes;
}

#define PROC_BYTES 64
/** `/proc/THREAD/NAME`, followed by `fd` unless that is negative. Thread 0 is this process. */
static inline char *in_proc(char *out, int thread, const char *name, int fd) {
  char *end = thread ? number(text(out, "/proc/"), thread) : text(out, "/proc/self");
  end = text(text(end, "/"), name);
  *(fd < 0 ? end : number(end, fd)) = 0;
  return out;
}

/** Opens the file behind a descriptor of this process again. */
static inline int reopen(int fd, int flags) {
  char path[PROC_BYTES];
  return sys(SYS_openat, AT_FDCWD, in_proc(path, 0, "fd/", fd), flags | O_CLOEXEC);
}
