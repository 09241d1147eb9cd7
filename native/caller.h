/* An intercepted system call, and the thread that made it. */
#pragma once
#include "changes.h"
#include "faults.h"
#include "syncs.h"

/* Missing from older headers. */
#define NR_IO_URING_SETUP 425
#define NR_OPENAT2 437
#define NR_FCHMODAT2 452
#define NR_SETXATTRAT 463
#define NR_REMOVEXATTRAT 466
#ifdef __x86_64__
#define NR_IO_PGETEVENTS 333
#else
#define NR_IO_PGETEVENTS 292
#endif
#define CLONE_FILE 0x40049409  /* FICLONE */
#define CLONE_RANGE 0x4020940d /* FICLONERANGE */
/** The flags with which an open can change a file. */
#define OPEN_CHANGES (O_CREAT | O_TRUNC | (O_TMPFILE & ~O_DIRECTORY))

/** How many separate file ranges one msync or mprotect may cover. */
#define EXTENTS 8
#define VECTORS_MAX 1024

/** The descriptor that a call returns. */
#define RESULT_FD (-2)

struct call {
  int thread; /* 0: in this process */
  long number, args[6];
  uint64_t stack;               /* for `stack_of`: the key, */
  struct stack_text *new_stack; /* and the frames if the library has yet to store them */
  /* The rest is set by before_call. */
  enum effect {
    NO_EFFECT, MUST_WAIT, CHANGES, SYNCS, SYNCS_ALL, CHANGES_NAME, CHANGES_ATTRIBUTES, CREATES, MAPS, SUBMITS, REAPS, REFUSED, UNWATCHED,
    READS
  } effect;
  int borrowed, opened; /* descriptors to release after the call, or -1 */
  int emptied;          /* the caller's descriptor that it truncates to 0, RESULT_FD, or -1 */
  int shifts_bytes;     /* it collapses or inserts a range */
  union {
    struct change change;
    struct {int count; struct sync of[EXTENTS];} syncs;
    struct sync_all sync_all;
    uint64_t name;
  };
  int is_omitted; /* the call returns 0 without being made */
  struct fault fault;
  struct {long number, buffer;} shortened; /* with `fault.short_bytes`: the call to make instead */
  struct operation op;                     /* NO_KIND: it is not traced */
};

/* Access to the calling thread, which each source of calls implements. */

/** A descriptor in this process for one of the caller's, which may be AT_FDCWD; or -1. */
int borrow_fd(struct call *call, int fd);
void release_fd(int fd);
/** The status flags of a descriptor of the caller, or -1. Also stores its file offset, unless `offset` is null. */
long fd_flags(struct call *call, int fd, uint64_t *offset);
/** Both return 0 if the memory cannot be read. A path has at most PATH_BYTES. */
int read_memory(struct call *call, long address, void *out, size_t bytes);
int read_path(struct call *call, long address, char *out);
/** The key of the caller's stack, or 0. It stores a new one in the trace (stacks.h). */
uint64_t stack_of(struct call *call);
/** 0 while another call holds this resource. With `holds`, this call holds it until it ends. */
int may_begin(struct call *call, const void *resource, int holds);
