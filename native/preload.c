/*
 * Loaded with LD_PRELOAD, this replaces the functions of the C library that change files, and journals their system calls.
 * It also redirects connections (routes.h), and lets rules fail reads.
 */
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include "calls.h"
#include "own-stack.h"
#include "routes.h"
#include "stacks.h"
#include "system.h"
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>

#define UNUSED __attribute__((unused))

int borrow_fd(UNUSED struct call *call, int fd) { return fd; }
void release_fd(UNUSED int fd) {}

long fd_flags(UNUSED struct call *call, int fd, uint64_t *offset) {
  if (offset) *offset = sys(SYS_lseek, fd, 0, SEEK_CUR);
  return sys(SYS_fcntl, fd, F_GETFL);
}

int read_memory(UNUSED struct call *call, long address, void *out, size_t bytes) {
  if (address) memcpy(out, (void *)address, bytes);
  return address != 0;
}

int write_memory(UNUSED struct call *call, long address, const void *from, size_t bytes) {
  memcpy((void *)address, from, bytes);
  return 1;
}

int read_path(struct call *call, long address, char *out) {
  size_t bytes = address ? strlen((char *)address) + 1 : 0;
  return bytes <= PATH_BYTES && read_memory(call, address, out, bytes);
}

uint64_t stack_of(struct call *call) { return call->new_stack ? store_stack(call->stack, call->new_stack) : call->stack; }

/* Threads wait in the locks of the journal. */
int may_begin(UNUSED struct call *call, UNUSED const void *resource, UNUSED int holds) { return 1; }

static void die(void) { kill_by_rule(sys(SYS_getpid)); }

/** Makes the call, unless a fault prevents that. Returns the negated error number for a failure. */
static long perform(const struct call *call) {
  const struct fault *fault = &call->fault;
  const long *a = call->args;
  while (is_delayed(fault)) sys(SYS_nanosleep, &((struct timespec){0, POLL_NS}));
  if (fault->kills_before) die();
  if (fault->error) return -fault->error;
  if (call->is_omitted) return 0;
  long result = fault->short_bytes ? sys(call->shortened.number, a[0], call->shortened.buffer, fault->short_bytes, a[3])
                                   : sys(call->number, a[0], a[1], a[2], a[3], a[4], a[5]);
  return result == -1 ? -errno : result;
}

static long journalled_call(long number, long a, long b, long c, long d, long e, long f) {
  struct call call = {.number = number, .args = {a, b, c, d, e, f}};
  int error = errno;
  notice_new_run();
  find_own_stack(&call);
  before_call(&call);
  long result = perform(&call);
  after_call(&call, result);
  release_own_stack(&call);
  if (call.fault.kills_after) die();
  int has_failed = result < 0 && result > -PAGE;
  errno = has_failed ? -result : error;
  return has_failed ? -1 : result;
}
#define journalled(...) WITH_SIX(journalled_call, __VA_ARGS__)

/** Without a rule for reads, a read is only passed on. */
#define reading(...) (has_rule_for_reads() ? journalled(__VA_ARGS__) : sys(__VA_ARGS__))

/* A thread that waits in the C library's `read` can be cancelled. Before glibc 2.34, a program may lack `dlsym`. */
extern void *dlsym(void *library, const char *name) __attribute__((weak));
#define NEXT_LIBRARY ((void *)-1)
static ssize_t (*next_read)(int fd, void *into, size_t bytes);

__attribute__((constructor)) static void find_next_read(void) {
  if (dlsym) next_read = dlsym(NEXT_LIBRARY, "read");
}

/** With _FORTIFY_SOURCE, a program also passes the size of its buffer. */
static size_t within(size_t bytes, size_t capacity) {
  if (bytes > capacity) __builtin_trap();
  return bytes;
}

static long routed_connect(long fd, long address, long bytes) {
  union address to;
  struct call call = {.args = {fd, address, bytes}};
  int error = errno, new_bytes = redirected(&call, &to);
  errno = error;
  long result = new_bytes ? sys(SYS_connect, fd, &to, new_bytes) : -1;
  return new_bytes && (result == 0 || !must_repeat(&call, -errno)) ? result : sys(SYS_connect, fd, address, bytes);
}

