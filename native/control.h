/*
 * The file `faults` in the journal's directory. chronik writes it, and the program's file operations read it through a
 * shared mapping. Without the file, nothing is traced and no fault is injected. src/disk/tracer/control.ts has the
 * same layout.
 */
#pragma once
#include <stdint.h>

#define CONTROL_VERSION 1
#define RULES 15
#define PATTERN_BYTES 228

enum action {
  NO_ACTION = 0,
  KILL_BEFORE = 1,
  KILL_AFTER = 2,
  FAIL = 3,  /* with the error number `value` */
  FILL = 4,  /* the disk becomes full in the middle of this operation */
  DELAY = 5, /* by `value` milliseconds */
  HOLD = 6,  /* until the rule is removed */
  LIMIT = 7, /* the matching files can grow by `value` bytes; it fires when an operation does not fit */
  FILL_ONCE = 8, /* as FILL, but the disk has room again once the program has given that operation up */
};

enum tracking {
  FULL_TRACKING = 0,
  TRACE_ONLY = 1, /* the disk will be discarded: syncs are recorded but not made, and nothing is saved for an undo */
  NO_TRACKING = 2, /* the next process is started without the tracer and the library */
};

/** Why the trace lacks an operation. */
enum unrecorded {
  NOT_STORED = 1, /* the trace could not be written */
  LONG_PATH = 2,
  SHIFTED_BYTES = 3, /* fallocate has collapsed or inserted a range */
  TOO_MANY_BYTES = 4,
  TOO_MANY_RECORDS = 5,
  MAPPED_FILE = 6, /* it could not be read or copied */
  ATTRIBUTES = 7,  /* they could not be read */
};

/** What a program has done, as bits. */
enum notice {
  REFUSED_IO_URING = 1,
  SETS_ATTRIBUTES = 2,
  MAPS_FILES = 4,       /* with a shared mapping that is writable, or can become so */
  REDIRECTS_OUTPUT = 8, /* to a watched file, while `ignores_output` keeps those writes out of the trace */
};

enum space_limit {
  UNLIMITED = 0,
  LIMITED = 1,
  LIMITED_ONCE = 2, /* by FILL_ONCE */
};

#define KIND_BIT(kind) (1u << ((kind) - 1))

/** What an operation must be, besides its kind, to match a rule. */
enum condition {
  ANY_OPERATION = 0,
  ONLY_BY_OPEN = 1,    /* it has the flag BY_OPEN */
  ONLY_PERSISTING = 2, /* a sync of changes that may be unsynced, or a write with O_DSYNC or the like */
};

struct rule {
  uint16_t action;
  uint16_t condition;
  uint32_t kinds; /* the KIND_BIT of each `enum kind` that it matches */
  uint32_t skip;  /* matches that pass before it fires */
  uint32_t times; /* how often it fires; 0: without limit */
  uint32_t value;
  uint32_t matched, fired;
  char pattern[PATTERN_BYTES]; /* empty: every file */
};

struct control {
  uint32_t version;
  uint16_t records_data;  /* the trace holds the written bytes, and is never rotated */
  uint16_t records_stacks; /* and the stack of each operation */
  uint64_t trace_bytes;   /* the end of the last complete record */
  uint32_t unrecorded;    /* the first such reason, or 0 */
  uint32_t space_limit;   /* files can grow only by `free_bytes` */
  uint64_t free_bytes;
  uint32_t kills; /* processes that rules have killed */
  uint32_t tracking;
  uint16_t is_command; /* it leads a process group, and the trace also has PRINT and OUTSIDE records */
  uint16_t stops_at_reads; /* the next process gets the filter for reads and opens */
  uint32_t notices;
  uint16_t needs_whole_trace; /* the command is killed at the first operation that is not recorded */
  uint16_t reads_left;        /* so many further reads and opens are recorded without a fault */
  uint32_t records;           /* their number, if the trace has data */
  char unrecorded_path[192];  /* the end of that operation's path */
  uint32_t run;               /* counts the runs of a process that chronik reuses; 0 for any other process */
  uint16_t is_paused;         /* chronik does not need the rest of this run's trace */
  uint16_t ignores_output;    /* the process does not stop when it prints, so the trace has no PRINT records */
  struct rule rules[RULES];
};

/** Maps the file at the first call. 0 if there is none. */
struct control *control(void);
int is_trace_only(void);
int is_reused(void);
int is_paused(void);
void notice(enum notice what);
/** Writes the path of a file in the journal's directory to `out`, which has PATH_BYTES. */
char *side_path(char *out, const char *name);
/** The time of the run, which chronik compares with that of its clients. It is never that of the node. */
uint64_t monotonic_ns(void);
