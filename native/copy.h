#pragma once

/** Copies a regular file, with its holes and mode, or a symbolic link. Does nothing if `from` is neither. 0, or -1. */
int copy_file(const char *from, const char *to);
/** Appends a file, if it exists, to a descriptor that is open without O_APPEND. 0, or -1. */
int append_file(const char *from, int into);