static long routed_getpeername(long fd, long address, long bytes) {
  struct call call = {.args = {fd, address, bytes}};
  uint32_t capacity = peer_capacity(&call);
  long result = sys(SYS_getpeername, fd, address, bytes);
  if (result == 0) restore_peer(&call, capacity);
  return result;
}

/** Replaces the XXXXXX before the suffix until the name is free. The C library's own version would bypass `open`. */
static int make_temporary(char *name, int suffix, int flags) {
  static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  unsigned char drawn[6];
  long at = (long)strlen(name) - suffix - 6;
  if (suffix < 0 || at < 0 || strncmp(name + at, "XXXXXX", 6) != 0) return errno = EINVAL, -1;
  for (int attempt = 0; attempt < 100 && sys(SYS_getrandom, drawn, 6) == 6; attempt++) {
    for (int i = 0; i < 6; i++) name[at + i] = letters[drawn[i] % (sizeof letters - 1)];
    int result = flags & O_DIRECTORY ? journalled(SYS_mkdirat, AT_FDCWD, name, 0700)
                                     : journalled(SYS_openat, AT_FDCWD, name, (flags & ~O_ACCMODE) | O_RDWR | O_CREAT | O_EXCL, 0600);
    if (result >= 0 || errno != EEXIST) return result;
  }
  return -1;
}

/** The variadic argument that follows `flags`, if they call for one. */
#define OPTIONAL(type, is_given) \
  ({ \
    va_list more; \
    va_start(more, flags); \
    type value = (is_given) ? va_arg(more, type) : 0; \
    va_end(more); \
    value; \
  })
#define MODE OPTIONAL(int, flags & (O_CREAT | O_TMPFILE))

/* What follows is what the program calls. */
#pragma GCC visibility push(default)

#ifdef HAS_OWN_SYSCALL
long syscall(long number, ...) {
  long a[6];
  va_list more;
  va_start(more, number);
  for (int i = 0; i < 6; i++) a[i] = va_arg(more, long);
  va_end(more);
  if (number == SYS_connect) return routed_connect(a[0], a[1], a[2]);
  if (number == SYS_getpeername) return routed_getpeername(a[0], a[1], a[2]);
  return journalled_call(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}
#endif

/** The functions that have a second name with 64 in it. */
#define WITH_OFFSETS(bits) \
  ssize_t pread##bits(int fd, void *into, size_t bytes, off_t at) { return reading(SYS_pread64, fd, into, bytes, at); } \
  ssize_t __pread##bits##_chk(int fd, void *into, size_t bytes, off_t at, size_t capacity) { \
    return pread(fd, into, within(bytes, capacity), at); \
  } \
  ssize_t preadv##bits(int fd, const struct iovec *parts, int count, off_t at) { return reading(SYS_preadv, fd, parts, count, at); } \
  ssize_t pwrite##bits(int fd, const void *from, size_t bytes, off_t at) { return journalled(SYS_pwrite64, fd, from, bytes, at); } \
  ssize_t pwritev##bits(int fd, const struct iovec *parts, int count, off_t at) { return journalled(SYS_pwritev, fd, parts, count, at); } \
  ssize_t sendfile##bits(int to, int from, off_t *at, size_t bytes) { return journalled(SYS_sendfile, to, from, at, bytes); } \
  int ftruncate##bits(int fd, off_t bytes) { return journalled(SYS_ftruncate, fd, bytes); } \
  int truncate##bits(const char *path, off_t bytes) { return journalled(SYS_truncate, path, bytes); } \
  int fallocate##bits(int fd, int mode, off_t at, off_t bytes) { return journalled(SYS_fallocate, fd, mode, at, bytes); } \
  int posix_fallocate##bits(int fd, off_t at, off_t bytes) { return journalled(SYS_fallocate, fd, 0, at, bytes) == 0 ? 0 : errno; } \
  void *mmap##bits(void *at, size_t bytes, int protection, int flags, int fd, off_t from) { \
    return (void *)journalled(SYS_mmap, at, bytes, protection, flags, fd, from); \
  } \
  int open##bits(const char *path, int flags, ...) { return journalled(SYS_openat, AT_FDCWD, path, flags, MODE); } \
  int openat##bits(int dir, const char *path, int flags, ...) { return journalled(SYS_openat, dir, path, flags, MODE); } \
  int __open##bits##_2(const char *path, int flags) { return journalled(SYS_openat, AT_FDCWD, path, flags); } \
  int __openat##bits##_2(int dir, const char *path, int flags) { return journalled(SYS_openat, dir, path, flags); } \
  int creat##bits(const char *path, mode_t mode) { return journalled(SYS_openat, AT_FDCWD, path, O_CREAT | O_WRONLY | O_TRUNC, mode); } \
  int mkstemp##bits(char *name) { return make_temporary(name, 0, 0); } \
  int mkstemps##bits(char *name, int suffix) { return make_temporary(name, suffix, 0); } \
  int mkostemp##bits(char *name, int flags) { return make_temporary(name, 0, flags); } \
  int mkostemps##bits(char *name, int suffix, int flags) { return make_temporary(name, suffix, flags); }
