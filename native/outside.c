#define _GNU_SOURCE
#include "outside.h"
#include "control.h"
#include "journal.h"
#include "system.h"
#include "watched.h"

#define RECENT 64

static struct version {struct file_id id; uint64_t size; struct time modified;} recent[RECENT];
static unsigned synced;

LARGE_FRAME void record_outside(int fd, const struct file *file) {
  static uint64_t recorded[OUTSIDE_FILES];
  char path[PATH_BYTES], entry[PATH_BYTES];
  if (!path_of(fd, path, 0) || below(path)) return;
  recent[__atomic_fetch_add(&synced, 1, __ATOMIC_RELAXED) % RECENT] = (struct version){id_of(file), file->size, file->modified};
  uint64_t hash = 0;
  for (const char *c = path; *c; c++) hash = hash * 31 + (unsigned char)*c;
  unsigned index = hash % OUTSIDE_FILES;
  if (__atomic_exchange_n(recorded + index, hash + file->ino, __ATOMIC_RELAXED) == hash + file->ino) return;
  char *end = text(text(id_text(entry, id_of(file)), " "), path);
  *end++ = 0;
  int into = sys(SYS_openat, AT_FDCWD, side_path(path, "outside"), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (into < 0) return;
  sys(SYS_pwrite64, into, entry, end - entry, index * PATH_BYTES);
  sys(SYS_close, into);
}

void will_write_outside(const struct file *file) {
  for (struct version *it = recent; it < recent + RECENT; it++)
    if (is_same(it->id, id_of(file))) *it = (struct version){0};
}

int was_synced_outside(const struct file *file) {
  for (const struct version *it = recent; it < recent + RECENT; it++)
    if (is_same(it->id, id_of(file)) && it->size == file->size && it->modified.second == file->modified.second && it->modified.ns == file->modified.ns)
      return 1;
  return 0;
}
