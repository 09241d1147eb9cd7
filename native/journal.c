/* Writes the journal (journal.h). */
#define _GNU_SOURCE
#include "journal.h"
#include "control.h"
#include "copy.h"
#include "holes.h"
#include "outside.h"
#include "system.h"
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/uio.h>
#include <time.h>

#define EMPTY_PATH 0x1000
#define BASIC_STATS 0x7ff
#define BTRFS 0x9123683e
#define OVERLAYFS 0x794c7630
#define NAMES_BYTES (256 * 1024)
#define SECOND_NS 1000000000ull
/** The resolution of file times. */
#define TICK_NS 10000000
/** One bit for each page of a file of 4 GiB; later pages are saved at every write. */
#define BITS_BYTES (128 * 1024)

#define NO_FILE ((struct file_id){0, 0})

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

uint64_t device_of(const struct file *file);

uint64_t now_ns(void);
uint64_t seconds(void);
void images_path(char *out, struct file_id id, int which);
void kept_path(char *out, struct file_id id);
void dropped_path(char *out, struct file_id id);
void names_path(char *out, int which);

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

/** The durable length of a file that now has `bytes`. Discards the samples that have been written back. */
uint64_t synced_bytes(struct slot *slot, uint64_t bytes);
/** Whether this image file holds records that a power loss may need. */
int has_images(struct slot *slot, int which);
/** Also switches to the other image file, and empties it, if its records are obsolete. */
void begin_generation(struct slot *slot);
/** A record without data. */
void write_header(struct slot *slot, struct image head);
/** Appends a record to the file's list of dropped pages, if it has one. */
void update_dropped(struct slot *slot, enum image_kind kind, uint64_t at, uint64_t bytes);
/** Starts or extends that list. The images are copied, because the next sync discards them. */
void record_dropped(struct slot *slot, uint64_t size);
/** Writes a record of the kind LENGTH, RESIZE or CLOSED. */
void record_length(struct slot *slot, enum image_kind kind, uint64_t before, uint64_t after, uint64_t change);
/** Records the length of a file before it changes. */
void sample_length(struct slot *slot, uint64_t bytes);
/** Saves the pages of this range that lie within the durable length and have no image in this generation. */
void save_pages(struct slot *slot, int fd, uint64_t from, uint64_t to, uint64_t synced);
/** Before a write to this range within the file, records the pages for which it needs new blocks. */
void record_filled(struct slot *slot, int fd, uint64_t from, uint64_t to);

extern int names_lock;
/** The last name change of each file, by inode. If two share an entry, a sync commits more than it must. */
extern uint64_t name_changes[SLOTS];
/**
 * Appends `WHAT NUMBER SECOND [FROM ID [TO ID]]`. `WHAT` is as in will_change_name, or s: this directory was synced,
 * a: all directories were, x: the change failed.
 */
void write_name(char what, uint64_t count, const char *from, struct file_id id, const char *to, struct file_id replaced);

/** What a sync of this file commits. The slot is locked. */
struct commit commit_of(struct slot *slot, int syncs_inode);
void has_committed(struct commit commit);
/** Separates the changes that a sync covers from later ones. The slot is locked. */
void sync_begins(struct sync *s, int fd, uint64_t size, uint64_t from, uint64_t to);
/** Makes the images before this generation and the samples before `first` obsolete. */
void file_synced(struct slot *slot, uint64_t generation, uint64_t first);
/** The slot is locked. It may have been freed since the sync began. */
void sync_ended(const struct sync *s);

static char root[PATH_BYTES], side[PATH_BYTES];
static size_t root_bytes;
struct table *table;
static struct slot *slots;
static struct local *locals;
/** The slots that have been in use, so that they can be emptied without reading the whole table. */
static unsigned used_slots[SLOTS], used_count;
static int table_lock;
int names_lock;
static int sync_all_lock;
uint64_t inherited_change;
uint64_t name_changes[SLOTS];
static int names_file;
static uint64_t names_latest[2];
/** The pid of this process, in a page that fork zeroes in the child. */
static int *own_pid;

uint64_t now_ns(void) {
  struct timespec now;
  sys(SYS_clock_gettime, CLOCK_REALTIME, &now);
  return now.tv_sec * SECOND_NS + now.tv_nsec;
}

uint64_t seconds(void) { return now_ns() / SECOND_NS; }

void give_up(enum trouble why) {
  if (table->trouble) return;
  table->error = errno;
  table->trouble = why;
}

uint64_t device_number(uint64_t major, uint64_t minor) {
  return (major & 0xfffff000) << 32 | (major & 0xfff) << 8 | (minor & 0xffffff00) << 12 | (minor & 0xff);
}

uint64_t device_of(const struct file *file) { return device_number(file->dev_major, file->dev_minor); }

struct file_id id_of(const struct file *file) { return (struct file_id){device_of(file), file->ino}; }

struct file_id slot_id(const struct slot *slot) { return (struct file_id){slot->device, slot->ino}; }

int is_same(struct file_id a, struct file_id b) { return a.device == b.device && a.ino == b.ino; }

char *id_text(char *to, struct file_id id) { return number(text(number(to, id.device), "-"), id.ino); }

void images_path(char *out, struct file_id id, int which) {
  *number(text(id_text(text(text(out, side_directory()), "/images/"), id), "."), which) = 0;
}

void kept_path(char *out, struct file_id id) { *id_text(text(text(out, side_directory()), "/kept/"), id) = 0; }

