/* Marks the changes in the journal that a sync has made durable. */
#pragma once
#include "slots.h"

/** The metadata changes that a sync depends on. src/disk/power-loss/file-system-rules.ts decides what that commits. */
struct commit {
  uint64_t change; /* the last one when the file last changed: in any way for fsync, in length or blocks for fdatasync */
  uint64_t name;   /* the file's last rename or link */
};

struct sync {
  struct slot *slot; /* 0: a directory */
  int fd, is_whole;
  int was_synced; /* the file had no unsynced data when the sync began */
  uint64_t ino, from, to, generation, first, allocations;
  struct commit commit;
};
/** Before a directory, or these bytes of a file, are synced. `syncs_inode`: by fsync, not fdatasync. 0 if it is not watched. */
int will_sync(struct sync *s, int fd, uint64_t from, uint64_t to, int syncs_inode);
/** With TRACE_ONLY, a file without a slot needs none for its sync: some programs sync all their files at each start. */
int will_sync_unchanged(struct sync *s, int fd);
/** Only after a sync that succeeded. */
void has_synced(struct sync *s);
/** As on Linux, the dirty pages become clean without being written. */
void sync_failed(struct sync *s);

/** The same for syncfs of `fd`, or for sync if it is -1. */
struct sync_all {
  struct commit commit;
};
int will_sync_all(struct sync_all *s, int fd);
void has_synced_all(struct sync_all *s, long result);

/* The rest is for the other parts of the journal. */

/** Whether a file of this length certainly has no unsynced data. The slot is locked. */
int is_synced(struct slot *slot, uint64_t size);
/** What a sync of this file commits. The slot is locked. */
struct commit commit_of(struct slot *slot, int syncs_inode);
void has_committed(struct commit commit);
/** Separates the changes that a sync covers from later ones. The slot is locked. */
void sync_begins(struct sync *s, int fd, uint64_t size, uint64_t from, uint64_t to);
/** Makes the images before this generation and the samples before `first` obsolete. */
void file_synced(struct slot *slot, uint64_t generation, uint64_t first);
/** The slot is locked. It may have been freed since the sync began. */
void sync_ended(const struct sync *s);
