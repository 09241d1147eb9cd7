/* Journals what a call does to the contents or the length of one file. */
#pragma once
#include "slots.h"

struct change {
  struct slot *slot;
  int fd;
  int syncs;     /* set by the caller: O_DSYNC or the like */
  int syncs_inode; /* set by the caller: O_SYNC or the like */
  int resizes;   /* set by the caller: a new length does not depend on data being written */
  int truncates; /* it sets the length, even if to the present one */
  int syncs_all; /* it syncs, and is the only unsynced change of the file */
  uint64_t ino, size, at;
};
/** Locks the file until `end_change`. 0 if it is not watched. */
int begin_change(struct change *c, int fd);
void will_write(struct change *c, uint64_t at, uint64_t bytes);
/** Before a file is resized, or loses its bytes from `at` on. */
void will_cut(struct change *c, uint64_t at);
void end_change(struct change *c, long result);
/** 0 if the file has no unsynced appends. */
int closed_after_truncation(struct file_id id);

/** Before a file gets a shared mapping, or such a mapping becomes writable. 0 if it is not watched. */
int will_map(int fd, int is_writable);
/** The journal's descriptor of a file that has been mapped, or -1. Device 0: any. */
int mapped_file(struct file_id id);

/** After the creation of a file, none of which is durable yet. */
void created(int fd);