void dropped_path(char *out, struct file_id id) { *id_text(text(text(out, side_directory()), "/dropped/"), id) = 0; }

void names_path(char *out, int which) { *number(text(text(out, side_directory()), "/names."), which) = 0; }

int watching(void) {
  static int known;
  if (known) return known > 0;
  const char *from = getenv("CHRONIK_UNSYNCED_ROOT"), *to = getenv("CHRONIK_UNSYNCED_SIDE");
  if (!from || !to || strlen(from) > PATH_BYTES - 300 || strlen(to) > PATH_BYTES - 300) return (known = -1) > 0;
  memcpy(side, to, strlen(to) + 1);
  memcpy(root, from, strlen(from) + 1);
  root_bytes = strlen(from);
  return (known = 1) > 0;
}

const char *root_directory(void) { return root; }

const char *side_directory(void) { return side; }

int look(int fd, const char *path, int flags, struct file *found) {
  return sys(SYS_statx, fd, path, *path ? flags : EMPTY_PATH, BASIC_STATS, found);
}

int below(const char *path) {
  return strncmp(path, root, root_bytes) == 0 && (path[root_bytes] == '/' || path[root_bytes] == 0);
}

int holds_root(const char *path) {
  size_t bytes = strlen(path);
  return strncmp(root, path, bytes) == 0 && (root[bytes] == '/' || root[bytes] == 0);
}

int path_of(int fd, char *out, int even_unlinked) {
  char link[PROC_BYTES];
  long bytes = sys(SYS_readlinkat, AT_FDCWD, in_proc(link, 0, "fd/", fd), out, PATH_BYTES - 300);
  if (bytes <= 0) return 0;
  out[bytes] = 0;
  static const char gone[] = " (deleted)";
  int is_gone = bytes > 10 && strcmp(out + bytes - 10, gone) == 0;
  return even_unlinked || !is_gone;
}

LARGE_FRAME int is_below(int fd, int even_unlinked) {
  char path[PATH_BYTES];
  return path_of(fd, path, even_unlinked) && below(path);
}

