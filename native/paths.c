#define _GNU_SOURCE
#include "paths.h"
#include "system.h"
#include <sys/statfs.h>

#define PROC_FILE_SYSTEM 0x9fa0
#define PROC_ROOT_INO 1
#define NO_SYMLINKS 4 /* RESOLVE_NO_SYMLINKS */
#define LINKS_MAX 40
#define COMPONENT_BYTES 256
#define AS_DIRECTORY (O_PATH | O_DIRECTORY | O_CLOEXEC)

static int replaced(int old, int new) {
  if (old >= 0) sys(SYS_close, old);
  return new;
}

static int open_start(struct call *call, int dir) {
  int borrowed = borrow_fd(call, dir), fd = sys(SYS_openat, borrowed, ".", AS_DIRECTORY);
  release_fd(borrowed);
  return fd;
}

static int open_root(struct call *call, int dir, int how) {
  char path[PROC_BYTES];
  if (how & IN_ROOT) return open_start(call, dir);
  return sys(SYS_openat, AT_FDCWD, call->thread ? in_proc(path, call->thread, "root", -1) : "/", AS_DIRECTORY);
}

static int is_root(struct call *call, int dir, int how, int fd) {
  struct file file, top;
  int root = open_root(call, dir, how);
  return replaced(root, look(fd, "", 0, &file) == 0 && look(root, "", 0, &top) == 0 && is_same(id_of(&file), id_of(&top)));
}

/** The length of the target of a symbolic link. 0 if it is none, or one such as /proc/1/fd/2, which only the kernel can follow. */
static long link_target(struct call *call, int parent, const char *name, char *target) {
  struct statfs system;
  struct file file;
  long bytes = sys(SYS_readlinkat, parent, name, target, PATH_BYTES);
  if (bytes <= 0) return 0;
  if (sys(SYS_fstatfs, parent, &system) != 0 || system.f_type != PROC_FILE_SYSTEM) return bytes;
  if (look(parent, "", 0, &file) != 0 || file.ino != PROC_ROOT_INO) return 0;
  int is_self = strcmp(name, "self") == 0 || strcmp(name, "thread-self") == 0;
  return is_self && call->thread ? number(target, call->thread) - target : bytes;
}

/** Skips all directories of a relative path in one call, unless one of them is a link. Returns the rest of the path. */
static char *skip_directories(int *at, char *path) {
  char *last = path + strlen(path);
  while (last > path && last[-1] == '/') last--;
  while (last > path && last[-1] != '/') last--;
  if (last == path || strstr(path, "..")) return path;
  last[-1] = 0;
  int parent = sys(NR_OPENAT2, *at, path, ((uint64_t[]){AS_DIRECTORY, 0, NO_SYMLINKS}), 3 * sizeof(uint64_t));
  last[-1] = '/';
  if (parent < 0) return path;
  *at = replaced(*at, parent);
  return last;
}

/** Opens the directory of the last component, and stores that component. */
LARGE_FRAME static int open_parent(struct call *call, int dir, char *path, int how, char *name) {
  char target[PATH_BYTES], *rest = path;
  int at = *path == '/' ? open_root(call, dir, how) : open_start(call, dir);
  while (*rest == '/') rest++;
  rest = skip_directories(&at, rest);
  for (int links = 0; at >= 0;) {
    size_t bytes = 0;
    while (*rest && *rest != '/' && bytes < COMPONENT_BYTES) name[bytes++] = *rest++;
    if (bytes == COMPONENT_BYTES) break;
    name[bytes] = 0;
    while (*rest == '/') rest++;
    if (!bytes || (strcmp(name, "..") == 0 && is_root(call, dir, how, at))) memcpy(name, ".", 2);
    size_t target_bytes = *rest || (how & FOLLOWS) ? link_target(call, at, name, target) : 0;
    if (!target_bytes && !*rest) return at;
    if (!target_bytes) {
      at = replaced(at, sys(SYS_openat, at, name, AS_DIRECTORY));
      continue;
    }
    if (++links > LINKS_MAX || target_bytes + strlen(rest) + 2 > PATH_BYTES) break;
    *text(text(target + target_bytes, "/"), rest) = 0;
    *text(rest = path, target) = 0;
    if (*rest == '/') at = replaced(at, open_root(call, dir, how));
  }
  return replaced(at, -1);
}

int open_as_caller(struct call *call, int dir, char *path, int how) {
  char name[COMPONENT_BYTES];
  if (!*path) {
    int borrowed = borrow_fd(call, dir), fd = borrowed < 0 ? -1 : reopen(borrowed, O_PATH);
    release_fd(borrowed);
    return fd;
  }
  int parent = open_parent(call, dir, path, how, name);
  return parent < 0 ? -1 : replaced(parent, sys(SYS_openat, parent, name, O_PATH | O_CLOEXEC | (how & FOLLOWS ? 0 : O_NOFOLLOW)));
}

int resolve_as_caller(struct call *call, int dir, char *path, int how) {
  char name[COMPONENT_BYTES];
  int parent = *path ? open_parent(call, dir, path, how, name) : -1;
  if (parent < 0 || !replaced(parent, path_of(parent, path, 0))) return 0;
  char *end = path + strlen(path);
  *text(end[-1] == '/' ? end : text(end, "/"), name) = 0;
  return 1;
}
