#pragma once
#include <stddef.h>
#include <stdint.h>

int is_zero(const char *bytes, size_t count);
/**
 * The number of pages from this one on that have no written block: they are a hole, or only preallocated. It can be
 * less than all of them, and is very large at the end of the file. Moves the offset of `fd`.
 */
uint64_t hole_pages(int fd, uint64_t page);
/** Prints the offset from which the file on standard input has only holes. Returns the exit code. */
int print_data_end(void);
