#define _GNU_SOURCE
#include "changes.h"
#include "dropped.h"
#include "images.h"
#include "syncs.h"
#include "system.h"
#include "watched.h"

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
  c->syncs_all = c->syncs && is_synced(slot, c->size);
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
    /* A write through the mapping would not be seen. */
    save_pages(slot, fd, 0, file.size, synced_bytes(slot, file.size));
    if (!it->is_writable) record_mapped(slot, slot->last_generation);
    slot->mapped = it->is_writable = 1;
  }
  unlock(&it->lock);
  return 1;
}

int mapped_file(struct file_id id) {
  struct slot *slot = table ? find_slot(id, 0) : 0;
  return slot && local(slot)->is_mapped ? local(slot)->fd : -1;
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
