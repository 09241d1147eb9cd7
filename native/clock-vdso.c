/* The substitute vDSO. Like the kernel's, it needs no system call, no relocation and little stack. */
#include "clock.h"
#include <sys/time.h>

/* clock-vdso.lds gives both their addresses. */
extern __attribute__((visibility("hidden"))) const volatile struct vdso_arguments arguments;
extern __attribute__((visibility("hidden"))) const struct shared_clock shared;

static int64_t kernel_ns(clockid_t id) {
  struct timespec time;
  arguments.kernel_gettime(id, &time);
  return ns_of(time);
}

static struct timespec now(clockid_t id) { return timespec_of(node_time_ns(&shared, arguments.node, id, kernel_ns)); }

int __vdso_clock_gettime(clockid_t id, struct timespec *out) {
  if (!is_shifted(id)) return arguments.kernel_gettime(id, out);
  *out = now(id);
  return 0;
}

int __vdso_gettimeofday(struct timeval *out, int zone[2]) {
  struct timespec time = now(CLOCK_REALTIME);
  if (out) *out = (struct timeval){time.tv_sec, time.tv_nsec / 1000};
  if (zone) zone[0] = zone[1] = 0;
  return 0;
}

time_t __vdso_time(time_t *out) {
  time_t seconds = now(CLOCK_REALTIME).tv_sec;
  if (out) *out = seconds;
  return seconds;
}
