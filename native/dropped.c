#define _GNU_SOURCE
#include "dropped.h"
#include "copy.h"
#include "images.h"
#include "system.h"

#define NR_CACHESTAT 451

/** -1 if the file has no list. */
LARGE_FRAME static int open_list(struct slot *slot, int flags) {
  char path[PATH_BYTES];
  if (!table->has_failed_sync && !(flags & O_CREAT)) return -1;
  dropped_path(path, slot_id(slot));
  return sys(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CLOEXEC | flags, 0600);
}

static void append(int list, enum image_kind kind, uint64_t at, uint64_t bytes, uint64_t generation) {
  struct image head = {IMAGE, kind, at, bytes, generation, seconds(), 0};
  if (sys(SYS_lseek, list, 0, SEEK_END) < 0 || sys(SYS_write, list, &head, sizeof head) != sizeof head) give_up(NOT_WRITTEN);
}

/** The next sync discards the images themselves. */
LARGE_FRAME static void copy_images(struct slot *slot, int list) {
  char path[PATH_BYTES];
  for (int which = 0; which < 2; which++) {
    images_path(path, slot_id(slot), which);
    if (has_images(slot, which) && append_file(path, list) != 0) give_up(NOT_WRITTEN);
  }
}

void update_dropped(struct slot *slot, enum image_kind kind, uint64_t at, uint64_t bytes) {
  int list = open_list(slot, 0);
  if (list < 0) return;
  append(list, kind, at, bytes, slot->generation);
  sys(SYS_close, list);
}

void record_dropped(struct slot *slot, int fd, uint64_t from, uint64_t to) {
  int list = open_list(slot, O_CREAT);
  if (list < 0) return give_up(NOT_WRITTEN);
  table->has_failed_sync = 1;
  copy_images(slot, list);
  append(list, FAILED_RANGE, from, to - from, slot->generation);
  append(list, FAILED, synced_bytes(slot, local(slot)->size), to, slot->generation);
  sys(SYS_close, list);
  /* The kernel's own pages become clean too, so that `record_dirty` finds only those that were written again. */
  int own = reopen(fd, O_RDONLY);
  if (own < 0) return give_up(NOT_WRITTEN);
  sys(SYS_sync_file_range, own, from, to - from, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
  sys(SYS_close, own);
}

void record_mapped(struct slot *slot, uint64_t generation) {
  int list = open_list(slot, 0);
  if (list < 0) return;
  copy_images(slot, list);
  append(list, CACHED, 0, 0, generation);
  sys(SYS_close, list);
}

/** 0 where the kernel does not count them: before Linux 6.5, and on tmpfs or overlayfs. */
static uint64_t dirty_pages(int fd, uint64_t first, uint64_t pages) {
  uint64_t range[2] = {first * PAGE, pages * PAGE};
  struct {uint64_t cached, dirty, writeback, evicted, recently_evicted;} counts;
  return sys(NR_CACHESTAT, fd, range, &counts, 0) == 0 ? counts.dirty : 0;
}

/** A write of the bytes that a page holds already makes it dirty, and no comparison of contents can show that. */
void record_dirty(struct slot *slot, int fd, uint64_t from, uint64_t to) {
  int list = open_list(slot, 0);
  if (list < 0) return;
  int own = reopen(fd, O_RDONLY);
  if (own < 0) give_up(NOT_WRITTEN);
  for (uint64_t page = from / PAGE, end = (to + PAGE - 1) / PAGE, pages, dirty; page < end; page += pages) {
    /* Finds a run of pages that are all clean or all dirty. */
    for (pages = end - page; (dirty = dirty_pages(own, page, pages)) && dirty < pages;) pages /= 2;
    if (dirty) append(list, REWRITTEN, page * PAGE, pages * PAGE, slot->generation);
  }
  if (own >= 0) sys(SYS_close, own);
  sys(SYS_close, list);
}
