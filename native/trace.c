#define _GNU_SOURCE
#include "trace.h"
#include "attributes.h"
#include "files.h"
#include "outside.h"
#include "pid-file.h"
#include "system.h"
#include "watched.h"
#include <sys/stat.h>
#include <sys/uio.h>

#define ROTATE_BYTES (4 << 20)

static int trace_lock;

void lock_trace(void) { lock(&trace_lock); }

void unlock_trace(void) { unlock(&trace_lock); }

void cannot_record(enum unrecorded why, const char *path) {
  struct control *it = control();
  if (!it || it->unrecorded) return;
  size_t bytes = strlen(path), room = sizeof it->unrecorded_path - 1;
  *text(it->unrecorded_path, bytes > room ? path + bytes - room : path) = 0;
  __atomic_store_n(&it->unrecorded, why, __ATOMIC_RELEASE);
  if (it->needs_whole_trace) kill_own_group();
}

LARGE_FRAME void cannot_record_file(enum unrecorded why, int fd) {
  struct operation op;
  if (!control()) return;
  describe_file(&op, NO_KIND, fd, 0, 0);
  cannot_record(why, op.path);
}

static void relative(char *out, const char *path) {
  const char *name = path && below(path) ? path + strlen(root_directory()) : "";
  if (path && below(path)) name = *name ? name + 1 : ".";
  size_t bytes = strlen(name);
  if (bytes >= NAME_BYTES) bytes = NAME_BYTES - 1, cannot_record(LONG_PATH, name);
  memcpy(out, name, bytes);
  out[bytes] = 0;
}

static void begin(struct operation *op, enum kind kind, uint64_t at, uint64_t length) {
  op->kind = kind;
  op->flags = 0;
  op->stack = 0;
  op->at = at;
  op->length = length;
  op->began_ns = monotonic_ns();
  *op->path = *op->to = 0;
}

LARGE_FRAME void describe_file(struct operation *op, enum kind kind, int fd, uint64_t at, uint64_t length) {
  static const char deleted[] = " (deleted)";
  char link[PROC_BYTES], path[PATH_BYTES];
  if (!control()) return;
  begin(op, kind, at, length);
  long bytes = fd < 0 ? 0 : sys(SYS_readlinkat, AT_FDCWD, in_proc(link, 0, "fd/", fd), path, sizeof path - 1);
  path[bytes > 0 ? bytes : 0] = 0;
  char *suffix = path + bytes - (sizeof deleted - 1);
  if (bytes > (long)sizeof deleted && strcmp(suffix, deleted) == 0) *suffix = 0, op->flags = IS_UNNAMED;
  relative(op->path, path);
}

void describe_names(struct operation *op, enum kind kind, const char *from, const char *to) {
  if (!control()) return;
  begin(op, kind, 0, 0);
  relative(op->path, from);
  relative(op->to, to);
}

static int is_command(void) { return control() && control()->is_command; }

int describe_outside(struct operation *op, const char *path) {
  if (!is_command() || below(path)) return 0;
  begin(op, OUTSIDE, 0, 0);
  size_t bytes = strlen(path) < NAME_BYTES ? strlen(path) : NAME_BYTES - 1;
  memcpy(op->path, path, bytes);
  op->path[bytes] = 0;
  return 1;
}

LARGE_FRAME int describe_unwatched(struct operation *op, int fd) {
  char link[PROC_BYTES], path[PATH_BYTES];
  struct file file, output;
  if (fd < 0 || !is_command() || look(fd, "", 0, &file) != 0) return 0;
  if (S_ISFIFO(file.mode)) {
    if (look(AT_FDCWD, side_path(path, "output"), 0, &output) != 0 || !is_same(id_of(&file), id_of(&output))) return 0;
    begin(op, PRINT, 0, 0);
    *text(op->path, "output") = 0;
    return 1;
  }
  if (S_ISREG(file.mode)) will_write_outside(&file);
  long bytes = S_ISREG(file.mode) ? sys(SYS_readlinkat, AT_FDCWD, in_proc(link, 0, "fd/", fd), path, sizeof path - 1) : 0;
  path[bytes > 0 ? bytes : 0] = 0;
  return *path == '/' && describe_outside(op, path);
}

static int copy_range(int into, int fd, int64_t at, uint64_t bytes) {
  int source = reopen(fd, O_RDONLY);
  for (long copied; bytes > 0 && (copied = sys(SYS_sendfile, into, source, &at, bytes)) > 0;) bytes -= copied;
  sys(SYS_close, source);
  return bytes == 0;
}

static struct record head_of(const struct operation *op) {
  size_t path_bytes = strlen(op->path), to_bytes = strlen(op->to);
  return (struct record){
    .bytes = sizeof(struct record) + path_bytes + to_bytes, .kind = op->kind, .flags = op->flags, .more_flags = op->flags >> 8,
    .path_bytes = path_bytes, .to_bytes = to_bytes, .began_ns = op->began_ns, .at = op->at, .length = op->length,
  };
}

