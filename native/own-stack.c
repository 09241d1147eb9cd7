#define _GNU_SOURCE
#include "own-stack.h"
#include "calls.h"
#include "jvm.h"
#include "stacks.h"
#include "system.h"
#include "watched.h"
#include <signal.h>
#include <sys/mman.h>
#include <sys/stat.h>

#ifdef HAS_OWN_SYSCALL

/** The process in which a thread uses the unwinder, or 0. */
static int holder;

/**
 * Signals are blocked meanwhile, because their handlers may write files. It fails in a child that was forked while
 * another thread held the lock: its tables may be half updated there.
 */
static int lock_stacks(uint64_t *signals) {
  int pid = sys(SYS_getpid);
  sys(SYS_rt_sigprocmask, SIG_SETMASK, &(uint64_t){~0ull}, signals, sizeof *signals);
  for (int was = 0; !__atomic_compare_exchange_n(&holder, &was, pid, 0, __ATOMIC_ACQUIRE, __ATOMIC_RELAXED); was = 0) {
    if (was != pid) return sys(SYS_rt_sigprocmask, SIG_SETMASK, signals, 0, sizeof *signals), 0;
    sys(SYS_futex, &holder, FUTEX_WAIT_PRIVATE, pid);
  }
  return 1;
}

static void unlock_stacks(const uint64_t *signals) {
  __atomic_store_n(&holder, 0, __ATOMIC_RELEASE);
  sys(SYS_futex, &holder, FUTEX_WAKE_PRIVATE, INT_MAX);
  sys(SYS_rt_sigprocmask, SIG_SETMASK, signals, 0, sizeof *signals);
}

static int is_watched(int fd) {
  struct file file;
  return look(fd, "", 0, &file) == 0 && (S_ISREG(file.mode) || S_ISDIR(file.mode)) && is_below(fd, 1);
}

/** Rules out the frequent calls that calls.c would not trace. */
static int may_be_traced(const struct call *call) {
  const long *a = call->args;
  if (is_read(call->number)) return is_watched(a[0]);
  switch (call->number) {
    case SYS_write: case SYS_pwrite64: case SYS_writev: case SYS_pwritev: case SYS_pwritev2: case SYS_sendfile:
    case SYS_ftruncate: case SYS_fallocate: case SYS_fsync: case SYS_fdatasync: case SYS_syncfs:
    case SYS_fchmod: case SYS_fsetxattr: case SYS_fremovexattr: return is_watched(a[0]);
    case SYS_splice: case SYS_copy_file_range: return is_watched(a[2]);
    case SYS_mmap: return (a[3] & MAP_SHARED) && is_watched(a[4]);
    case SYS_msync: return a[2] & MS_SYNC;
    case SYS_openat: return (a[2] & OPEN_CHANGES) || has_rule_for_reads();
#ifdef SYS_open
    case SYS_open: return a[1] & OPEN_CHANGES;
    case SYS_creat: case SYS_unlink: case SYS_rmdir: case SYS_mkdir: case SYS_mknod: case SYS_link: case SYS_symlink:
    case SYS_chmod: case SYS_rename:
#endif
#ifdef SYS_renameat
    case SYS_renameat:
#endif
    case NR_OPENAT2: case SYS_truncate: case SYS_sync: case SYS_io_submit: case SYS_bind:
    case SYS_unlinkat: case SYS_mkdirat: case SYS_mknodat: case SYS_linkat: case SYS_symlinkat: case SYS_renameat2:
    case SYS_fchmodat: case NR_FCHMODAT2: case SYS_setxattr: case SYS_lsetxattr: case NR_SETXATTRAT:
    case SYS_removexattr: case SYS_lremovexattr: case NR_REMOVEXATTRAT: return 1;
    default: return 0;
  }
}

/** Returns whether the call needs the frames of this stack, and has room for them. */
static int set_stack(struct call *call, uint64_t key) {
  call->stack = key;
  if (!key || is_stored(key)) return 0;
  void *room = (void *)sys(SYS_mmap, 0, sizeof *call->new_stack, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (room == MAP_FAILED) return call->stack = 0;
  call->new_stack = room;
  return 1;
}

/** The JVM is asked without the lock, because it may stop this thread. */
LARGE_FRAME static void ask_jvm(struct call *call) {
  struct java_stack stack;
  if (set_stack(call, find_java_stack(&stack))) name_java_stack(&stack, call->new_stack);
}

LARGE_FRAME static void unwind_own(struct call *call) {
  static struct native_stack stack;
  struct registers here = {0};
  uint64_t signals;
  if (!lock_stacks(&signals)) return;
#ifdef __x86_64__
  __asm__ volatile("lea 0(%%rip), %0; mov %%rsp, %1; mov %%rbp, %2" : "=&a"(here.pc), "=&c"(here.sp), "=&d"(here.fp));
#else
  __asm__ volatile("mov %2, x29; mov %1, sp; adr %0, ." : "=&r"(here.pc), "=&r"(here.sp), "=&r"(here.fp));
#endif
  uint64_t key = find_native_stack(0, here, &stack);
  int is_java = is_called_by_java(&stack);
  if (!is_java && set_stack(call, key)) name_native_stack(&stack, call->new_stack);
  unlock_stacks(&signals);
  if (is_java) ask_jvm(call);
}

void find_own_stack(struct call *call) {
  if (wants_stacks() && may_be_traced(call)) unwind_own(call);
}

#else

void find_own_stack(__attribute__((unused)) struct call *call) {}

#endif

void release_own_stack(struct call *call) {
  if (call->new_stack) sys(SYS_munmap, call->new_stack, sizeof *call->new_stack);
}
