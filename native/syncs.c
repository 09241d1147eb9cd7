#define _GNU_SOURCE
#include "syncs.h"
#include "control.h"
#include "dropped.h"
#include "images.h"
#include "names.h"
#include "outside.h"
#include "system.h"
#include "watched.h"
#include <sys/stat.h>
#include <sys/statfs.h>

#define BTRFS 0x9123683e
#define OVERLAYFS 0x794c7630

static int sync_all_lock;

static struct commit commit_now(void) { return (struct commit){last_change(), 0}; }

static uint64_t later(uint64_t a, uint64_t b) { return a > b ? a : b; }

int is_synced(struct slot *slot, uint64_t size) {
  return synced_bytes(slot, size) == size && !slot->mapped && !slot->unseen && !has_images(slot, 0) && !has_images(slot, 1);
}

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
  if (slot->mapped) record_dirty(slot, fd, s->from, s->to);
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
  if (s->from < s->to) update_dropped(slot, SYNCED_RANGE, s->from, s->to - s->from);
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
  s->was_synced = is_synced(s->slot, file.size);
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
  if (!s->slot || (!s->is_whole && s->from >= s->to)) return;
  lock(&local(s->slot)->lock);
  if (s->slot->ino == s->ino && !is_trace_only()) {
    record_dropped(s->slot, s->fd, s->from, s->to);
    if (local(s->slot)->is_writable) record_mapped(s->slot, s->generation);
  }
  unlock(&local(s->slot)->lock);
  /* The pages are clean now, and ext4 commits the length nevertheless. */
  has_synced(s);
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
