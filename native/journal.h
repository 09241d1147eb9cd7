/*
 * An undo journal of the unsynced changes below one directory, which the lab applies after the process has died. It is
 * stored outside that directory:
 *
 *   table          a header page, then a slot of 512 bytes for each changed file; memory-mapped
 *   images/ID.0    a file's overwritten contents and earlier lengths, as records; alternates with ID.1
 *   dropped/ID     after a failed fsync: which pages it has dropped, and what has happened to them since, as records
 *   names.0        a line for each creation, deletion, rename and directory sync; alternates with names.1
 *   outside        the files outside the directory that were fsynced: OUTSIDE_FILES entries `ID PATH` of PATH_BYTES
 *   kept/ID        hard links to deleted files; on another file system, copies (COPIES)
 *
 * An ID is DEVICE-INODE: several file systems may be mounted below the directory.
 *
 * An entry is written before its change, so if the process dies in between, undoing it has no effect. The journal is
 * never synced: it has to survive the process, not the machine. Changes older than WRITEBACK_SECONDS count as synced
 * and are discarded, which bounds its size.
 */
#pragma once
#include <limits.h>
#include <stddef.h>
#include <stdint.h>

#define VERSION 2
#define PAGE 4096
#define PATH_BYTES 4096
#define SLOTS 32768
#define SAMPLES 28
#define OUTSIDE_FILES 256
/** A dirty page expires after 30 s. The flusher's next run and a journal commit follow, within 5 s each. */
#define WRITEBACK_SECONDS 40
/** The minimum interval between samples of a file's length, unless it is synced. */
#define SAMPLE_SECONDS 2

/** Why the journal is incomplete: `trouble` in the table. */
enum trouble {
  NO_TROUBLE = 0,
  SECOND_PROCESS = 1, /* two processes with the library change files here */
  FULL = 2,           /* more files than there are slots */
  NOT_WRITTEN = 3,    /* the journal could not be written: `error` says why */
  OTHER_VERSION = 4,  /* the table was prepared by another version of chronik */
};

/** What the program has used that cannot be journalled: `unseen` in the table. */
enum unseen {
  IO_URING = 1,     /* set only by earlier versions */
  LINUX_AIO = 2,    /* a use of it that aio.c cannot follow */
  OTHER_ABI = 3,    /* 32-bit system calls */
  NOT_READABLE = 4, /* the tracer may not inspect the process */
  MAPPING = 5,      /* a shared mapping that is not known */
  OLD_JOURNAL = 6,  /* set by the lab when it discards a journal of an earlier version */
};

struct table {
  char magic[8];
  uint32_t version;
  uint32_t pid; /* the process that writes the journal; 0 before the first change */
  uint32_t trouble;
  uint32_t error;
  uint64_t changes;   /* the number of the last metadata change: of a name, or of a length by ftruncate or fallocate */
  uint64_t committed; /* the greatest `change` of a `struct commit` */
  uint64_t began_ns;  /* set by the lab: when it started the process */
  uint32_t traced;    /* set by the lab: `pid` is that of the tracer */
  uint32_t writer;    /* the traced thread that made the last change */
  uint32_t unseen;
  uint32_t earlier_unseen;  /* that of an earlier process, */
  uint64_t earlier_ended_ns; /* which had ended by this time */
  uint32_t has_outside_names; /* a name change had a path outside the directory, so directory syncs count there too */
  uint64_t spare;
  uint64_t first_began_ns;    /* `began_ns` of the first process since the last power loss */
  uint32_t has_failed_sync;   /* `dropped` is not empty */
  uint64_t committed_name;    /* the greatest `name` of a `struct commit` */
};

struct file_id {
  uint64_t device; /* as st_dev */
  uint64_t ino;
};

/** The length of a file just before it changed. */
struct sample {
  uint32_t second;
  uint32_t change; /* the last metadata change at that time */
  uint64_t bytes;
};

/** Instead of an inode: the file is gone, and the slot free. */
#define GONE UINT64_MAX
/** The device in the ID of a removed file's copy. Its inode is the number of the change that removed the file. */
#define COPIES UINT64_MAX

struct slot {
  uint64_t ino;
  uint64_t device;
  uint64_t generation; /* images of earlier generations are obsolete, because a later sync has completed */
  uint64_t last_generation;
  uint64_t seen_ns; /* when the last change that was seen had been made */
  uint32_t changing; /* the process that is changing it now, or died while it did */
  uint32_t mapped : 1; /* it has a writable shared mapping, whose writes are not seen individually */
  uint32_t unseen : 31; /* the time of an unsynced change that bypassed the library, in SAMPLE_SECONDS */
  uint64_t first;  /* samples before this one are obsolete */
  uint64_t samples;
  struct sample sample[SAMPLES];
};