LARGE_FRAME int claim(void) {
  if (table && *own_pid) {
    if (table->pid && table->pid != (uint32_t)*own_pid) table->trouble = SECOND_PROCESS;
    return !table->trouble;
  }
  lock(&table_lock);
  if (table && *own_pid) {
    unlock(&table_lock);
    return !table->trouble;
  }
  char path[PATH_BYTES];
  *text(text(path, side_directory()), "/table") = 0;
  int fd = sys(SYS_openat, AT_FDCWD, path, O_RDWR | O_CLOEXEC, 0);
  struct table *found = MAP_FAILED;
  if (fd >= 0)
    found = (void *)sys(SYS_mmap, 0, PAGE + SLOTS * sizeof(struct slot), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (found != MAP_FAILED) {
    /* Readahead would fill the whole table with zeros, for the few slots that a short run uses. */
    if (is_trace_only()) sys(SYS_madvise, found, PAGE + SLOTS * sizeof(struct slot), MADV_RANDOM);
#ifdef TRACER
    /* An earlier tracer may still follow a wrapper script. It reports the conflict if it sees another change. */
    int is_second = 0;
#else
    /* The descriptor stays open, so the lock is held until the process ends. */
    int is_second = sys(SYS_flock, fd, 2 | 4) != 0;
#endif
    struct local *memory = (void *)sys(SYS_mmap, 0, SLOTS * sizeof(struct local), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    own_pid = (void *)sys(SYS_mmap, 0, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    sys(SYS_madvise, own_pid, PAGE, 18 /* MADV_WIPEONFORK */);
    *own_pid = sys(SYS_getpid);
    locals = memory;
    inherited_change = found->changes;
    slots = (void *)((char *)found + PAGE);
    if (found->version != VERSION) found->trouble = OTHER_VERSION;
    else if (is_second) found->trouble = SECOND_PROCESS;
    else found->pid = *own_pid;
    __atomic_store_n(&table, found, __ATOMIC_RELEASE);
  }
  unlock(&table_lock);
  return table && !table->trouble;
}

int has_claimed(void) { return table && *own_pid; }

void cannot_see(enum unseen what) {
  if (watching() && claim() && !table->unseen) table->unseen = what;
}

void changed_by(int thread) {
  if (claim()) table->writer = thread;
}

uint64_t last_change(void) { return __atomic_load_n(&table->changes, __ATOMIC_ACQUIRE); }

uint64_t next_change(void) { return __atomic_add_fetch(&table->changes, 1, __ATOMIC_ACQ_REL); }

struct local *local(struct slot *slot) { return locals + (slot - slots); }

/** A hash table with linear probing. `make`: inserts the file if it is absent. Device 0 matches any. */
static struct slot *probe_slots(uint64_t ino, uint64_t device, int make) {
  struct slot *free = 0;
  unsigned from = (ino * 0x9e3779b97f4a7c15ull) >> 49;
  for (unsigned i = 0; i < SLOTS; i++) {
    struct slot *slot = slots + (from + i) % SLOTS;
    uint64_t is = __atomic_load_n(&slot->ino, __ATOMIC_ACQUIRE);
    if (is == ino && (!device || slot->device == device)) return slot;
    if (!free && (is == 0 || is == GONE)) free = slot;
    if (is == 0) break;
  }
  if (!make) return 0;
  if (!free) give_up(FULL);
  else {
    if (!free->ino && used_count < SLOTS) used_slots[used_count++] = free - slots;
    free->device = device;
    __atomic_store_n(&free->ino, ino, __ATOMIC_RELEASE);
  }
  return free;
}

struct slot *find_slot(struct file_id id, int make) {
  struct slot *slot = probe_slots(id.ino, id.device, 0);
  if (slot || !make) return slot;
  lock(&table_lock);
  slot = probe_slots(id.ino, id.device, 1);
  unlock(&table_lock);
  return slot;
}

static struct slot *tracked(int fd, struct file *file) {
  if (look(fd, "", 0, file) != 0 || (file->mode & S_IFMT) != S_IFREG) return 0;
  struct slot *slot = table && *own_pid ? find_slot(id_of(file), 0) : 0;
  if (slot) return slot;
  return is_below(fd, 0) && claim() ? find_slot(id_of(file), 1) : 0;
}

struct slot *slot_of(int fd) {
  struct file file;
  return tracked(fd, &file);
}

uint64_t synced_bytes(struct slot *slot, uint64_t bytes) {
  uint64_t old = seconds() - WRITEBACK_SECONDS;
  if (slot->first + SAMPLES < slot->samples) slot->first = slot->samples - SAMPLES;
  while (slot->first < slot->samples && slot->sample[slot->first % SAMPLES].second < old) slot->first++;
  return slot->first < slot->samples ? slot->sample[slot->first % SAMPLES].bytes : bytes;
}

int has_images(struct slot *slot, int which) {
  return local(slot)->newest[which] >= slot->generation && local(slot)->latest[which] + WRITEBACK_SECONDS >= seconds();
}

void begin_generation(struct slot *slot) {
  struct local *it = local(slot);
  slot->last_generation++;
  it->bits_second = seconds();
  if (it->bits) sys(SYS_madvise, it->bits, BITS_BYTES, MADV_DONTNEED);
  int other = !it->current;
  if (!it->latest[it->current] || has_images(slot, other)) return;
  char path[PATH_BYTES];
  images_path(path, slot_id(slot), other);
  if (sys(SYS_truncate, path, 0) == 0 || errno == ENOENT) it->current = other, it->newest[other] = it->latest[other] = 0;
}

static int has_bit(struct local *it, uint64_t page) {
  return page < BITS_BYTES * 8ull && (it->bits[page / 8] >> page % 8 & 1);
}

static int open_images(struct slot *slot) {
  struct local *it = local(slot);
  char path[PATH_BYTES];
  images_path(path, slot_id(slot), it->current);
  it->newest[it->current] = slot->last_generation;
  it->latest[it->current] = seconds();
  return sys(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
}

static void write_image(int fd, struct image *head, const void *bytes) {
  struct iovec parts[2] = {{head, sizeof *head}, {(void *)bytes, bytes ? head->bytes : 0}};
  long all = parts[0].iov_len + parts[1].iov_len;
  if (sys(SYS_writev, fd, parts, 2) != all) give_up(NOT_WRITTEN);
}

void write_header(struct slot *slot, struct image head) {
  if (is_trace_only()) return;
  int fd = open_images(slot);
  write_image(fd, &head, 0);
  if (fd >= 0) sys(SYS_close, fd);
}

LARGE_FRAME void update_dropped(struct slot *slot, enum image_kind kind, uint64_t at, uint64_t bytes) {
  char path[PATH_BYTES];
  if (!table->has_failed_sync) return;
  dropped_path(path, slot_id(slot));
  int fd = sys(SYS_openat, AT_FDCWD, path, O_WRONLY | O_APPEND | O_CLOEXEC);
  if (fd < 0) return;
  write_image(fd, &(struct image){IMAGE, kind, at, bytes, slot->generation, seconds(), 0}, 0);
  sys(SYS_close, fd);
}

LARGE_FRAME void record_dropped(struct slot *slot, uint64_t size) {
  char path[PATH_BYTES];
  dropped_path(path, slot_id(slot));
  int into = sys(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (into < 0) return give_up(NOT_WRITTEN);
  for (int which = 0; which < 2; which++) {
    images_path(path, slot_id(slot), which);
    if (has_images(slot, which) && append_file(path, into) != 0) give_up(NOT_WRITTEN);
  }
  sys(SYS_close, into);
  table->has_failed_sync = 1;
  update_dropped(slot, FAILED, synced_bytes(slot, local(slot)->size), size);
}

void record_length(struct slot *slot, enum image_kind kind, uint64_t before, uint64_t after, uint64_t change) {
  if (local(slot)->bits_second + WRITEBACK_SECONDS < seconds()) begin_generation(slot);
  write_header(slot, (struct image){IMAGE, kind, before, after, slot->last_generation, seconds(), change});
  local(slot)->sampled_change = change;
}

void sample_length(struct slot *slot, uint64_t bytes) {
  struct local *it = local(slot);
  uint64_t now = seconds(), change = last_change(), last = slot->samples - 1;
  it->allocations++;
  it->allocated_change = change;
  if (slot->samples > slot->first && slot->samples > it->sync_samples && slot->sample[last % SAMPLES].second + SAMPLE_SECONDS > now) {
    if (it->sampled_change != change) record_length(slot, LENGTH, bytes, 0, change);
    return;
  }
  it->sampled_change = change;
  slot->sample[slot->samples % SAMPLES] = (struct sample){now, change, bytes};
  __atomic_store_n(&slot->samples, slot->samples + 1, __ATOMIC_RELEASE);
}

void save_pages(struct slot *slot, int fd, uint64_t from, uint64_t to, uint64_t synced) {
  if (to > synced) to = synced;
  if (from >= to || is_trace_only()) return;
  struct local *it = local(slot);
  uint64_t now = seconds();
  if (!it->bits) {
    it->bits = (void *)sys(SYS_mmap, 0, BITS_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    begin_generation(slot);
  } else if (it->bits_second + WRITEBACK_SECONDS < now) begin_generation(slot);
  int into = -1, source = -1;
  for (uint64_t page = from / PAGE; page * PAGE < to; page++) {
    if (has_bit(it, page)) continue;
    if (into < 0) {
      into = open_images(slot);
      source = reopen(fd, O_RDONLY);
      if (into < 0 || source < 0) {
        give_up(NOT_WRITTEN);
        break;
      }
    }
    uint64_t at = page * PAGE, pages = 1, hole = hole_pages(source, page);
    struct image head = {IMAGE, BYTES, at, 0, slot->last_generation, now, 0};
    if (hole) {
      /* Zeros up to the next data. */
      while ((page + pages) * PAGE < to && pages < hole && !has_bit(it, page + pages)) pages++;
      it->allocations++;
      head.kind = ZEROS;
      head.bytes = pages * PAGE;
      write_image(into, &head, 0);
    } else {
      char bytes[4 * PAGE];
      while (pages < 4 && (page + pages) * PAGE < to && !has_bit(it, page + pages)) pages++;
      long got = sys(SYS_pread64, source, bytes, pages * PAGE, at);
      if (got < 0) give_up(NOT_WRITTEN);
      head.bytes = got > 0 ? got : 0;
      /* The image ends before a page that may be a hole. */
      for (uint64_t end = PAGE; end < head.bytes; end += PAGE)
        if (is_zero(bytes + end, head.bytes - end < PAGE ? head.bytes - end : PAGE)) head.bytes = end, pages = end / PAGE;
      write_image(into, &head, bytes);
    }
    for (uint64_t i = page; i < page + pages && i < BITS_BYTES * 8ull; i++) it->bits[i / 8] |= 1 << i % 8;
    page += pages - 1;
  }
  if (into >= 0) sys(SYS_close, into);
  if (source >= 0) sys(SYS_close, source);
}

void record_filled(struct slot *slot, int fd, uint64_t from, uint64_t to) {
  uint64_t change = last_change(), end = (to + PAGE - 1) / PAGE;
  /* The order matters only while an earlier metadata change can be lost. */
  int source = from < to && change > table->committed ? reopen(fd, O_RDONLY) : -1;
  if (source < 0) return;
  for (uint64_t page = from / PAGE, pages; page < end; page += pages ? pages : 1) {
    pages = hole_pages(source, page);
    if (!pages) continue;
    if (pages > end - page) pages = end - page;
    local(slot)->allocated_change = change;
    write_header(slot, (struct image){IMAGE, FILLED, page * PAGE, pages * PAGE, slot->last_generation, seconds(), change});
  }
  sys(SYS_close, source);
}

static uint64_t nanoseconds(struct time time) { return time.second * SECOND_NS + time.ns; }

/** Whether the file has changed since the last change that was seen, as it does when glibc's stdio bypasses the library. */
static int has_unseen_change(struct slot *slot, const struct file *file) {
  struct local *it = local(slot);
  uint64_t modified = nanoseconds(file->modified);
  /* A write of Linux AIO changes its file between two calls. */
  if (table->traced || slot->changing == table->pid || (it->is_known && !it->modified_ns)) return 0;
  if (it->is_known && file->size != it->size) return 1;
  /* A write sets both times alike; utimes does not. */
  if (slot->mapped || modified != nanoseconds(file->changed)) return 0;
  if (it->is_known) return modified != it->modified_ns;
  return file->size > 0 && modified > table->began_ns + TICK_NS && modified > slot->seen_ns + TICK_NS;
}

void remember_file(struct slot *slot, const struct file *file) {
  local(slot)->size = file->size;
  local(slot)->modified_ns = nanoseconds(file->modified);
  slot->seen_ns = now_ns();
}

struct slot *lock_slot(int fd, struct file *file) {
  struct slot *slot = tracked(fd, file);
  if (!slot) return 0;
  struct local *it = local(slot);
  lock(&it->lock);
  /* The file may have changed during the wait. */
  if (look(fd, "", 0, file) != 0 || !is_same(slot_id(slot), id_of(file))) {
    unlock(&it->lock);
    return 0;
  }
  if (has_unseen_change(slot, file)) slot->unseen = file->modified.second / SAMPLE_SECONDS;
  if (!it->is_known) it->resized_to = file->size, it->allocations = slot->first < slot->samples;
  if (!it->is_known && slot->last_generation) {
    /* An earlier process may have left images. */
    it->newest[0] = it->newest[1] = slot->last_generation;
    it->latest[0] = it->latest[1] = seconds();
  }
  it->is_known = 1;
  remember_file(slot, file);
  return slot;
}

static struct commit commit_now(void) { return (struct commit){last_change(), 0}; }

static uint64_t later(uint64_t a, uint64_t b) { return a > b ? a : b; }

struct commit commit_of(struct slot *slot, int syncs_inode) {
  struct local *it = local(slot);
  /* When a write through a mapping or past the library was made is not known. */
  if (slot->unseen || (slot->mapped && (syncs_inode || it->allocations != it->synced_allocations))) return commit_now();
  /* Nor is it known which files an earlier process has changed. */
  uint64_t change = later(it->allocated_change, inherited_change), name = name_changes[slot->ino % SLOTS];
  return (struct commit){syncs_inode ? later(change, later(it->modified_change, name)) : change, name};
}

void has_committed(struct commit commit) {
  lock(&names_lock);
  if (table->committed < commit.change) table->committed = commit.change;
  if (table->committed_name < commit.name) table->committed_name = commit.name;
  unlock(&names_lock);
}

/** Whether the file has become shorter since its last sync. */
static int was_cut(struct slot *slot, uint64_t size) {
  if (local(slot)->cut_samples > slot->first) return 1;
  for (uint64_t i = slot->samples; i > slot->first && i + SAMPLES > slot->samples; i--) {
    uint64_t before = slot->sample[(i - 1) % SAMPLES].bytes;
    if (before > size) return 1;
    size = before;
  }
  return 0;
}

void sync_begins(struct sync *s, int fd, uint64_t size, uint64_t from, uint64_t to) {
  struct slot *slot = s->slot;
  /* The kernel writes whole pages. It also commits a truncation, after which the old pages cannot come back. */
  s->from = from / PAGE * PAGE;
  s->to = to >= size / PAGE * PAGE + 1 ? size : (to + PAGE - 1) / PAGE * PAGE;
  s->is_whole = (s->from == 0 && s->to == size) || was_cut(slot, size);
  if (s->is_whole) s->from = 0, s->to = size;
  begin_generation(slot);
  s->ino = slot->ino;
  s->generation = slot->last_generation;
  s->first = slot->samples;
  s->allocations = local(slot)->allocations;
  if (s->is_whole) local(slot)->sync_samples = slot->samples;
  /* A write through the mapping is not seen, so the pages are saved in advance. */
  if (local(slot)->is_writable) save_pages(slot, fd, s->from, s->to, size);
}

void file_synced(struct slot *slot, uint64_t generation, uint64_t first) {
  if (slot->generation < generation) slot->generation = generation;
  if (slot->first < first) slot->first = first;
  slot->unseen = 0;
  update_dropped(slot, SYNCED, 0, 0);
}

/** The pages of the range are durable, and so is the length that they need, or that ftruncate or fallocate has set. */
static void range_synced(const struct sync *s) {
  struct slot *slot = s->slot;
  struct local *it = local(slot);
  uint64_t synced = synced_bytes(slot, it->size), since = seconds();
  uint64_t length = s->to > it->resized_to ? s->to : it->resized_to;
  for (uint64_t i = slot->first; i < slot->samples; i++)
    if (slot->sample[i % SAMPLES].bytes <= synced) since = slot->sample[i % SAMPLES].second;
  /* In the oldest generation, so that an fsync that is already running discards it. */
  if (length > synced && (s->from > synced || s->to < length))
    write_header(slot, (struct image){IMAGE, ZEROS, synced, length - synced, slot->generation, since, 0});
  if (s->from < s->to && (has_images(slot, 0) || has_images(slot, 1)))
    write_header(slot, (struct image){IMAGE, SYNCED, s->from, s->to - s->from, s->generation, seconds(), 0});
  for (uint64_t i = slot->first; i < slot->samples; i++)
    if (slot->sample[i % SAMPLES].bytes < length) slot->sample[i % SAMPLES].bytes = length;
}

void sync_ended(const struct sync *s) {
  if (s->slot->ino != s->ino) return;
  if (s->is_whole) {
    file_synced(s->slot, s->generation, s->first);
    local(s->slot)->synced_allocations = s->allocations;
  } else range_synced(s);
}

int begin_change(struct change *c, int fd) {
  struct file file;
  *c = (struct change){.slot = lock_slot(fd, &file), .fd = fd};
  if (!c->slot) return 0;
  c->ino = file.ino;
  c->size = file.size;
  c->slot->changing = table->pid;
  return 1;
}

void will_write(struct change *c, uint64_t at, uint64_t bytes) {
  struct slot *slot = c->slot;
  uint64_t end = at + bytes < bytes ? TO_THE_END : at + bytes;
  uint64_t synced = synced_bytes(slot, c->size);
  c->at = at;
  c->syncs_all = c->syncs && synced == c->size && !slot->mapped && !slot->unseen && !has_images(slot, 0) && !has_images(slot, 1);
  uint64_t allocations = local(slot)->allocations;
  save_pages(slot, c->fd, at, end, synced);
  int may_fill = local(slot)->allocations != allocations || end > synced || local(slot)->resized_generation >= slot->generation;
  if (may_fill && !c->resizes) record_filled(slot, c->fd, at, end < c->size ? end : c->size);
  if (end > c->size) sample_length(slot, c->size);
  update_dropped(slot, end == TO_THE_END ? FORGOTTEN : REWRITTEN, at, end == TO_THE_END ? 0 : bytes);
}

void will_cut(struct change *c, uint64_t at) {
  c->resizes = c->truncates = 1;
  save_pages(c->slot, c->fd, at, TO_THE_END, synced_bytes(c->slot, c->size));
  sample_length(c->slot, c->size);
  if (at >= c->size) return;
  local(c->slot)->cut_samples = c->slot->samples;
  update_dropped(c->slot, FORGOTTEN, at, 0);
}

void end_change(struct change *c, long result) {
  struct slot *slot = c->slot;
  struct file file;
  int has_synced = c->syncs && result > 0;
  struct sync s = {.slot = slot};
  if (slot->ino == c->ino) {
    /* Another thread may have closed the descriptor. */
    if (look(c->fd, "", 0, &file) != 0 || !is_same(id_of(&file), slot_id(slot))) {
      uint64_t end = result > 0 ? c->at + result : 0;
      file = (struct file){.size = end > c->size ? end : c->size};
    }
    remember_file(slot, &file);
    if (c->resizes && (file.size != c->size || (c->truncates && result >= 0))) {
      local(slot)->resized_to = file.size;
      record_length(slot, RESIZE, c->size, file.size, next_change());
    }
    local(slot)->modified_change = last_change();
    if (c->resizes) local(slot)->allocated_change = last_change(), local(slot)->resized_generation = slot->last_generation;
    if (has_synced) {
      s.commit = commit_of(slot, c->syncs_inode);
      sync_begins(&s, c->fd, file.size, c->syncs_all ? 0 : c->at, c->syncs_all ? TO_THE_END : c->at + result);
      sync_ended(&s);
    }
    slot->changing = 0;
  }
  unlock(&local(slot)->lock);
  if (has_synced) has_committed(s.commit);
}

int closed_after_truncation(struct file_id id) {
  struct slot *slot = find_slot(id, 0);
  if (!slot) return 0;
  struct local *it = local(slot);
  lock(&it->lock);
  int has_appends = is_same(slot_id(slot), id) && it->size > 0 && slot->first < slot->samples;
  if (has_appends) record_length(slot, CLOSED, it->size, 0, next_change());
  unlock(&it->lock);
  return has_appends;
}

int will_sync_unchanged(struct sync *s, int fd) {
  struct file file;
  if (!is_trace_only() || !has_claimed() || look(fd, "", 0, &file) != 0 || !S_ISREG(file.mode)) return 0;
  *s = (struct sync){.fd = fd, .to = file.size};
  return !find_slot(id_of(&file), 0) && is_below(fd, 0);
}

int will_sync(struct sync *s, int fd, uint64_t from, uint64_t to, int syncs_inode) {
  struct file file;
  *s = (struct sync){.fd = fd};
  if (look(fd, "", 0, &file) != 0) return 0;
  if (S_ISDIR(file.mode)) {
    if (!(is_below(fd, 0) || (has_claimed() && table->has_outside_names)) || !claim()) return 0;
    s->commit = commit_now();
    return 1;
  }
  s->slot = lock_slot(fd, &file);
  if (!s->slot) {
    if (S_ISREG(file.mode)) record_outside(fd, &file);
    return 0;
  }
  s->commit = commit_of(s->slot, syncs_inode);
  sync_begins(s, fd, file.size, from, to);
  unlock(&local(s->slot)->lock);
  return 1;
}

void has_synced(struct sync *s) {
  char directory[PATH_BYTES];
  if (s->slot) {
    lock(&local(s->slot)->lock);
    sync_ended(s);
    unlock(&local(s->slot)->lock);
    has_committed(s->commit);
  } else if (s->commit.change && path_of(s->fd, directory, 0)) {
    lock(&names_lock);
    write_name('s', s->commit.change, directory, NO_FILE, 0, NO_FILE);
    unlock(&names_lock);
  }
}

void sync_failed(struct sync *s) {
  if (!s->slot || !s->is_whole || s->slot->mapped) return;
  lock(&local(s->slot)->lock);
  if (s->slot->ino == s->ino && !is_trace_only()) record_dropped(s->slot, s->to);
  unlock(&local(s->slot)->lock);
  /* The pages are clean now, and ext4 commits the length nevertheless. */
  has_synced(s);
}

struct slot *next_slot(unsigned *at, uint64_t device) {
  while (*at < SLOTS) {
    struct slot *slot = slots + (*at)++;
    uint64_t ino = __atomic_load_n(&slot->ino, __ATOMIC_ACQUIRE);
    if (ino != 0 && ino != GONE && (!device || slot->device == device)) return slot;
  }
  return 0;
}

/** The device that a syncfs covers. 0: all, because the files of one such file system can report different devices. */
static uint64_t synced_device(int fd, const struct file *file) {
  struct statfs system;
  if (fd < 0 || sys(SYS_fstatfs, fd, &system) != 0) return 0;
  return (uint32_t)system.f_type == BTRFS || system.f_type == OVERLAYFS ? 0 : device_of(file);
}

int will_sync_all(struct sync_all *s, int fd) {
  struct file file = {0}, top;
  if (look(AT_FDCWD, root_directory(), 0, &top) != 0 || (fd >= 0 && look(fd, "", 0, &file) != 0) || !claim()) return 0;
  uint64_t device = synced_device(fd, &file);
  /* Serialised, because a file stores the state of only one such sync. */
  lock(&sync_all_lock);
  int holds_data = !device || device == device_of(&top) || is_below(fd, 0) || next_slot(&(unsigned){0}, device);
  s->commit = holds_data ? commit_now() : (struct commit){0, 0};
  struct slot *slot;
  for (unsigned at = 0; (slot = next_slot(&at, device));) {
    struct local *it = local(slot);
    lock(&it->lock);
    if (slot->ino != GONE) {
      sync_begins(&(struct sync){.slot = slot}, it->fd, it->size, 0, TO_THE_END);
      it->generation = slot->last_generation;
      it->first = slot->samples;
    }
    unlock(&it->lock);
  }
  return 1;
}

void has_synced_all(struct sync_all *s, long result) {
  struct slot *slot;
  for (unsigned at = 0; (slot = next_slot(&at, 0));) {
    struct local *it = local(slot);
    lock(&it->lock);
    if (result == 0 && it->generation) file_synced(slot, it->generation, it->first);
    it->generation = it->first = 0;
    unlock(&it->lock);
  }
  lock(&names_lock);
  if (result == 0 && s->commit.change) write_name('a', s->commit.change, 0, NO_FILE, 0, NO_FILE);
  unlock(&names_lock);
  if (result == 0) has_committed(s->commit);
  unlock(&sync_all_lock);
}

int will_map(int fd, int is_writable) {
  struct file file;
  struct slot *slot = lock_slot(fd, &file);
  if (!slot) return 0;
  struct local *it = local(slot);
  if (!it->is_mapped) {
    it->fd = reopen(fd, O_PATH);
    it->is_mapped = it->fd >= 0;
    if (it->fd < 0) give_up(NOT_WRITTEN);
  }
  if (is_writable) {
    slot->mapped = it->is_writable = 1;
    /* A write through the mapping would not be seen. */
    update_dropped(slot, FORGOTTEN, 0, 0);
    save_pages(slot, fd, 0, file.size, synced_bytes(slot, file.size));
  }
  unlock(&it->lock);
  return 1;
}

int mapped_file(struct file_id id) {
  struct slot *slot = table ? find_slot(id, 0) : 0;
  return slot && local(slot)->is_mapped ? local(slot)->fd : -1;
}

/** Relative to the directory, or absolute if outside it. All but letters, digits and `._-/` is percent-encoded. */
static char *name(char *to, const char *path) {
  static const char hex[] = "0123456789ABCDEF";
  size_t prefix = strlen(root_directory());
  if (below(path)) path += prefix + (path[prefix] == '/');
  if (!*path) path = ".";
  for (; *path; path++) {
    unsigned char c = *path;
    int is_plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '-' && c <= '9') || c == '_';
    if (is_plain) *to++ = c;
    else *to++ = '%', *to++ = hex[c >> 4], *to++ = hex[c & 15];
  }
  return to;
}

void write_name(char what, uint64_t count, const char *from, struct file_id id, const char *to, struct file_id replaced) {
  static char line[6 * PATH_BYTES + 200];
  char path[PATH_BYTES], *end = line;
  if (is_trace_only()) return;
  uint64_t now = seconds();
  *end++ = what, *end++ = ' ';
  end = number(end, count), *end++ = ' ';
  end = number(end, now);
  if (from) *end++ = ' ', end = name(end, from), *end++ = ' ', end = id_text(end, id);
  if (to) *end++ = ' ', end = name(end, to), *end++ = ' ', end = id_text(end, replaced);
  *end++ = '\n';
  names_path(path, names_file);
  int fd = sys(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (fd < 0 || sys(SYS_write, fd, line, end - line) != end - line) give_up(NOT_WRITTEN);
  names_latest[names_file] = now;
  long bytes = fd < 0 ? 0 : sys(SYS_lseek, fd, 0, SEEK_CUR);
  if (fd >= 0) sys(SYS_close, fd);
  if (bytes < NAMES_BYTES || names_latest[!names_file] + WRITEBACK_SECONDS >= now) return;
  names_path(path, !names_file);
  if (sys(SYS_truncate, path, 0) == 0 || errno == ENOENT) names_file = !names_file;
}

#define SLOT_KEY_BYTES offsetof(struct slot, generation)
#define KEPT 4096
/** A queue of deleted files, each kept until its deletion is durable. */
static struct {struct file_id id; uint64_t second; struct slot *slot;} kept[KEPT];
static unsigned kept_first, kept_end;

void forget_file(struct slot *slot, struct file_id id) {
  struct local *it = local(slot);
  char path[PATH_BYTES];
  lock(&it->lock);
  if (is_same(slot_id(slot), id)) {
    for (int which = 0; which < 2; which++) {
      images_path(path, id, which);
      sys(SYS_unlinkat, AT_FDCWD, path, 0);
    }
    dropped_path(path, id);
    if (table->has_failed_sync) sys(SYS_unlinkat, AT_FDCWD, path, 0);
    if (it->is_mapped) sys(SYS_close, it->fd);
    if (it->bits) sys(SYS_munmap, it->bits, BITS_BYTES);
    memset((char *)it + sizeof it->lock, 0, sizeof *it - sizeof it->lock);
    memset((char *)slot + SLOT_KEY_BYTES, 0, sizeof *slot - SLOT_KEY_BYTES);
    __atomic_store_n(&slot->ino, GONE, __ATOMIC_RELEASE);
  }
  unlock(&it->lock);
}

void forget_files(void) {
  while (used_count > 0) {
    struct slot *slot = slots + used_slots[--used_count];
    if (local(slot)->is_mapped) sys(SYS_close, local(slot)->fd);
    memset(local(slot), 0, sizeof(struct local));
    memset(slot, 0, sizeof *slot);
  }
}

static void forget_kept(int all) {
  char path[PATH_BYTES];
  uint64_t old = seconds() - WRITEBACK_SECONDS - 1;
  for (; kept_first != kept_end && (kept[kept_first % KEPT].second < old || all); kept_first++, all = 0) {
    struct slot *slot = kept[kept_first % KEPT].slot;
    struct file_id id = kept[kept_first % KEPT].id;
    struct file file;
    kept_path(path, id);
    int is_last = look(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, &file) == 0 && file.nlink == 1;
    /* First the slot: after the unlink, a new file can get this inode. */
    if (is_last && slot) forget_file(slot, id);
    sys(SYS_unlinkat, AT_FDCWD, path, 0);
  }
}

/** A copied file whose last link the running name change removes. */
static struct {struct slot *slot; struct file_id id;} ending;

/** Copies a file with its slot and images, under `id` instead of its inode, which the next new file may get. */
static struct slot *keep_copy(const char *path, const struct file *file, struct file_id id) {
  char from[PATH_BYTES], to[PATH_BYTES];
  struct slot *slot = find_slot(id_of(file), 0), *copy = find_slot(id, 1);
  if (!copy) return 0;
  if (slot) lock(&local(slot)->lock);
  kept_path(to, id);
  if (copy_file(path, to) != 0) give_up(NOT_WRITTEN);
  for (int which = 0; which < 2; which++) {
    images_path(from, id_of(file), which);
    images_path(to, id, which);
    if (copy_file(from, to) != 0) give_up(NOT_WRITTEN);
  }
  if (!slot) return copy;
  memcpy((char *)copy + SLOT_KEY_BYTES, (char *)slot + SLOT_KEY_BYTES, sizeof *slot - SLOT_KEY_BYTES);
  if (file->nlink == 1) ending.slot = slot, ending.id = id_of(file);
  unlock(&local(slot)->lock);
  return copy;
}

/** Before a file is unlinked, links it into the journal, or copies it if that is on another file system. */
static void keep_file(const char *path, uint64_t count) {
  struct file file;
  if (look(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, &file) != 0 || (file.mode & S_IFMT) == S_IFDIR) return;
  forget_kept(kept_end - kept_first == KEPT);
  char second[PATH_BYTES];
  kept_path(second, id_of(&file));
  int is_linked = sys(SYS_linkat, AT_FDCWD, path, AT_FDCWD, second, 0) == 0 || errno == EEXIST;
  struct file_id id = is_linked ? id_of(&file) : (struct file_id){COPIES, count};
  kept[kept_end % KEPT].id = id;
  kept[kept_end % KEPT].slot = is_linked ? find_slot(id, 0) : keep_copy(path, &file, id);
  kept[kept_end++ % KEPT].second = seconds();
}

static struct file_id id_at(const char *path) {
  struct file file;
  return look(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, &file) == 0 ? id_of(&file) : NO_FILE;
}

/** The name that the running change creates, and the one that it gives a file from outside. Either may be empty. */
static char created_path[PATH_BYTES], entered_path[PATH_BYTES];

/** A file that was synced before it came in has no unsynced change. Any other stays unknown, and prevents a power loss. */
static void file_entered(const char *path) {
  struct file file;
  if (look(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, &file) != 0 || !was_synced_outside(&file) || find_slot(id_of(&file), 0)) return;
  struct slot *slot = find_slot(id_of(&file), 1);
  if (slot) slot->seen_ns = now_ns();
}

uint64_t will_change_name(char what, const char *from, const char *to) {
  if (!claim()) return 0;
  lock(&names_lock);
  struct file_id id = id_at(from), other = to ? id_at(to) : NO_FILE;
  int adds = what == 'c' || what == 'm';
  /* The call will fail or do nothing. */
  if (adds ? id.ino != 0 : id.ino == 0 || is_same(id, other)) {
    unlock(&names_lock);
    return 0;
  }
  /* Counted first, so that no later change finds the copy of a process that died here. */
  uint64_t count = next_change();
  if (id.ino) name_changes[id.ino % SLOTS] = count;
  if (other.ino) name_changes[other.ino % SLOTS] = count;
  *text(created_path, what == 'c' ? from : "") = 0;
  *text(entered_path, to && !below(from) && below(to) ? to : "") = 0;
  if (to && !(below(from) && below(to))) table->has_outside_names = 1;
  /* A file that leaves the directory may be deleted there unseen. A reused process forgets its files after each run. */
  if ((what == 'r' || what == 'n') && !is_reused()) keep_file(what == 'n' && below(to) ? to : from, count);
  write_name(what, count, from, id, to, other);
  return count;
}

void name_changed(uint64_t count, long result) {
  if (result < 0 && result != DIED) write_name('x', count, 0, NO_FILE, 0, NO_FILE);
  if (result >= 0 && ending.slot) forget_file(ending.slot, ending.id);
  if (result >= 0 && *created_path) name_changes[id_at(created_path).ino % SLOTS] = count;
  if (result >= 0 && *entered_path) file_entered(entered_path);
  ending.slot = 0;
  unlock(&names_lock);
}

void created(int fd) {
  struct file file;
  /* O_TMPFILE creates a file that gets its name later. */
  if (look(fd, "", 0, &file) != 0 || !is_below(fd, 1) || !claim() || !find_slot(id_of(&file), 1)) return;
  struct slot *slot = lock_slot(fd, &file);
  if (!slot) return;
  /* A deleted file may have had the same inode. If it is not empty, another thread has already written to it. */
  if (file.size == 0) {
    begin_generation(slot);
    file_synced(slot, slot->last_generation, slot->samples);
    local(slot)->resized_to = 0;
    slot->mapped = 0;
    update_dropped(slot, FORGOTTEN, 0, 0);
    sample_length(slot, 0);
  }
  unlock(&local(slot)->lock);
}
