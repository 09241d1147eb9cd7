/* Reads /proc/PID/maps, which is right after fork, mremap and a partial munmap, and caches it until a mapping is added or moved. */
#define _GNU_SOURCE
#include "mappings.h"
#include "changes.h"
#include "system.h"
#include "watched.h"

/** Linux's default for vm.max_map_count, rounded up. */
#define MAPPINGS 65536

static struct mapping {uint64_t start, end, offset; struct file_id id;} cache[MAPPINGS];
static int cached, cached_thread, cache_lock;
static uint64_t version, cached_version;

void mappings_changed(void) { __atomic_add_fetch(&version, 1, __ATOMIC_RELEASE); }

int has_mappings(void) { return __atomic_load_n(&version, __ATOMIC_ACQUIRE) != 0; }

/** Reads a number, and skips the separator after it. */
static uint64_t field(const char **at, int base) {
  uint64_t n = 0;
  for (char c; c = **at, (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); ++*at) n = n * base + (c <= '9' ? c - '0' : c - 'a' + 10);
  if (**at) ++*at;
  return n;
}

/** `START-END rw-s OFFSET MAJOR:MINOR INODE PATH`. On btrfs and overlayfs, the device is not the one that statx reports. */
static void add(const char *line) {
  struct mapping it;
  struct file file;
  it.start = field(&line, 16);
  it.end = field(&line, 16);
  if (line[3] != 's') return;
  int is_writable = line[1] == 'w';
  line += 5;
  it.offset = field(&line, 16);
  uint64_t major = field(&line, 16);
  it.id.device = device_number(major, field(&line, 16));
  it.id.ino = field(&line, 10);
  while (*line == ' ') line++;
  if (!below(line)) return;
  if (mapped_file(it.id) < 0)
    it.id.device = look(AT_FDCWD, line, 0, &file) == 0 && file.ino == it.id.ino ? id_of(&file).device : 0;
  if (mapped_file(it.id) >= 0 && cached < MAPPINGS) cache[cached++] = it;
  else if (is_writable && look(AT_FDCWD, line, 0, &file) == 0) cannot_see(MAPPING);
}

static int load(int thread) {
  static char buffer[8 * PATH_BYTES];
  char path[PROC_BYTES];
  cached = 0;
  int fd = sys(SYS_openat, AT_FDCWD, in_proc(path, thread, "maps", -1), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return 0;
  long got;
  for (long held = 0; (got = sys(SYS_read, fd, buffer + held, sizeof buffer - held)) > 0;) {
    char *line = buffer, *end = buffer + held + got;
    for (char *next; (next = memchr(line, '\n', end - line)); line = next + 1) *next = 0, add(line);
    memmove(buffer, line, held = end - line);
  }
  sys(SYS_close, fd);
  return got == 0;
}

int mapped_at(int thread, uint64_t address, uint64_t bytes, struct extent *found, int capacity) {
  if (!has_mappings()) return 0;
  lock(&cache_lock);
  uint64_t now = __atomic_load_n(&version, __ATOMIC_ACQUIRE);
  if (now != cached_version || thread != cached_thread) {
    cached_thread = thread;
    cached_version = load(thread) ? now : 0;
    /* A traced thread may just have been killed. */
    if (!cached_version && !thread) cannot_see(MAPPING);
  }
  int count = 0;
  for (struct mapping *it = cache; it < cache + cached; it++) {
    uint64_t start = it->start > address ? it->start : address, end = it->end < address + bytes ? it->end : address + bytes;
    if (start >= end) continue;
    struct extent next = {mapped_file(it->id), it->offset + start - it->start, it->offset + end - it->start};
    if (next.fd < 0) continue;
    if (count > 0 && found[count - 1].fd == next.fd && found[count - 1].to == next.from) found[count - 1].to = next.to;
    else if (count < capacity) found[count++] = next;
    else cannot_see(MAPPING);
  }
  unlock(&cache_lock);
  return count;
}
