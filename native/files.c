#define _GNU_SOURCE
#include "files.h"
#include "system.h"

#define EMPTY_PATH 0x1000
#define BASIC_STATS 0x7ff

uint64_t device_number(uint64_t major, uint64_t minor) {
  return (major & 0xfffff000) << 32 | (major & 0xfff) << 8 | (minor & 0xffffff00) << 12 | (minor & 0xff);
}

uint64_t device_of(const struct file *file) { return device_number(file->dev_major, file->dev_minor); }

struct file_id id_of(const struct file *file) { return (struct file_id){device_of(file), file->ino}; }

int is_same(struct file_id a, struct file_id b) { return a.device == b.device && a.ino == b.ino; }

char *id_text(char *to, struct file_id id) { return number(text(number(to, id.device), "-"), id.ino); }

int look(int fd, const char *path, int flags, struct file *found) {
  return sys(SYS_statx, fd, path, *path ? flags : EMPTY_PATH, BASIC_STATS, found);
}

int path_of(int fd, char *out, int even_unlinked) {
  char link[PROC_BYTES];
  long bytes = sys(SYS_readlinkat, AT_FDCWD, in_proc(link, 0, "fd/", fd), out, PATH_BYTES - 300);
  if (bytes <= 0) return 0;
  out[bytes] = 0;
  static const char gone[] = " (deleted)";
  int is_gone = bytes > 10 && strcmp(out + bytes - 10, gone) == 0;
  return even_unlinked || !is_gone;
}
