/* The directory whose changes are journalled, and the directory of its journal. */
#pragma once

/** Whether there is a directory to watch. */
int watching(void);
/** The real paths of the watched directory and of the journal. */
const char *root_directory(void);
const char *side_directory(void);
/** Whether a real path is the watched directory or lies below it. */
int below(const char *path);
int is_below(int fd, int even_unlinked);
/** Whether a real path is the watched directory or one of its ancestors. */
int holds_root(const char *path);
