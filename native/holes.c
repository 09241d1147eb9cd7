#define _GNU_SOURCE
#include "holes.h"
#include "files.h"
#include "system.h"
#include <linux/fiemap.h>
#include <stdio.h>

#define GET_EXTENTS 0xc020660b /* FS_IOC_FIEMAP */

int is_zero(const char *bytes, size_t count) {
  while (count && !bytes[count - 1]) count--;
  return count == 0;
}

static int is_unwritten(int fd, uint64_t at) {
  union {struct fiemap map; char bytes[sizeof(struct fiemap) + sizeof(struct fiemap_extent)];} it;
  it.map = (struct fiemap){.fm_start = at, .fm_length = PAGE, .fm_extent_count = 1};
  if (sys(SYS_ioctl, fd, GET_EXTENTS, &it) != 0 || it.map.fm_mapped_extents == 0) return 0;
  return (it.map.fm_extents[0].fe_flags & FIEMAP_EXTENT_UNWRITTEN) != 0;
}

LARGE_FRAME uint64_t hole_pages(int fd, uint64_t page) {
  char bytes[PAGE];
  long data = sys(SYS_lseek, fd, page * PAGE, SEEK_DATA);
  if (data < 0 && errno == ENXIO) data = INT64_MAX;
  if (data > 0 && (uint64_t)data / PAGE > page) return data / PAGE - page;
  /* SEEK_DATA takes a preallocated page for data once it has been read into the cache. */
  long got = sys(SYS_pread64, fd, bytes, PAGE, page * PAGE);
  return got > 0 && is_zero(bytes, got) && is_unwritten(fd, page * PAGE);
}

#ifdef TRACER
int print_data_end(void) {
  long end = 0;
  for (long data; (data = sys(SYS_lseek, 0, end, SEEK_DATA)) >= 0;) {
    end = sys(SYS_lseek, 0, data, SEEK_HOLE);
    if (end <= data) return 1;
  }
  return errno != ENXIO || printf("%ld\n", end) < 0;
}
#endif
