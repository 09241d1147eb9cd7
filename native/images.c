#define _GNU_SOURCE
#include "images.h"
#include "control.h"
#include "holes.h"
#include "system.h"
#include <sys/mman.h>
#include <sys/uio.h>

uint64_t synced_bytes(struct slot *slot, uint64_t bytes) {
  uint64_t old = seconds() - WRITEBACK_SECONDS;
  if (slot->first + SAMPLES < slot->samples) slot->first = slot->samples - SAMPLES;
  while (slot->first < slot->samples && slot->sample[slot->first % SAMPLES].second < old) slot->first++;
  return slot->first < slot->samples ? slot->sample[slot->first % SAMPLES].bytes : bytes;
}

int has_images(struct slot *slot, int which) {
  return local(slot)->newest[which] >= slot->generation && local(slot)->latest[which] + WRITEBACK_SECONDS >= seconds();
}

void begin_generation(struct slot *slot) {
  struct local *it = local(slot);
  slot->last_generation++;
  it->bits_second = seconds();
  if (it->bits) sys(SYS_madvise, it->bits, BITS_BYTES, MADV_DONTNEED);
  int other = !it->current;
  if (!it->latest[it->current] || has_images(slot, other)) return;
  char path[PATH_BYTES];
  images_path(path, slot_id(slot), other);
  if (sys(SYS_truncate, path, 0) == 0 || errno == ENOENT) it->current = other, it->newest[other] = it->latest[other] = 0;
}

static int has_bit(struct local *it, uint64_t page) {
  return page < BITS_BYTES * 8ull && (it->bits[page / 8] >> page % 8 & 1);
}

static int open_images(struct slot *slot) {
  struct local *it = local(slot);
  char path[PATH_BYTES];
  images_path(path, slot_id(slot), it->current);
  it->newest[it->current] = slot->last_generation;
  it->latest[it->current] = seconds();
  return sys(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
}

static void write_image(int fd, struct image *head, const void *bytes) {
  struct iovec parts[2] = {{head, sizeof *head}, {(void *)bytes, bytes ? head->bytes : 0}};
  long all = parts[0].iov_len + parts[1].iov_len;
  if (sys(SYS_writev, fd, parts, 2) != all) give_up(NOT_WRITTEN);
}

void write_header(struct slot *slot, struct image head) {
  if (is_trace_only()) return;
  int fd = open_images(slot);
  write_image(fd, &head, 0);
  if (fd >= 0) sys(SYS_close, fd);
}

void record_length(struct slot *slot, enum image_kind kind, uint64_t before, uint64_t after, uint64_t change) {
  if (local(slot)->bits_second + WRITEBACK_SECONDS < seconds()) begin_generation(slot);
  write_header(slot, (struct image){IMAGE, kind, before, after, slot->last_generation, seconds(), change});
  local(slot)->sampled_change = change;
}

void sample_length(struct slot *slot, uint64_t bytes) {
  struct local *it = local(slot);
  uint64_t now = seconds(), change = last_change(), last = slot->samples - 1;
  it->allocations++;
  it->allocated_change = change;
  if (slot->samples > slot->first && slot->samples > it->sync_samples && slot->sample[last % SAMPLES].second + SAMPLE_SECONDS > now) {
    if (it->sampled_change != change) record_length(slot, LENGTH, bytes, 0, change);
    return;
  }
  it->sampled_change = change;
  slot->sample[slot->samples % SAMPLES] = (struct sample){now, change, bytes};
  __atomic_store_n(&slot->samples, slot->samples + 1, __ATOMIC_RELEASE);
}

void save_pages(struct slot *slot, int fd, uint64_t from, uint64_t to, uint64_t synced) {
  if (to > synced) to = synced;
  if (from >= to || is_trace_only()) return;
  struct local *it = local(slot);
  uint64_t now = seconds();
  if (!it->bits) {
    it->bits = (void *)sys(SYS_mmap, 0, BITS_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    begin_generation(slot);
  } else if (it->bits_second + WRITEBACK_SECONDS < now) begin_generation(slot);
  int into = -1, source = -1;
  for (uint64_t page = from / PAGE; page * PAGE < to; page++) {
    if (has_bit(it, page)) continue;
    if (into < 0) {
      into = open_images(slot);
      source = reopen(fd, O_RDONLY);
      if (into < 0 || source < 0) {
        give_up(NOT_WRITTEN);
        break;
      }
    }
    uint64_t at = page * PAGE, pages = 1, hole = hole_pages(source, page);
    struct image head = {IMAGE, BYTES, at, 0, slot->last_generation, now, 0};
    if (hole) {
      /* Zeros up to the next data. */
      while ((page + pages) * PAGE < to && pages < hole && !has_bit(it, page + pages)) pages++;
      it->allocations++;
      head.kind = ZEROS;
      head.bytes = pages * PAGE;
      write_image(into, &head, 0);
    } else {
      char bytes[4 * PAGE];
      while (pages < 4 && (page + pages) * PAGE < to && !has_bit(it, page + pages)) pages++;
      long got = sys(SYS_pread64, source, bytes, pages * PAGE, at);
      if (got < 0) give_up(NOT_WRITTEN);
      head.bytes = got > 0 ? got : 0;
      /* The image ends before a page that may be a hole. */
      for (uint64_t end = PAGE; end < head.bytes; end += PAGE)
        if (is_zero(bytes + end, head.bytes - end < PAGE ? head.bytes - end : PAGE)) head.bytes = end, pages = end / PAGE;
      write_image(into, &head, bytes);
    }
    for (uint64_t i = page; i < page + pages && i < BITS_BYTES * 8ull; i++) it->bits[i / 8] |= 1 << i % 8;
    page += pages - 1;
  }
  if (into >= 0) sys(SYS_close, into);
  if (source >= 0) sys(SYS_close, source);
}

void record_filled(struct slot *slot, int fd, uint64_t from, uint64_t to) {
  uint64_t change = last_change(), end = (to + PAGE - 1) / PAGE;
  /* The order matters only while an earlier metadata change can be lost. */
  int source = from < to && change > table->committed ? reopen(fd, O_RDONLY) : -1;
  if (source < 0) return;
  for (uint64_t page = from / PAGE, pages; page < end; page += pages ? pages : 1) {
    pages = hole_pages(source, page);
    if (!pages) continue;
    if (pages > end - page) pages = end - page;
    local(slot)->allocated_change = change;
    write_header(slot, (struct image){IMAGE, FILLED, page * PAGE, pages * PAGE, slot->last_generation, seconds(), change});
  }
  sys(SYS_close, source);
}