enum image_kind {
  BYTES = 0,  /* the old bytes follow */
  ZEROS = 1,  /* the disk holds zeros here; the only kind that can begin within a page */
  SYNCED = 2, /* these pages were synced: their images of earlier generations are obsolete */
  LENGTH = 3, /* as a sample, when a metadata change has come since the last one: the length was `at` */
  RESIZE = 4, /* the metadata change `change` set the length from `at` to `bytes`; written afterwards */
  CLOSED = 8, /* the metadata change `change` was a close after a truncation to 0, with the length `at` */
  FILLED = 9, /* these pages within the file got their blocks after the metadata change `change` */
  /* Only in `dropped`, where SYNCED stands for a whole fsync. */
  FAILED = 5,    /* an fsync failed when the length was `bytes`, and `at` on the disk; copies of the images precede it */
  REWRITTEN = 6, /* this range is dirty again */
  FORGOTTEN = 7, /* no page from `at` on counts as dropped any more */
};

/** The header of a record in an image file. */
struct image {
  uint32_t magic;
  uint32_t kind;
  uint64_t at;
  uint64_t bytes;
  uint64_t generation;
  uint64_t second;
  uint64_t change; /* of LENGTH, RESIZE, CLOSED and FILLED */
};
#define IMAGE 0x31474d49

/** The layout of struct statx, which older headers lack. */
struct file {
  uint32_t mask, blksize;
  uint64_t attributes;
  uint32_t nlink, uid, gid;
  uint16_t mode, spare;
  uint64_t ino, size, blocks, attributes_mask;
  struct time {int64_t second; uint32_t ns, spare;} accessed, born, changed, modified;
  uint32_t rdev_major, rdev_minor, dev_major, dev_minor;
  uint64_t more[14];
};

/** Instead of the result of a call: the thread died, and the call may or may not have happened. */
#define DIED LONG_MIN
#define TO_THE_END UINT64_MAX

/** Whether there is a directory to watch. */
int watching(void);
/** The real paths of the watched directory and of the journal. */
const char *root_directory(void);
const char *side_directory(void);
/** statx of `path`, or of `fd` if the path is empty. 0, or -1. */
int look(int fd, const char *path, int flags, struct file *found);
struct file_id id_of(const struct file *file);
int is_same(struct file_id a, struct file_id b);
/** Appends an ID, and returns the new end. */
char *id_text(char *to, struct file_id id);
uint64_t device_number(uint64_t major, uint64_t minor);
/** The path of an open file, with room for one more component; 0 when it has none. */
int path_of(int fd, char *out, int even_unlinked);
/** Whether a real path is the watched directory or lies below it. */
int below(const char *path);
int is_below(int fd, int even_unlinked);
/** Whether a real path is the watched directory or one of its ancestors. */
int holds_root(const char *path);
/** Makes this process the writer of the journal, as its first change does. 0 if the journal is unusable. */
int claim(void);
int has_claimed(void);
/** Forgets every file, because chronik has restored the directory. Only the tracer of a reused process calls it. */
void forget_files(void);
void cannot_see(enum unseen what);
void changed_by(int thread);
/** 0 unless this is a regular file below the directory. Here and below, a descriptor opened with O_PATH will do. */
struct slot *slot_of(int fd);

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

/** The metadata changes that a sync depends on. src/io/file-system-rules.ts decides what that commits. */
struct commit {
  uint64_t change; /* the last one when the file last changed: in any way for fsync, in length or blocks for fdatasync */
  uint64_t name;   /* the file's last rename or link */
};

struct sync {
  struct slot *slot; /* 0: a directory */
  int fd, is_whole;
  uint64_t ino, from, to, generation, first, allocations;
  struct commit commit;
};
/** Before a directory, or these bytes of a file, are synced. `syncs_inode`: by fsync, not fdatasync. 0 if it is not watched. */
int will_sync(struct sync *s, int fd, uint64_t from, uint64_t to, int syncs_inode);
/** With TRACE_ONLY, a file without a slot needs none for its sync: some programs sync all their files at each start. */
int will_sync_unchanged(struct sync *s, int fd);
/** Only after a sync that succeeded. */
void has_synced(struct sync *s);
/** As on Linux, the dirty pages become clean without being written. Those of a mapped file stay dirty. */
void sync_failed(struct sync *s);

/** The same for syncfs of `fd`, or for sync if it is -1. */
struct sync_all {
  struct commit commit;
};
int will_sync_all(struct sync_all *s, int fd);
void has_synced_all(struct sync_all *s, long result);

/** Before a file gets a shared mapping, or such a mapping becomes writable. 0 if it is not watched. */
int will_map(int fd, int is_writable);
/** The journal's descriptor of a file that has been mapped, or -1. Device 0: any. */
int mapped_file(struct file_id id);

/**
 * Name changes are serialised. `what`: c created, m directory made, r removed, d directory removed, n renamed,
 * e exchanged, l hard link to a file outside. One path of n or e may be outside the directory.
 * Unless it is 0, the returned number goes to `name_changed` with the result of the call.
 */
uint64_t will_change_name(char what, const char *from, const char *to);
void name_changed(uint64_t number, long result);
/** After the creation of a file, none of which is durable yet. */
void created(int fd);
