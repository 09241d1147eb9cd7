/* Resolves a path as its caller does. In the tracer, `/`, /proc/self and the links to it would mean something else. */
#pragma once
#include "caller.h"

enum resolution {
  FOLLOWS = 1, /* a symbolic link in the last component */
  IN_ROOT = 2, /* RESOLVE_IN_ROOT: the directory stands for `/` */
};

/* `dir` is a descriptor of the caller, or AT_FDCWD. `path` has PATH_BYTES, and is overwritten. */

/** Opens a file with O_PATH, or returns -1. An empty path means `dir` itself. */
int open_as_caller(struct call *call, int dir, char *path, int how);
/** Replaces the path by the real path of what it names or would name. 0 if its parent cannot be resolved. */
int resolve_as_caller(struct call *call, int dir, char *path, int how);
