/*
 * Finds the writes through shared mappings, if the trace has data. No system call shows them, so each mapped file is
 * compared with a copy before every operation and acknowledgement, and the pages that differ are recorded as CONTENTS.
 *
 * A file for which that takes too long becomes *unobserved*: it is then compared only where `demand_pages` asks for it.
 */
#pragma once
#include "slots.h"

/** Before a watched file gets a writable shared mapping. */
void watch_pages(int fd);
int watches_pages(void);
/** The next observation must include these bytes of a mapped file, or of all files if `fd` is -1. */
void demand_pages(int fd, uint64_t from, uint64_t to);
/** After a system call has changed these bytes. */
void pages_changed(const struct slot *slot, uint64_t from, uint64_t to);
/** All its records have the same time, because the order of their writes is not known. */
void observe_pages(void);
/** Stops watching all files, because chronik has replaced them. */
void forget_pages(void);
