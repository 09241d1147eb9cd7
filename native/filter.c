/* The seccomp filters that select the calls of calls.c and routes.c. They see no file types, so writes to sockets stop, too. */
#define _GNU_SOURCE
#include "filter.h"
#include "caller.h"
#include "system.h"
#include <sys/mman.h>
#include <sys/prctl.h>

static struct sock_filter rules[] = {
  LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCH, 1, 0), STOP,
  LOAD(nr), SKIP_UNLESS(BPF_JGE, X32_CALLS, 1), STOP,

  STOP_AT(SYS_write), STOP_AT(SYS_pwrite64), STOP_AT(SYS_writev), STOP_AT(SYS_pwritev), STOP_AT(SYS_pwritev2),
  STOP_AT(SYS_sendfile), STOP_AT(SYS_splice), STOP_AT(SYS_copy_file_range),
  STOP_AT(SYS_ftruncate), STOP_AT(SYS_truncate), STOP_AT(SYS_fallocate), STOP_AT(SYS_utimensat),
  SKIP_UNLESS(BPF_JEQ, SYS_ioctl, 6), LOAD(args[1]), STOP_AT(CLONE_FILE), STOP_AT(CLONE_RANGE), PASS,

  STOP_AT(SYS_fchmod), STOP_AT(SYS_fchmodat), STOP_AT(NR_FCHMODAT2),
  STOP_AT(SYS_setxattr), STOP_AT(SYS_lsetxattr), STOP_AT(SYS_fsetxattr), STOP_AT(NR_SETXATTRAT),
  STOP_AT(SYS_removexattr), STOP_AT(SYS_lremovexattr), STOP_AT(SYS_fremovexattr), STOP_AT(NR_REMOVEXATTRAT),

  STOP_AT(SYS_fsync), STOP_AT(SYS_fdatasync), STOP_AT(SYS_sync), STOP_AT(SYS_syncfs), STOP_AT(SYS_sync_file_range),

  STOP_WITH(SYS_mmap, 3, MAP_SHARED), STOP_AT(SYS_mremap), STOP_WITH(SYS_msync, 2, MS_SYNC),
  SKIP_UNLESS(BPF_JEQ, SYS_madvise, 4), LOAD(args[2]), STOP_AT(MADV_REMOVE), PASS,
  STOP_WITH(SYS_mprotect, 2, PROT_WRITE), STOP_WITH(SYS_pkey_mprotect, 2, PROT_WRITE),

  STOP_WITH(SYS_openat, 2, OPEN_CHANGES), STOP_AT(NR_OPENAT2), STOP_AT(SYS_unlinkat), STOP_AT(SYS_mkdirat), STOP_AT(SYS_mknodat),
  STOP_AT(SYS_linkat), STOP_AT(SYS_symlinkat), STOP_AT(SYS_renameat), STOP_AT(SYS_renameat2), STOP_AT(SYS_bind),
#ifdef SYS_open
  STOP_WITH(SYS_open, 1, OPEN_CHANGES), STOP_AT(SYS_creat), STOP_AT(SYS_unlink), STOP_AT(SYS_rmdir), STOP_AT(SYS_mkdir),
  STOP_AT(SYS_mknod), STOP_AT(SYS_link), STOP_AT(SYS_symlink), STOP_AT(SYS_rename), STOP_AT(SYS_chmod),
#endif

  STOP_AT(SYS_io_submit), STOP_AT(SYS_io_getevents), STOP_AT(NR_IO_PGETEVENTS), STOP_AT(NR_IO_URING_SETUP),
  PASS,
};

#ifdef SYS_dup2
#define OLD_DUP SYS_dup2
#else
#define OLD_DUP SYS_dup3
#endif

/** It precedes `rules` for a process whose standard output is not traced. That process stops when it redirects it. */
static struct sock_filter output[] = {
  LOAD(arch), SKIP_UNLESS(BPF_JEQ, OWN_ARCH, 12),
  LOAD(nr), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_write, 1, 0), SKIP_UNLESS(BPF_JEQ, SYS_writev, 3),
  LOAD(args[0]), SKIP_UNLESS(BPF_JEQ, STDOUT_FILENO, 1), PASS,
  LOAD(nr), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_dup3, 1, 0), SKIP_UNLESS(BPF_JEQ, OLD_DUP, 3),
  LOAD(args[1]), STOP_AT(STDOUT_FILENO),
};

static struct sock_filter sends[] = {
  LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCH, 1, 0), PASS,
  LOAD(nr), STOP_AT(SYS_sendto), STOP_AT(SYS_sendmsg), STOP_AT(SYS_sendmmsg),
  PASS,
};

static struct sock_filter reads[] = {
  LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCH, 1, 0), PASS,
  LOAD(nr), STOP_AT(SYS_read), STOP_AT(SYS_pread64), STOP_AT(SYS_readv), STOP_AT(SYS_preadv), STOP_AT(SYS_preadv2), STOP_AT(SYS_openat),
#ifdef SYS_open
  STOP_AT(SYS_open),
#endif
  PASS,
};

static struct sock_filter connections[] = {
  LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCH, 1, 0), PASS,
  LOAD(nr), STOP_AT(SYS_connect), STOP_AT(SYS_getpeername),
  PASS,
};

static struct sock_filter without_syncs[] = {
  LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCH, 1, 0), PASS,
  LOAD(nr), OMIT(SYS_fsync), OMIT(SYS_fdatasync), OMIT(SYS_sync), OMIT(SYS_syncfs), OMIT(SYS_sync_file_range),
  PASS,
};

int install(struct sock_fprog program) {
  if (prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0) return -1;
  /* Before Linux 5.16, a filter would otherwise also turn off speculative stores, which slows programs down. */
  return sys(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program);
}

int install_filter(int ignores_output) {
  struct sock_filter all[(sizeof output + sizeof rules) / sizeof *rules];
  size_t first_bytes = ignores_output ? sizeof output : 0;
  memcpy(all, output, first_bytes);
  memcpy((char *)all + first_bytes, rules, sizeof rules);
  return install((struct sock_fprog){(first_bytes + sizeof rules) / sizeof *rules, all});
}

int filter_sends(void) { return INSTALL(sends); }

int filter_reads(void) { return INSTALL(reads); }

int filter_connections(void) { return INSTALL(connections); }

int omit_syncs(void) { return INSTALL(without_syncs); }