WITH_OFFSETS()
WITH_OFFSETS(64)

ssize_t read(int fd, void *into, size_t bytes) {
  return next_read && !has_rule_for_reads() ? next_read(fd, into, bytes) : reading(SYS_read, fd, into, bytes);
}
ssize_t __read_chk(int fd, void *into, size_t bytes, size_t capacity) { return read(fd, into, within(bytes, capacity)); }
ssize_t readv(int fd, const struct iovec *parts, int count) { return reading(SYS_readv, fd, parts, count); }
ssize_t preadv2(int fd, const struct iovec *parts, int count, off_t at, int flags) {
  return reading(SYS_preadv2, fd, parts, count, at, 0, flags);
}
ssize_t preadv64v2(int fd, const struct iovec *parts, int count, off_t at, int flags) { return preadv2(fd, parts, count, at, flags); }

ssize_t write(int fd, const void *from, size_t bytes) { return journalled(SYS_write, fd, from, bytes); }
ssize_t writev(int fd, const struct iovec *parts, int count) { return journalled(SYS_writev, fd, parts, count); }
ssize_t pwritev2(int fd, const struct iovec *parts, int count, off_t at, int flags) {
  return journalled(SYS_pwritev2, fd, parts, count, at, 0, flags);
}
ssize_t pwritev64v2(int fd, const struct iovec *parts, int count, off_t at, int flags) { return pwritev2(fd, parts, count, at, flags); }
ssize_t copy_file_range(int from, off_t *at, int to, off_t *into, size_t bytes, unsigned flags) {
  return journalled(SYS_copy_file_range, from, at, to, into, bytes, flags);
}
ssize_t splice(int from, off_t *at, int to, off_t *into, size_t bytes, unsigned flags) {
  return journalled(SYS_splice, from, at, to, into, bytes, flags);
}
int futimens(int fd, const struct timespec times[2]) { return journalled(SYS_utimensat, fd, 0, times); }
int utimensat(int dir, const char *path, const struct timespec times[2], int flags) {
  return journalled(SYS_utimensat, dir, path, times, flags);
}

/* Under other names, because glibc and musl declare the address with different types. */
int connect_socket(int fd, const void *to, socklen_t bytes) __asm__("connect");
int connect_socket(int fd, const void *to, socklen_t bytes) { return routed_connect(fd, (long)to, bytes); }
int get_peer(int fd, void *out, socklen_t *bytes) __asm__("getpeername");
int get_peer(int fd, void *out, socklen_t *bytes) { return routed_getpeername(fd, (long)out, (long)bytes); }

int bind_socket(int fd, const void *to, socklen_t bytes) __asm__("bind");
int bind_socket(int fd, const void *to, socklen_t bytes) { return journalled(SYS_bind, fd, to, bytes); }
ssize_t send_to(int fd, const void *from, size_t bytes, int flags, const void *to, socklen_t to_bytes) __asm__("sendto");
ssize_t send_to(int fd, const void *from, size_t bytes, int flags, const void *to, socklen_t to_bytes) {
  return journalled(SYS_sendto, fd, from, bytes, flags, to, to_bytes);
}
ssize_t send(int fd, const void *from, size_t bytes, int flags) { return journalled(SYS_sendto, fd, from, bytes, flags); }
ssize_t sendmsg(int fd, const struct msghdr *message, int flags) {
  /* musl declares these lengths with 32 bits, and its callers may leave the padding beside them unset. */
  struct msghdr own = *message;
  own.msg_iovlen = (uint32_t)own.msg_iovlen, own.msg_controllen = (uint32_t)own.msg_controllen;
  return journalled(SYS_sendmsg, fd, &own, flags);
}