/** What a record holds besides its operation. */
struct details {
  struct file_id id;
  int mode, error;
  int fd;            /* the file, from which attributes are read, and data unless `data` is set */
  const void *data;
  uint64_t ended_ns; /* 0: now */
};

static struct details details_of(int fd, int error) {
  struct file file = {0};
  if (fd >= 0) look(fd, "", 0, &file);
  return (struct details){.id = id_of(&file), .mode = file.mode, .error = error, .fd = fd};
}

/** The number of bytes that follow the paths. It may set `data`. */
static uint64_t data_bytes(const struct operation *op, struct details *of) {
  static char block[ATTRIBUTES_BYTES];
  char path[PROC_BYTES];
  if (!control()->records_data || of->error) return 0;
  if (!(op->flags & HAS_ATTRIBUTES)) return op->kind == WRITE || op->kind == CONTENTS ? op->length : 0;
  long bytes = read_attributes(in_proc(path, 0, "fd/", of->fd), block);
  if (bytes < 0) cannot_record(ATTRIBUTES, *op->path ? op->path : op->to);
  if (bytes > 0) notice(SETS_ATTRIBUTES);
  of->data = block;
  return bytes < 0 ? 0 : bytes;
}

LARGE_FRAME static void rotate(void) {
  char path[PATH_BYTES], older[PATH_BYTES];
  sys(SYS_truncate, side_path(path, "trace"), control()->trace_bytes);
  control()->trace_bytes = 0;
  sys(SYS_renameat2, AT_FDCWD, path, AT_FDCWD, side_path(older, "trace.1"), 0);
}

