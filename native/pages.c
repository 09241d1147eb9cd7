#define _GNU_SOURCE
#include "pages.h"
#include "control.h"
#include "system.h"
#include "trace.h"
#include <sys/mman.h>

#define CHUNK_PAGES 16
/** Costs are counted in bytes read, so that they do not depend on the load of the machine. */
#define SYSTEM_CALL_COST PAGE
#define INITIAL_CREDIT (4ll << 30)
#define CREDIT_PER_OBSERVATION (4 << 20)
/** Other threads go on writing, so only a pass that finds no change shows that the copies are those of one moment. */
#define PASSES_MAX 16

enum page_state {
  RECORDED = 0, /* the trace has what the copy holds */
  UNKNOWN,      /* the trace may have something else */
  CHANGED,      /* the copy is about to be recorded */
};

/** Pages from `first` up to `end`. */
struct span {
  uint64_t first, end;
};

static struct watched {
  const struct slot *slot;
  uint64_t ino;
  int fd, is_unobserved;
  int has_changed; /* in the last pass */
  int is_short;    /* when it was last read, it had data, and ended within its first page */
  uint64_t cost;   /* of the last observation */
  uint64_t capacity;
  unsigned char *copy, *states; /* of `capacity` pages; those that were never touched take no memory */
  struct span demanded, changed;
} files[SLOTS];
/** The lock of the trace protects all of this. */
static int count;
static int64_t credit = INITIAL_CREDIT;

static struct span span_of(uint64_t from, uint64_t to) { return (struct span){from / PAGE, to / PAGE + (to % PAGE > 0)}; }

static void widen(struct span *span, struct span other) {
  if (span->first >= span->end) *span = other;
  if (other.first < span->first) span->first = other.first;
  if (other.end > span->end) span->end = other.end;
}

