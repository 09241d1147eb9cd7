/* The fsyncs of files outside the watched directory. */
#pragma once
#include "files.h"

/**
 * Records one, from which the lab learns that the program keeps data there. The entry depends on the path, so that a
 * file that is replaced again and again needs only one.
 */
void record_outside(int fd, const struct file *file);
/** The file is about to be written, which its size and modification time need not show. */
void will_write_outside(const struct file *file);
/** Whether this file was among the last that were synced there, and has not been written since. */
int was_synced_outside(const struct file *file);