/** A command's tracer keeps its trace open, which is never rotated. The library must not hold a descriptor of the program. */
LARGE_FRAME static int open_trace(int *stays_open) {
  static int kept = -1;
  char path[PATH_BYTES];
#ifdef TRACER
  *stays_open = is_command() && control()->records_data;
#else
  *stays_open = 0;
#endif
  int fd = kept >= 0 ? kept : sys(SYS_openat, AT_FDCWD, side_path(path, "trace"), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (*stays_open) kept = fd;
  return fd;
}

/**
 * Writes a record whose head is the first part, and whose last `in_file` bytes come from `fd`. `trace_bytes` advances
 * last, so a process that is killed here leaves no partial record. The trace is locked.
 */
LARGE_FRAME static int write_record(const struct iovec *parts, int count, int fd, uint64_t in_file) {
  const struct record *head = parts->iov_base;
  int stays_open, into = open_trace(&stays_open);
  int is_written = into >= 0 && sys(SYS_lseek, into, control()->trace_bytes, SEEK_SET) >= 0 &&
                   sys(SYS_writev, into, parts, count) == (long)(head->bytes - in_file) && (!in_file || copy_range(into, fd, head->at, in_file));
  if (is_written) control()->trace_bytes += head->bytes;
  if (into >= 0 && !stays_open) sys(SYS_close, into);
  return is_written;
}

static void append_locked(const struct operation *op, struct details of) {
  struct control *it = control();
  if (it->is_paused) return;
  const char *name = *op->path ? op->path : op->to;
  uint64_t data = data_bytes(op, &of);
  if (it->records_data && it->trace_bytes + data > TRACE_BYTES_MAX) cannot_record(TOO_MANY_BYTES, name);
  if (it->records_data && ++it->records > RECORDS_MAX) cannot_record(TOO_MANY_RECORDS, name);
  /* No crash state can be derived from the rest. */
  if (it->records_data && it->unrecorded) return;
  struct record head = head_of(op);
  int is_special = !S_ISREG(of.mode) && !S_ISDIR(of.mode) && !S_ISLNK(of.mode);
  head.flags |= S_ISDIR(of.mode) ? ON_DIRECTORY : 0;
  head.error = of.error, head.mode = is_special ? of.mode : of.mode & 07777, head.device = of.id.device, head.ino = of.id.ino;
  head.ended_ns = of.ended_ns ?: monotonic_ns();
  uint64_t in_file = of.data ? 0 : data, key_bytes = op->stack ? sizeof op->stack : 0;
  struct iovec parts[] = {
    {&head, sizeof head}, {(void *)&op->stack, key_bytes}, {(void *)op->path, head.path_bytes}, {(void *)op->to, head.to_bytes},
    {(void *)of.data, data - in_file},
  };
  head.bytes += key_bytes + data;
  head.more_flags |= op->stack ? HAS_STACK >> 8 : 0;
  if (!it->records_data && it->trace_bytes > ROTATE_BYTES) rotate();
  if (!write_record(parts, 5, of.fd, in_file)) cannot_record(NOT_STORED, name);
}

int record_stack(uint64_t key, const void *frames, uint64_t bytes) {
  struct record head = {.bytes = sizeof head + bytes, .kind = STACK, .at = key};
  lock_trace();
  int is_written = write_record((struct iovec[]){{&head, sizeof head}, {(void *)frames, bytes}}, 2, -1, 0);
  unlock_trace();
  return is_written;
}

static void append(const struct operation *op, struct details of) {
  lock_trace();
  append_locked(op, of);
  unlock_trace();
}

void record_read(const struct operation *op) {
  struct record head = head_of(op);
  head.ended_ns = monotonic_ns();
  lock_trace();
  if (control()->reads_left && !is_paused()) {
    control()->reads_left--;
    if (!write_record((struct iovec[]){{&head, sizeof head}, {(void *)op->path, head.path_bytes}}, 2, -1, 0)) cannot_record(NOT_STORED, op->path);
  }
  unlock_trace();
}

LARGE_FRAME static void record_mapped(enum kind kind, int flag, int fd, uint64_t at, uint64_t bytes, const void *data, uint64_t now_ns) {
  struct operation op;
  struct details of = details_of(fd, 0);
  describe_file(&op, kind, fd, at, bytes);
  op.flags |= flag;
  op.began_ns = of.ended_ns = now_ns;
  of.data = data;
  append_locked(&op, of);
}

void record_pages(int fd, uint64_t at, uint64_t bytes, const void *data, uint64_t now_ns) {
  record_mapped(CONTENTS, IS_MAPPED, fd, at, bytes, data, now_ns);
}

void record_unobserved(int fd, uint64_t now_ns) { record_mapped(MAP, IS_UNOBSERVED, fd, 0, 0, 0, now_ns); }

/** Records what a file holds that has come from outside. */
LARGE_FRAME static void record_contents(int fd) {
  struct operation op;
  struct details of = details_of(fd, 0);
  if (!control()->records_data || !S_ISREG(of.mode)) return;
  int source = reopen(fd, O_RDONLY);
  /* Holes are left out. */
  for (long at = 0; (at = sys(SYS_lseek, source, at, SEEK_DATA)) >= 0; at += op.length) {
    describe_file(&op, CONTENTS, fd, at, sys(SYS_lseek, source, at, SEEK_HOLE) - at);
    append(&op, of);
  }
  sys(SYS_close, source);
}

LARGE_FRAME void record_close(uint64_t device, uint64_t ino) {
  struct operation op;
  if (!control() || !control()->records_data) return;
  begin(&op, CLOSE, 0, 0);
  append(&op, (struct details){.id = {device, ino}, .fd = -1});
}

/** Adds what only the result shows: the file that has the new name, and whether it is a symbolic link. */
LARGE_FRAME static void record_name(struct operation *op, int error) {
  char path[PATH_BYTES];
  struct file file = {0};
  int comes_in = !*op->path;
  *text(text(text(path, root_directory()), "/"), *op->to ? op->to : op->path) = 0;
  int fd = error ? -1 : sys(SYS_openat, AT_FDCWD, path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
  if (fd >= 0) look(fd, "", 0, &file);
  if (op->kind == LINK && !comes_in && S_ISLNK(file.mode)) {
    long bytes = sys(SYS_readlinkat, AT_FDCWD, path, op->to, NAME_BYTES - 1);
    op->to[bytes > 0 ? bytes : 0] = 0;
    op->kind = SYMLINK;
  }
  op->length = comes_in ? file.size : 0;
  if (fd >= 0 && comes_in && was_synced_outside(&file)) op->flags |= WAS_SYNCED_OUTSIDE;
  /* A new file can inherit an ACL. */
  if (fd >= 0 && (comes_in || op->kind == MKDIR)) op->flags |= HAS_ATTRIBUTES;
  append(op, (struct details){.id = id_of(&file), .mode = file.mode, .error = error, .fd = fd});
  if (fd >= 0 && comes_in) record_contents(fd);
  if (fd >= 0) sys(SYS_close, fd);
}

void record_operation(struct operation *op, int fd, int error) {
  if (!*op->path && !*op->to) return;
  if ((op->kind <= RMDIR || op->kind == MKNOD || op->kind == BIND) && fd < 0) return record_name(op, error);
  if (op->kind == CREATE || op->kind == CHMOD || op->kind == SETXATTR || op->kind == REMOVEXATTR) op->flags |= HAS_ATTRIBUTES;
  append(op, details_of(fd, error));
}

void record_write(struct operation *op, int fd, const void *data) {
  struct details of = details_of(fd, 0);
  of.data = data;
  append(op, of);
}

LARGE_FRAME void record_hit(const struct operation *op, int rule) {
  char path[PATH_BYTES];
  struct record head = head_of(op);
  struct iovec parts[] = {{&head, sizeof head}, {(void *)op->path, head.path_bytes}, {(void *)op->to, head.to_bytes}};
  int into = sys(SYS_openat, AT_FDCWD, side_path(path, "hits"), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (into < 0) return;
  sys(SYS_pwritev, into, parts, 3, rule * HIT_BYTES, 0);
  sys(SYS_close, into);
}
