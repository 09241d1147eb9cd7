#define _GNU_SOURCE
#include "journal.h"
#include "system.h"
#include "watched.h"
#include <time.h>

uint64_t now_ns(void) {
  struct timespec now;
  sys(SYS_clock_gettime, CLOCK_REALTIME, &now, KERNEL_TIME);
  return now.tv_sec * SECOND_NS + now.tv_nsec;
}

uint64_t seconds(void) { return now_ns() / SECOND_NS; }

void images_path(char *out, struct file_id id, int which) {
  *number(text(id_text(text(text(out, side_directory()), "/images/"), id), "."), which) = 0;
}

void kept_path(char *out, struct file_id id) { *id_text(text(text(out, side_directory()), "/kept/"), id) = 0; }

void dropped_path(char *out, struct file_id id) { *id_text(text(text(out, side_directory()), "/dropped/"), id) = 0; }

void names_path(char *out, int which) { *number(text(text(out, side_directory()), "/names."), which) = 0; }
