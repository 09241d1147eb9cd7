#define _GNU_SOURCE
#include "watched.h"
#include "files.h"
#include "system.h"
#include <stdlib.h>

static char root[PATH_BYTES], side[PATH_BYTES];
static size_t root_bytes;

int watching(void) {
  static int known;
  if (known) return known > 0;
  const char *from = getenv("CHRONIK_UNSYNCED_ROOT"), *to = getenv("CHRONIK_UNSYNCED_SIDE");
  if (!from || !to || strlen(from) > PATH_BYTES - 300 || strlen(to) > PATH_BYTES - 300) return (known = -1) > 0;
  memcpy(side, to, strlen(to) + 1);
  memcpy(root, from, strlen(from) + 1);
  root_bytes = strlen(from);
  return (known = 1) > 0;
}

const char *root_directory(void) { return root; }

const char *side_directory(void) { return side; }

int below(const char *path) {
  return strncmp(path, root, root_bytes) == 0 && (path[root_bytes] == '/' || path[root_bytes] == 0);
}

int holds_root(const char *path) {
  size_t bytes = strlen(path);
  return strncmp(root, path, bytes) == 0 && (root[bytes] == '/' || root[bytes] == 0);
}

LARGE_FRAME int is_below(int fd, int even_unlinked) {
  char path[PATH_BYTES];
  return path_of(fd, path, even_unlinked) && below(path);
}
