#define _GNU_SOURCE
#include "copy.h"
#include "files.h"
#include "system.h"
#include <sys/stat.h>

static int copy_link(const char *from, const char *to) {
  char target[PATH_BYTES];
  long bytes = sys(SYS_readlinkat, AT_FDCWD, from, target, sizeof target - 1);
  if (bytes < 0) return -1;
  target[bytes] = 0;
  return sys(SYS_symlinkat, target, AT_FDCWD, to);
}

static int copy_data(int source, int into) {
  for (int64_t at = 0; (at = sys(SYS_lseek, source, at, SEEK_DATA)) >= 0;) {
    long end = sys(SYS_lseek, source, at, SEEK_HOLE);
    if (end < 0 || sys(SYS_lseek, into, at, SEEK_SET) < 0 || sys(SYS_sendfile, into, source, &at, end - at) <= 0) return -1;
  }
  return errno == ENXIO ? 0 : -1;
}

int copy_file(const char *from, const char *to) {
  struct file file;
  if (look(AT_FDCWD, from, AT_SYMLINK_NOFOLLOW, &file) != 0) return errno == ENOENT ? 0 : -1;
  if (S_ISLNK(file.mode)) return copy_link(from, to);
  if (!S_ISREG(file.mode)) return 0;
  int source = sys(SYS_openat, AT_FDCWD, from, O_RDONLY | O_CLOEXEC);
  if (source < 0) return -1;
  int into = sys(SYS_openat, AT_FDCWD, to, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  int failed = into < 0 || sys(SYS_ftruncate, into, file.size) || copy_data(source, into) || sys(SYS_fchmod, into, file.mode & 0777);
  sys(SYS_close, source);
  if (into >= 0) sys(SYS_close, into);
  return failed ? -1 : 0;
}

int append_file(const char *from, int into) {
  int source = sys(SYS_openat, AT_FDCWD, from, O_RDONLY | O_CLOEXEC);
  if (source < 0) return errno == ENOENT ? 0 : -1;
  long copied = sys(SYS_lseek, into, 0, SEEK_END) < 0 ? -1 : 1;
  while (copied > 0) copied = sys(SYS_sendfile, into, source, 0, 1 << 30);
  sys(SYS_close, source);
  return copied;
}
