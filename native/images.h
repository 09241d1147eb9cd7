/* Saves the earlier pages and lengths of a file in the journal. The caller has locked its slot. */
#pragma once
#include "slots.h"

/** The durable length of a file that now has `bytes`. Discards the samples that have been written back. */
uint64_t synced_bytes(struct slot *slot, uint64_t bytes);
/** Whether this image file holds records that a power loss may need. */
int has_images(struct slot *slot, int which);
/** Also switches to the other image file, and empties it, if its records are obsolete. */
void begin_generation(struct slot *slot);
/** A record without data. */
void write_header(struct slot *slot, struct image head);
/** Writes a record of the kind LENGTH, RESIZE or CLOSED. */
void record_length(struct slot *slot, enum image_kind kind, uint64_t before, uint64_t after, uint64_t change);
/** Records the length of a file before it changes. */
void sample_length(struct slot *slot, uint64_t bytes);
/** Saves the pages of this range that lie within the durable length and have no image in this generation. */
void save_pages(struct slot *slot, int fd, uint64_t from, uint64_t to, uint64_t synced);
/** Before a write to this range within the file, records the pages for which it needs new blocks. */
void record_filled(struct slot *slot, int fd, uint64_t from, uint64_t to);
