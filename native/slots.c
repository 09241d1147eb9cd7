#define _GNU_SOURCE
#include "slots.h"
#include "control.h"
#include "system.h"
#include "watched.h"
#include <sys/mman.h>
#include <sys/stat.h>

/** The resolution of file times. */
#define TICK_NS 10000000

struct table *table;
static struct slot *slots;
static struct local *locals;
/** The slots that have been in use, so that they can be emptied without reading the whole table. */
static unsigned used_slots[SLOTS], used_count;
static int table_lock;
uint64_t inherited_change;
/** The pid of this process, in a page that fork zeroes in the child. */
static int *own_pid;

void give_up(enum trouble why) {
  if (table->trouble) return;
  table->error = errno;
  table->trouble = why;
}

struct file_id slot_id(const struct slot *slot) { return (struct file_id){slot->device, slot->ino}; }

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

struct slot *next_slot(unsigned *at, uint64_t device) {
  while (*at < SLOTS) {
    struct slot *slot = slots + (*at)++;
    uint64_t ino = __atomic_load_n(&slot->ino, __ATOMIC_ACQUIRE);
    if (ino != 0 && ino != GONE && (!device || slot->device == device)) return slot;
  }
  return 0;
}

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
