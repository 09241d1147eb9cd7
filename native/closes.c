#define _GNU_SOURCE
#include "closes.h"
#include "changes.h"
#include "system.h"
#include "trace.h"

/** Beyond so many files, the oldest counts as open for ever. */
#define FILES 8

static struct truncated {int thread, fd; struct file_id id;} files[FILES];
static int count, files_lock;

/** An inode of 0: the descriptor is closed. */
static struct file_id id_behind(int thread, int fd) {
  char path[PROC_BYTES];
  struct file file;
  return look(AT_FDCWD, in_proc(path, thread, "fd/", fd), 0, &file) == 0 ? id_of(&file) : (struct file_id){0, 0};
}

static void remove_at(int index) {
  for (int i = index + 1; i < count; i++) files[i - 1] = files[i];
  count--;
}

void expect_close(int thread, int fd) {
  struct file_id id = id_behind(thread, fd);
  if (!id.ino) return;
  lock(&files_lock);
  for (int i = count - 1; i >= 0; i--)
    if (is_same(files[i].id, id)) remove_at(i);
  if (count == FILES) remove_at(0);
  files[count++] = (struct truncated){thread, fd, id};
  unlock(&files_lock);
}

int expects_close(void) { return __atomic_load_n(&count, __ATOMIC_RELAXED) > 0; }

void forget_closes(void) { count = 0; }

LARGE_FRAME void notice_closes(void) {
  struct file_id closed[FILES];
  int found = 0;
  if (!expects_close() || !has_claimed()) return;
  lock(&files_lock);
  for (int i = count - 1; i >= 0; i--) {
    if (is_same(id_behind(files[i].thread, files[i].fd), files[i].id)) continue;
    closed[found++] = files[i].id;
    remove_at(i);
  }
  unlock(&files_lock);
  while (found--)
    if (closed_after_truncation(closed[found])) record_close(closed[found].device, closed[found].ino);
}
