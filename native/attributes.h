/*
 * The extended attributes of a file as one block: for each, its name with a zero byte, the length of its value in four
 * bytes, and the value. Labels that the system manages, such as those of SELinux, are left out.
 */
#pragma once

#define ATTRIBUTES_BYTES (128 * 1024)

/** Both follow a symbolic link, are not reentrant, and return -1 for a failure. `block` has ATTRIBUTES_BYTES. */
long read_attributes(const char *path, char *block);
int replace_attributes(const char *path, const char *block, long bytes);
