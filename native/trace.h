/*
 * The file `trace` in the journal's directory: one record for each operation below the watched directory, in the order
 * of completion. Without data it is rotated to `trace.1`. With data it also has the calls that rules have counted and
 * that have failed by themselves: an error without IS_INJECTED. src/disk/tracer/records.ts reads it.
 */
#pragma once
#include "control.h"

/** Longer relative paths make the trace incomplete. */
#define NAME_BYTES 512
/** The limits of a trace with data. */
#define TRACE_BYTES_MAX (1 << 30)
#define RECORDS_MAX 500000

enum kind {
  NO_KIND = 0,
  CREATE, MKDIR, LINK, SYMLINK, RENAME, EXCHANGE, UNLINK, RMDIR,
  WRITE, TRUNCATE, ALLOCATE,
  FSYNC, FDATASYNC, MSYNC, SYNC,
  MAP,      /* a writable shared mapping */
  CONTENTS, /* not an operation: the bytes of a range that was changed through a mapping, or outside the directory */
  START, POWER_LOSS, /* appended by the lab */
  CLOSE,    /* of a file with unsynced data, after a truncation to 0; it has no path */
  PRINT,    /* `length` bytes were written to the named pipe `output` in the journal's directory */
  OUTSIDE,  /* a change to a file outside the directory; its path is absolute */
  MKNOD, BIND, /* a new named pipe, socket or device */
  CHMOD, SETXATTR, REMOVEXATTR,
  COMPLETION, /* not an operation: the asynchronous write at `at` has ended; with an error, it was never made */
  STACK,      /* not an operation: `at` is a key, and the data its frames (stacks.h) */
  WRITEBACK,  /* a sync_file_range, which makes nothing durable */
  /* These change nothing. They are recorded if a fault fails them, and otherwise only as far as `reads_left` allows. */
  READ, /* of a regular file */
  OPEN, /* of an existing file or directory, without a truncation */
};

enum operation_flag {
  ON_DIRECTORY = 1,
  IS_SYNCED = 2,   /* O_DSYNC or the like */
  BY_OPEN = 4,     /* O_TRUNC */
  KEEPS_SIZE = 8,  /* FALLOC_FL_KEEP_SIZE */
  ZEROES = 16,     /* FALLOC_FL_PUNCH_HOLE or FALLOC_FL_ZERO_RANGE */
  IS_INJECTED = 32, /* a fault failed or shortened it */
  IS_UNNAMED = 64, /* the file has no name: it is deleted, or was opened with O_TMPFILE */
  SYNCS_INODE = 128, /* O_SYNC or the like */
  IS_MAPPED = 0x100,       /* CONTENTS that were written through a mapping */
  IS_UNOBSERVED = 0x200,   /* a MAP that says that the file has become unobserved (pages.h) */
  IS_ASYNCHRONOUS = 0x400, /* a request of Linux AIO */
  OF_RANGE = 0x800,        /* the sync with which such a write ends, for O_DSYNC or the like */
  HAS_ATTRIBUTES = 0x1000, /* the data is the file's block of attributes (attributes.h) after the call */
  IS_IN_FLIGHT = 0x2000,   /* an asynchronous write with O_DIRECT, which an fsync does not wait for */
  WAS_SYNCED_OUTSIDE = 0x4000, /* the file that comes in has not been written since its fsync */
  HAS_STACK = 0x8000,          /* only in a record */
  IS_ATOMIC = 0x10000,         /* a write with RWF_ATOMIC */
};

struct operation {
  enum kind kind;
  int flags;
  uint64_t at, length, began_ns;
  uint64_t stack; /* its key, or 0 */
  /* Relative to the watched directory; empty if outside it. `to`: the new name of RENAME and EXCHANGE. */
  char path[NAME_BYTES], to[NAME_BYTES];
};

/** It is followed by the key of its stack if it has one, the path, the second path or the target of a symbolic link, and the data. */
struct record {
  uint32_t bytes; /* of the whole record */
  uint8_t kind, flags;
  uint16_t error;
  uint16_t path_bytes, to_bytes;
  uint16_t mode;       /* the file's permission bits, and the type of a special file */
  uint16_t more_flags; /* those from 0x100 on, shifted down */
  uint64_t began_ns, ended_ns; /* CLOCK_MONOTONIC */
  uint64_t device, ino;
  uint64_t at, length;
};

/** Begins an operation on an open file. */
void describe_file(struct operation *op, enum kind kind, int fd, uint64_t at, uint64_t length);
/** Begins an operation on real paths. `to` may be null. */
void describe_names(struct operation *op, enum kind kind, const char *from, const char *to);
/** For a command: begins a PRINT or an OUTSIDE for a change to a file that is not watched. 0 if it is neither. */
int describe_unwatched(struct operation *op, int fd);
/** The same for the change of a name, by its real path. */
int describe_outside(struct operation *op, const char *path);
/** Records a completed operation. `fd`: its file, or -1 for an operation on names. `error`: 0, or the error number. */
void record_operation(struct operation *op, int fd, int error);
/** The same for a write whose bytes are not in the file yet. */
void record_write(struct operation *op, int fd, const void *data);
/** Records a READ or an OPEN that no fault has failed, whatever its own result is, if `reads_left` allows that. */
void record_read(const struct operation *op);
/** 0 if it is not stored, which does not make the trace incomplete. */
int record_stack(uint64_t key, const void *frames, uint64_t bytes);
void record_close(uint64_t device, uint64_t ino);
/** The trace lacks an operation on this relative path, or on this open file. */
void cannot_record(enum unrecorded why, const char *path);
void cannot_record_file(enum unrecorded why, int fd);

/** For pages.c. The two functions below need the lock. */
void lock_trace(void);
void unlock_trace(void);
void record_pages(int fd, uint64_t at, uint64_t bytes, const void *data, uint64_t now_ns);
void record_unobserved(int fd, uint64_t now_ns);

/** The file `hits` has so many bytes for each rule. */
#define HIT_BYTES 2048
/** Stores the first operation at which a rule fires, as a record. The trace lacks it if it is held, or never made. */
void record_hit(const struct operation *op, int rule);
