/* The table of the journal (journal.h), which has a slot for each changed file. */
#pragma once
#include "journal.h"

/** Makes this process the writer of the journal, as its first change does. 0 if the journal is unusable. */
int claim(void);
int has_claimed(void);
/** Forgets every file, because chronik has restored the directory. Only the tracer of a reused process calls it. */
void forget_files(void);
void cannot_see(enum unseen what);
void changed_by(int thread);
/** 0 unless this is a regular file below the directory. Like all of the journal, it accepts a descriptor with O_PATH. */
struct slot *slot_of(int fd);

/* The rest is for the other parts of the journal. */

/** One bit for each page of a file of 4 GiB; later pages are saved at every write. */
#define BITS_BYTES (128 * 1024)
#define SLOT_KEY_BYTES offsetof(struct slot, generation)

/** The state of a file that is not shared through its slot. */
struct local {
  int lock;
  int is_known;           /* this process has seen the file before */
  int is_mapped, fd;      /* it has had a shared mapping, and stays open until it is deleted */
  int is_writable;        /* one such mapping was writable */
  uint64_t size, modified_ns; /* after the last change that was seen; time 0: unknown */
  uint64_t resized_to;    /* its length, excluding appends since the last resize */
  uint64_t cut_samples;   /* the sample count at its last truncation */
  uint64_t sampled_change; /* the last metadata change when its length was last recorded */
  uint64_t allocations;   /* counts the changes that even fdatasync has to commit: of its length or its blocks */
  uint64_t synced_allocations;
  uint64_t allocated_change; /* the last metadata change at the last of those */
  uint64_t modified_change;  /* and at the last change of any kind */
  uint64_t resized_generation; /* the generation of its last truncation or allocation */
  int current;            /* the image file in use: 0 or 1 */
  uint64_t newest[2];     /* the last generation in each */
  uint64_t latest[2];     /* and its last second */
  uint64_t bits_second;   /* when `bits` was emptied */
  uint64_t sync_samples;  /* how many samples there were when the last sync began */
  uint64_t generation, first; /* the slot's values once the running sync or syncfs succeeds */
  unsigned char *bits;    /* pages of which this generation has an image */
};

extern struct table *table;
/** The last metadata change of the processes before this one. */
extern uint64_t inherited_change;
/** Marks the journal as incomplete. Only the first reason is kept. */
void give_up(enum trouble why);
struct file_id slot_id(const struct slot *slot);
/** The number of the last metadata change. */
uint64_t last_change(void);
/** Counts a new metadata change, and returns its number. */
uint64_t next_change(void);
struct local *local(struct slot *slot);
/** The slot of a file, or 0. With `make`, a file that has none gets one. */
struct slot *find_slot(struct file_id id, int make);
/** Stores the size and time of a file, by which a later unseen change is noticed. */
void remember_file(struct slot *slot, const struct file *file);
/** Locks and returns the slot of an open file. 0 if it has none, or if it was freed during the wait. */
struct slot *lock_slot(int fd, struct file *file);
/** Iterates over the slots of a device, or of all for 0. `at` starts at 0. */
struct slot *next_slot(unsigned *at, uint64_t device);
/** Frees the slot of a file that no longer exists. */
void forget_file(struct slot *slot, struct file_id id);
