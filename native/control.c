#define _GNU_SOURCE
#include "control.h"
#include "clock-file.h"
#include "files.h"
#include "system.h"
#include "watched.h"
#include <sys/auxv.h>
#include <sys/mman.h>
#include <time.h>

char *side_path(char *out, const char *name) {
  *text(text(text(out, side_directory()), "/"), name) = 0;
  return out;
}

LARGE_FRAME static struct control *map_control(void) {
  char path[PATH_BYTES];
  int fd = sys(SYS_openat, AT_FDCWD, side_path(path, "faults"), O_RDWR | O_CLOEXEC);
  if (fd < 0) return MAP_FAILED;
  struct control *found = (void *)sys(SYS_mmap, 0, sizeof *found, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  sys(SYS_close, fd);
  return found != MAP_FAILED && found->version == CONTROL_VERSION ? found : MAP_FAILED;
}

struct control *control(void) {
  /* Two threads may both map the file, which is harmless. */
  static struct control *mapped;
  if (!mapped) mapped = map_control();
  return mapped == MAP_FAILED ? 0 : mapped;
}

int is_trace_only(void) { return control() && control()->tracking == TRACE_ONLY; }

int is_reused(void) { return control() && control()->run; }

int is_paused(void) { return control() && control()->is_paused; }

void notice(enum notice what) {
  if (control()) __atomic_or_fetch(&control()->notices, what, __ATOMIC_RELEASE);
}

/** The shared clock that this process has mapped, if any. */
static const struct shared_clock *mapped_clock(void) {
#ifdef HAS_CLOCK
  return shared_clock;
#else
  const char *vdso = (const char *)getauxval(AT_SYSINFO_EHDR);
  if (!vdso) return 0;
  const struct vdso_arguments *arguments = (const struct vdso_arguments *)(vdso + VDSO_BYTES) - 1;
  return arguments->mark == VDSO_MARK ? (const struct shared_clock *)(vdso + VDSO_BYTES) : 0;
#endif
}

uint64_t monotonic_ns(void) {
  struct timespec now;
  /* A question for the time of the run stops the thread, while one for the kernel's time does not. */
  const struct shared_clock *clock = mapped_clock();
  sys(SYS_clock_gettime, CLOCK_MONOTONIC, &now, clock ? KERNEL_TIME : RUN_TIME);
  return ns_of(now) + (clock ? clock->skipped_ns : 0);
}