int fchmod(int fd, mode_t mode) { return journalled(SYS_fchmod, fd, mode); }
int chmod(const char *path, mode_t mode) { return journalled(SYS_fchmodat, AT_FDCWD, path, mode); }
int fchmodat(int dir, const char *path, mode_t mode, int flags) {
  struct file file;
  if (flags & ~AT_SYMLINK_NOFOLLOW) return journalled(NR_FCHMODAT2, dir, path, mode, flags);
  if (flags && look(dir, path, flags, &file) == 0 && S_ISLNK(file.mode)) return errno = EOPNOTSUPP, -1;
  return journalled(SYS_fchmodat, dir, path, mode);
}
int lchmod(const char *path, mode_t mode) { return fchmodat(AT_FDCWD, path, mode, AT_SYMLINK_NOFOLLOW); }

/** The functions on extended attributes, by how they name their file. */
#define ON_ATTRIBUTES(prefix, type) \
  int prefix##setxattr(type file, const char *name, const void *value, size_t bytes, int flags) { \
    return journalled(SYS_##prefix##setxattr, file, name, value, bytes, flags); \
  } \
  int prefix##removexattr(type file, const char *name) { return journalled(SYS_##prefix##removexattr, file, name); }
ON_ATTRIBUTES(, const char *)
ON_ATTRIBUTES(l, const char *)
ON_ATTRIBUTES(f, int)

int fsync(int fd) { return journalled(SYS_fsync, fd); }
int fdatasync(int fd) { return journalled(SYS_fdatasync, fd); }
int sync_file_range(int fd, off_t at, off_t bytes, unsigned flags) { return journalled(SYS_sync_file_range, fd, at, bytes, flags); }
void sync(void) { journalled(SYS_sync); }
int syncfs(int fd) { return journalled(SYS_syncfs, fd); }

int msync(void *at, size_t bytes, int flags) { return journalled(SYS_msync, at, bytes, flags); }
int madvise(void *at, size_t bytes, int advice) {
  return advice == MADV_REMOVE ? journalled(SYS_madvise, at, bytes, advice) : sys(SYS_madvise, at, bytes, advice);
}
int mprotect(void *at, size_t bytes, int protection) { return journalled(SYS_mprotect, at, bytes, protection); }
void *mremap(void *at, size_t bytes, size_t new_bytes, int flags, ...) {
  return (void *)journalled(SYS_mremap, at, bytes, new_bytes, flags, OPTIONAL(void *, flags & ~MREMAP_MAYMOVE));
}

int unlinkat(int dir, const char *path, int flags) { return journalled(SYS_unlinkat, dir, path, flags); }
int unlink(const char *path) { return unlinkat(AT_FDCWD, path, 0); }
int rmdir(const char *path) { return unlinkat(AT_FDCWD, path, AT_REMOVEDIR); }
int remove(const char *path) {
  int result = unlink(path);
  return result < 0 && errno == EISDIR ? rmdir(path) : result;
}

int mkdirat(int dir, const char *path, mode_t mode) { return journalled(SYS_mkdirat, dir, path, mode); }
int mkdir(const char *path, mode_t mode) { return mkdirat(AT_FDCWD, path, mode); }
char *mkdtemp(char *name) { return make_temporary(name, 0, O_DIRECTORY) == 0 ? name : 0; }

int mkfifoat(int dir, const char *path, mode_t mode) { return journalled(SYS_mknodat, dir, path, mode | S_IFIFO); }
int mkfifo(const char *path, mode_t mode) { return mkfifoat(AT_FDCWD, path, mode); }

int linkat(int dir, const char *path, int into, const char *name, int flags) { return journalled(SYS_linkat, dir, path, into, name, flags); }
int link(const char *path, const char *name) { return linkat(AT_FDCWD, path, AT_FDCWD, name, 0); }
int symlinkat(const char *to, int dir, const char *name) { return journalled(SYS_symlinkat, to, dir, name); }
int symlink(const char *to, const char *name) { return symlinkat(to, AT_FDCWD, name); }

int renameat2(int dir, const char *path, int into, const char *name, unsigned flags) {
  return journalled(SYS_renameat2, dir, path, into, name, flags);
}
int renameat(int dir, const char *path, int into, const char *name) { return renameat2(dir, path, into, name, 0); }
int rename(const char *path, const char *name) { return renameat2(AT_FDCWD, path, AT_FDCWD, name, 0); }
