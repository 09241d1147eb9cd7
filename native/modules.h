/*
 * The ELF files whose code is on a stack. They are read with pread, because a mapping of a file that is then shortened
 * would raise SIGBUS. Any byte of them may be wrong.
 */
#pragma once
#include <stdint.h>

#define SEGMENTS_MAX 12

/** A part of a file, and the virtual address that it is linked for. */
struct region {
  uint64_t offset, bytes, address;
};

struct module {
  const char *path;
  uint64_t ino;
  uint64_t hash; /* of the path */
  int has_headers;
  int segment_count;
  struct region segments[SEGMENTS_MAX];
  struct region index;  /* .eh_frame_hdr; empty if there is none */
  struct region frames; /* .eh_frame, only if there is no index */
  /* For eh-frame.c: the index that it makes instead. */
  struct listed_function *functions;
  uint32_t function_count;
};

/** It reads nothing yet. 0 if there are too many modules. */
struct module *module_named(const char *path, uint64_t ino);
/** The virtual address of a byte of the file. 0 if the file is unreadable or no ELF file, or does not load that byte. */
uint64_t address_of(struct module *it, uint64_t offset);
/** Closes the file that was read last. */
void close_module(void);

/** A read beyond `end`, or one that fails, gives 0 and sets `has_failed`. */
struct reader {
  struct module *module;
  uint64_t at, end; /* offsets in the file */
  uint64_t bias;    /* the virtual address minus the offset */
  int has_failed;
};

struct reader reader_of(struct module *it, struct region region);
/** From this virtual address to the end of its segment. */
struct reader reader_at(struct module *it, uint64_t address);
/** Moves past the next bytes, and returns a reader of them alone. */
struct reader take(struct reader *in, uint64_t bytes);
/** A little-endian number of up to 8 bytes. */
uint64_t read_number(struct reader *in, int bytes);

static inline uint64_t mix(uint64_t hash, uint64_t value) {
  hash = (hash ^ value) * 0x9e3779b97f4a7c15 + 1;
  return hash ^ hash >> 29;
}
