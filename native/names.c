#define _GNU_SOURCE
#include "names.h"
#include "control.h"
#include "copy.h"
#include "outside.h"
#include "slots.h"
#include "system.h"
#include "watched.h"
#include <sys/stat.h>

#define NAMES_BYTES (256 * 1024)

int names_lock;
uint64_t name_changes[SLOTS];
static int names_file;
static uint64_t names_latest[2];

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

#define KEPT 4096
/** A queue of deleted files, each kept until its deletion is durable. */
static struct {struct file_id id; uint64_t second; struct slot *slot;} kept[KEPT];
static unsigned kept_first, kept_end;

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
