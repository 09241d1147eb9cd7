/* Finds the watched files that are mapped at an address. */
#pragma once
#include <stdint.h>

/** Bytes of a file. The descriptor belongs to the journal. */
struct extent {
  int fd;
  uint64_t from, to;
};

/** After a watched file was mapped, or a mapping may have moved. */
void mappings_changed(void);
/** Whether a watched file has ever been mapped. */
int has_mappings(void);
/** Stores up to `capacity` extents that a thread (0: of this process) has mapped in this range, and returns their number. */
int mapped_at(int thread, uint64_t address, uint64_t bytes, struct extent *found, int capacity);
