/*
 * Records the pages that a failed sync has marked as clean without writing them, and what happens to them afterwards.
 * The caller has locked the file's slot.
 */
#pragma once
#include "slots.h"

/** Appends a record to the file's list of dropped pages, if it has one. */
void update_dropped(struct slot *slot, enum image_kind kind, uint64_t at, uint64_t bytes);
/** Starts or extends that list, after a sync of this range has failed. */
void record_dropped(struct slot *slot, int fd, uint64_t from, uint64_t to);
/** The images of this generation are the contents of the pages before any further write through a mapping. */
void record_mapped(struct slot *slot, uint64_t generation);
/** Before a sync of this range of a mapped file, records the dropped pages that are dirty again. */
void record_dirty(struct slot *slot, int fd, uint64_t from, uint64_t to);
