#define _GNU_SOURCE
#include "code-map.h"
#include "files.h"
#include "system.h"

#ifdef TRACER
#define MAPS 256
#else
#define MAPS 1
#endif
#define RANGES_MAX 1024
/** A process can have 65,530 mappings by default, and a read returns some dozens. */
#define READS_MAX 4096

/** Threads that share an entry replace each other's ranges. Those are apart, so that unused ones take no memory. */
static struct {int thread, count;} maps[MAPS];
static struct code_range ranges[MAPS][RANGES_MAX];

const struct code_range *code_at(int thread, uint64_t pc) {
  int slot = thread % MAPS;
  for (int i = 0; maps[slot].thread == thread && i < maps[slot].count; i++)
    if (ranges[slot][i].start <= pc && pc < ranges[slot][i].end) return ranges[slot] + i;
  return 0;
}

void forget_code_map(int thread) {
  if (maps[thread % MAPS].thread == thread) maps[thread % MAPS].count = 0;
}

/** Also moves past the character that ends the number. */
static uint64_t parse_number(const char **at, int base) {
  uint64_t value = 0;
  for (char c; (c = **at) && (++*at, (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));) value = value * base + (c <= '9' ? c - '0' : c - 'a' + 10);
  return value;
}

/** `START-END rwxp OFFSET MAJOR:MINOR INODE   PATH` */
static void add_line(int slot, const char *line) {
  struct code_range it;
  it.start = parse_number(&line, 16);
  it.end = parse_number(&line, 16);
  if (strlen(line) < 5 || line[2] != 'x' || maps[slot].count == RANGES_MAX) return;
  line += 5;
  it.offset = parse_number(&line, 16);
  parse_number(&line, 16), parse_number(&line, 16);
  uint64_t ino = parse_number(&line, 10);
  while (*line == ' ') line++;
  it.module = *line == '/' ? module_named(line, ino) : 0;
  ranges[slot][maps[slot].count++] = it;
}

void read_code_map(int thread) {
  static char lines[2 * PATH_BYTES];
  char path[PROC_BYTES];
  int slot = thread % MAPS, fd = sys(SYS_openat, AT_FDCWD, in_proc(path, thread, "maps", -1), O_RDONLY | O_CLOEXEC);
  maps[slot].thread = thread;
  maps[slot].count = 0;
  if (fd < 0) return;
  for (long reads = 0, kept = 0, got; reads < READS_MAX && (got = sys(SYS_read, fd, lines + kept, sizeof lines - kept)) > 0; reads++) {
    char *line = lines, *end = lines + kept + got;
    for (char *newline; (newline = memchr(line, '\n', end - line)); line = newline + 1) {
      *newline = 0;
      add_line(slot, line);
    }
    memmove(lines, line, kept = end - line);
  }
  sys(SYS_close, fd);
}
