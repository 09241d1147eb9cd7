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
#include "files.h"
#include <limits.h>
#include <stddef.h>
#include <stdint.h>

#define VERSION 2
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
  FAILED = 5,    /* a sync up to `bytes` failed when the length on the disk was `at`; copies of the images precede it */
  REWRITTEN = 6, /* this range is dirty again */
  FORGOTTEN = 7, /* no page from `at` on counts as dropped any more */
  FAILED_RANGE = 10, /* the range of the sync whose FAILED follows */
  SYNCED_RANGE = 11, /* a sync of only this range succeeded */
  CACHED = 12,       /* copies of the images precede it; those from its generation on are what the page cache holds */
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

/** Instead of the result of a call: the thread died, and the call may or may not have happened. */
#define DIED LONG_MIN
#define TO_THE_END UINT64_MAX

#define SECOND_NS 1000000000ull

uint64_t now_ns(void);
uint64_t seconds(void);
void images_path(char *out, struct file_id id, int which);
void kept_path(char *out, struct file_id id);
void dropped_path(char *out, struct file_id id);
void names_path(char *out, int which);