static int grow(unsigned char **memory, uint64_t old_bytes, uint64_t bytes) {
  long grown = old_bytes ? sys(SYS_mremap, *memory, old_bytes, bytes, MREMAP_MAYMOVE)
                         : sys(SYS_mmap, 0, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (grown != -1) *memory = (void *)grown;
  return grown != -1;
}

static int reserve(struct watched *it, uint64_t pages) {
  if (pages <= it->capacity) return 1;
  if (!grow(&it->copy, it->capacity * PAGE, 2 * pages * PAGE) || !grow(&it->states, it->capacity, 2 * pages)) {
    cannot_record_file(MAPPED_FILE, it->fd);
    return 0;
  }
  it->capacity = 2 * pages;
  return 1;
}

/** musl's memcmp compares single bytes. */
static int differs(const uint64_t *a, const uint64_t *b) {
  uint64_t bits = 0;
  for (unsigned i = 0; i < PAGE / sizeof bits; i++) bits |= a[i] ^ b[i];
  return bits != 0;
}

enum scan {
  COPY,    /* the trace has the contents already */
  COMPARE,
  RECORD_ALL,
};

/** Reads with pread, because a mapping of a file that another thread truncates raises SIGBUS. Returns the pages read. */
static uint64_t scan_chunk(struct watched *it, uint64_t first, uint64_t pages, enum scan how) {
  static uint64_t chunk[CHUNK_PAGES][PAGE / sizeof(uint64_t)];
  long bytes = sys(SYS_pread64, it->fd, chunk, pages * PAGE, first * PAGE);
  if (bytes < 0) cannot_record_file(MAPPED_FILE, it->fd);
  it->is_short = first == 0 && bytes > 0 && bytes < PAGE;
  pages = bytes < 0 ? 0 : span_of(0, bytes).end;
  if (!pages || !reserve(it, first + pages)) return 0;
  memset((char *)chunk + bytes, 0, pages * PAGE - bytes);
  it->cost += bytes + SYSTEM_CALL_COST;
  for (uint64_t page = first; page < first + pages; page++) {
    void *copy = it->copy + page * PAGE;
    if (differs(chunk[page - first], copy)) memcpy(copy, chunk[page - first], PAGE);
    else if (how != RECORD_ALL && it->states[page] != UNKNOWN) continue;
    if (how == COPY) continue;
    it->states[page] = CHANGED;
    it->has_changed = 1;
    widen(&it->changed, (struct span){page, page + 1});
  }
  return pages;
}

/** Holes are skipped: a write through a mapping fills them at once. */
static void scan(struct watched *it, struct span span, enum scan how) {
  /* One call in place of four. Kafka keeps a short index mapped for each segment. */
  if (it->is_short && span.first == 0 && span.end > 0 && scan_chunk(it, 0, 1, how) && it->is_short) return;
  for (uint64_t page = span.first, end = page; page < span.end;) {
    if (page >= end) {
      long data = sys(SYS_lseek, it->fd, page * PAGE, SEEK_DATA), hole = data < 0 ? -1 : sys(SYS_lseek, it->fd, data, SEEK_HOLE);
      it->cost += (data < 0 ? 1 : 2) * SYSTEM_CALL_COST;
      if (hole < 0 && errno != ENXIO) cannot_record_file(MAPPED_FILE, it->fd);
      if (hole < 0 || (uint64_t)data / PAGE >= span.end) return;
      page = data / PAGE, end = span_of(0, hole).end < span.end ? span_of(0, hole).end : span.end;
    }
    uint64_t pages = scan_chunk(it, page, end - page < CHUNK_PAGES ? end - page : CHUNK_PAGES, how);
    if (!pages) return;
    page += pages;
  }
}

static struct watched *find(const struct slot *slot) {
  for (struct watched *it = files; it < files + count; it++)
    if (it->slot == slot && it->ino == slot->ino) return it;
  return 0;
}

static int is_recording(void) { return control() && control()->records_data && !control()->unrecorded && !is_paused(); }

/** The trace is locked. */
static struct watched *watch(const struct slot *slot, int fd) {
  struct watched *it = find(slot);
  if (it) return it;
  int own = count < SLOTS ? reopen(fd, O_RDONLY) : -1;
  if (own < 0) return cannot_record_file(MAPPED_FILE, fd), NULL;
  *(it = files + count) = (struct watched){.slot = slot, .ino = slot->ino, .fd = own};
  __atomic_add_fetch(&count, 1, __ATOMIC_RELEASE);
  /* An earlier process that had it mapped may have written after its last observation. */
  scan(it, span_of(0, TO_THE_END), slot->mapped ? RECORD_ALL : COPY);
  return it;
}

void watch_pages(int fd) {
  struct slot *slot = is_recording() ? slot_of(fd) : 0;
  if (!slot) return;
  lock_trace();
  watch(slot, fd);
  unlock_trace();
}

int watches_pages(void) { return __atomic_load_n(&count, __ATOMIC_ACQUIRE) > 0 && has_claimed() && is_recording(); }

void demand_pages(int fd, uint64_t from, uint64_t to) {
  if (!is_recording()) return;
  struct slot *slot = fd < 0 ? 0 : slot_of(fd);
  lock_trace();
  struct watched *wanted = slot ? watch(slot, fd) : 0;
  for (struct watched *it = files; it < files + count; it++)
    if (fd < 0 || it == wanted) widen(&it->demanded, span_of(from, to));
  unlock_trace();
}

void pages_changed(const struct slot *slot, uint64_t from, uint64_t to) {
  if (!slot->mapped || !watches_pages()) return;
  struct span span = span_of(from, to);
  lock_trace();
  struct watched *it = find(slot);
  if (it) it->is_short = 0;
  if (it && to != TO_THE_END) reserve(it, span.end);
  for (uint64_t page = span.first; it && page < span.end && page < it->capacity; page++) it->states[page] = UNKNOWN;
  unlock_trace();
}

static void forget(struct watched *it) {
  sys(SYS_close, it->fd);
  if (it->capacity) sys(SYS_munmap, it->copy, it->capacity * PAGE), sys(SYS_munmap, it->states, it->capacity);
  *it = files[--count];
}

/** The journal frees the slot of a deleted file. */
static void forget_deleted(void) {
  for (struct watched *it = files + count; it-- > files;)
    if (it->slot->ino != it->ino) forget(it);
}

void forget_pages(void) {
  while (count > 0) forget(files + count - 1);
  credit = INITIAL_CREDIT;
}

static int compare_all(int is_first_pass) {
  int has_changed = 0;
  for (struct watched *it = files; it < files + count; it++) {
    if (is_first_pass) it->cost = 0;
    it->has_changed = 0;
    scan(it, it->is_unobserved ? it->demanded : span_of(0, TO_THE_END), COMPARE);
    it->demanded = (struct span){0, 0};
    has_changed |= it->has_changed && !it->is_unobserved;
  }
  return has_changed;
}

static void record_changed(struct watched *it, uint64_t now_ns) {
  for (uint64_t page = it->changed.first, end; page < it->changed.end; page = end + 1) {
    for (end = page; end < it->changed.end && it->states[end] == CHANGED;) it->states[end++] = RECORDED;
    if (end > page) record_pages(it->fd, page * PAGE, (end - page) * PAGE, it->copy + page * PAGE, now_ns);
  }
  it->changed = (struct span){0, 0};
}

static void stop_observing(struct watched *it, uint64_t now_ns) {
  it->is_unobserved = 1;
  record_unobserved(it->fd, now_ns);
}

void observe_pages(void) {
  if (!watches_pages()) return;
  lock_trace();
  forget_deleted();
  for (int pass = 0; pass < PASSES_MAX && compare_all(pass == 0);) pass++;
  uint64_t now_ns = monotonic_ns();
  struct watched *costliest = 0;
  credit += CREDIT_PER_OBSERVATION;
  for (struct watched *it = files; it < files + count; it++) {
    record_changed(it, now_ns);
    if (it->has_changed && !it->is_unobserved) stop_observing(it, now_ns);
    if (it->is_unobserved) continue;
    credit -= it->cost;
    if (!costliest || it->cost > costliest->cost) costliest = it;
  }
  if (credit < 0) stop_observing(costliest, now_ns), credit = 0;
  unlock_trace();
}
