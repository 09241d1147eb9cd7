/* What each system call means for the journal. filter.c has to list the same calls. */
#define _GNU_SOURCE
#include "calls.h"
#include "aio.h"
#include "closes.h"
#include "mappings.h"
#include "names.h"
#include "pages.h"
#include "paths.h"
#include "rings.h"
#include "system.h"
#include "watched.h"
#include "write-flags.h"
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/un.h>

/** Instead of an offset: that of the descriptor. */
#define HERE (-1)
#define SHIFTS_BYTES (8 | 32) /* FALLOC_FL_COLLAPSE_RANGE, FALLOC_FL_INSERT_RANGE */
#define KEEPS_LENGTH 1        /* FALLOC_FL_KEEP_SIZE */
#define ZEROES_BYTES (2 | 16) /* FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE */
#define EXCHANGES 2           /* RENAME_EXCHANGE */
#define RESOLVES_IN_ROOT 0x10 /* RESOLVE_IN_ROOT */

/** Resources for `may_begin`, besides the slots of files. */
static char all_names, all_files;

static int borrow(struct call *call, int fd) { return call->borrowed = fd < 0 ? -1 : borrow_fd(call, fd); }

/** Opens a path of the caller until the call has ended. `how`: of `enum resolution`. */
LARGE_FRAME static int open_path(struct call *call, int dir, long address, int how) {
  char path[PATH_BYTES];
  return call->opened = read_path(call, address, path) ? open_as_caller(call, dir, path, how) : -1;
}

/** The file of a call that takes AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH. */
static int open_at(struct call *call, int dir, long address, int flags) {
  return address ? open_path(call, dir, address, flags & AT_SYMLINK_NOFOLLOW ? 0 : FOLLOWS) : borrow(call, dir);
}

static int resolve(struct call *call, int dir, long address, int how, char *out) {
  return read_path(call, address, out) && resolve_as_caller(call, dir, out, how);
}

static enum effect refuses(struct call *call, int error) {
  call->fault.error = error;
  return REFUSED;
}

static int is_inside(const char *path) { return below(path) && !holds_root(path); }

static enum effect changes(struct call *call, int own_fd) {
  if (own_fd >= 0 && expects_close() && slot_of(own_fd)) notice_closes();
  if (own_fd < 0 || !begin_change(&call->change, own_fd)) return NO_EFFECT;
  return may_begin(call, call->change.slot, 1) ? CHANGES : MUST_WAIT;
}

LARGE_FRAME static uint64_t vector_bytes(struct call *call, long address, unsigned count) {
  struct iovec parts[VECTORS_MAX];
  uint64_t bytes = 0;
  if (count > VECTORS_MAX || !read_memory(call, address, parts, count * sizeof *parts)) return 0;
  while (count) bytes += parts[--count].iov_len;
  return bytes;
}

/** Whatever a server sends may acknowledge a write through a mapping. A command does that by printing. */
static enum effect sends(int own_fd) {
  struct file file;
  if (!watches_pages() || control()->is_command) return NO_EFFECT;
  if (own_fd >= 0 && (look(own_fd, "", 0, &file) != 0 || !S_ISSOCK(file.mode))) return NO_EFFECT;
  observe_pages();
  return NO_EFFECT;
}

/** `count` is a number of bytes, or of the buffers at `vector`. `how`: the flags of pwritev2. */
static enum effect writes(struct call *call, int fd, int64_t at, long vector, uint64_t count, int how) {
  enum effect effect = changes(call, borrow(call, fd));
  if (effect == NO_EFFECT && describe_unwatched(&call->op, call->borrowed)) return UNWATCHED;
  if (effect == NO_EFFECT && call->borrowed >= 0) return sends(call->borrowed);
  if (effect != CHANGES) return effect;
  uint64_t offset = at;
  long flags = fd_flags(call, fd, at == HERE ? &offset : 0);
  if (flags < 0) return effect;
  if (appends(flags, how)) offset = call->change.size;
  call->change.syncs = syncs_data(flags, how);
  call->change.syncs_inode = syncs_inode(flags, how);
  uint64_t bytes = vector ? vector_bytes(call, vector, count) : count;
  will_write(&call->change, offset, bytes);
  describe_file(&call->op, WRITE, call->borrowed, offset, bytes);
  if (call->change.syncs) call->op.flags |= IS_SYNCED;
  if (call->change.syncs_inode) call->op.flags |= SYNCS_INODE;
  if (is_atomic(how)) call->op.flags |= IS_ATOMIC;
  return effect;
}

static int wants_reads(void) { return control() && (control()->reads_left || has_rule_for_reads()); }

/** `kind`: READ or OPEN. */
static enum effect accesses(struct call *call, enum kind kind, int own_fd) {
  struct file file;
  if (own_fd < 0 || look(own_fd, "", 0, &file) != 0) return NO_EFFECT;
  if (!S_ISREG(file.mode) && !(kind == OPEN && S_ISDIR(file.mode))) return NO_EFFECT;
  describe_file(&call->op, kind, own_fd, 0, 0);
  return *call->op.path ? READS : NO_EFFECT;
}

static enum effect reads(struct call *call, int fd) { return wants_reads() ? accesses(call, READ, borrow(call, fd)) : NO_EFFECT; }

/** It is a write if its target is traced, and otherwise a read of its source. */
static enum effect copies(struct call *call, int source, int fd, long offset_address, uint64_t bytes) {
  int64_t at = HERE;
  if (offset_address && !read_memory(call, offset_address, &at, sizeof at)) return NO_EFFECT;
  enum effect effect = writes(call, fd, at, 0, bytes, 0);
  if (effect != NO_EFFECT || !wants_reads()) return effect;
  release_fd(call->borrowed);
  return accesses(call, READ, borrow(call, source));
}

static enum effect cuts(struct call *call, int own_fd, uint64_t at) {
  enum effect effect = changes(call, own_fd);
  if (effect != CHANGES) return effect;
  /* A program trims a mapped file when it is complete, and may never sync it. */
  if (call->change.slot->mapped && at < call->change.size) demand_pages(own_fd, 0, at);
  will_cut(&call->change, at);
  describe_file(&call->op, TRUNCATE, own_fd, at, 0);
  return effect;
}

static enum effect allocates(struct call *call, int own_fd, int mode, uint64_t at, uint64_t bytes) {
  enum effect effect = mode & SHIFTS_BYTES ? cuts(call, own_fd, at) : changes(call, own_fd);
  if (effect != CHANGES) return effect;
  call->shifts_bytes = mode & SHIFTS_BYTES;
  if (call->shifts_bytes) return effect;
  call->change.resizes = 1;
  will_write(&call->change, at, bytes);
  describe_file(&call->op, ALLOCATE, own_fd, at, bytes);
  call->op.flags |= (mode & KEEPS_LENGTH ? KEEPS_SIZE : 0) | (mode & ZEROES_BYTES ? ZEROES : 0);
  return effect;
}

/** As on ext4. Programs then copy the bytes, which can be traced. */
static enum effect clones(struct call *call, int fd) { return slot_of(borrow(call, fd)) ? refuses(call, EOPNOTSUPP) : NO_EFFECT; }

static enum effect syncs(struct call *call, const struct extent *extents, int count) {
  int is_unchanged = count == 1 && will_sync_unchanged(call->syncs.of, extents->fd);
  for (int i = 0; i < count && !is_unchanged; i++)
    if (!may_begin(call, slot_of(extents[i].fd), 0)) return MUST_WAIT;
  notice_closes();
  call->syncs.count = is_unchanged;
  for (int i = 0; i < count && !is_unchanged; i++)
    call->syncs.count += will_sync(call->syncs.of + call->syncs.count, extents[i].fd, extents[i].from, extents[i].to, call->number == SYS_fsync);
  if (!call->syncs.count) return NO_EFFECT;
  for (struct sync *s = call->syncs.of; s < call->syncs.of + call->syncs.count; s++)
    if (s->slot && s->slot->mapped) demand_pages(s->fd, s->from, s->to);
  enum kind kind = call->number == SYS_fsync ? FSYNC : call->number == SYS_fdatasync ? FDATASYNC : MSYNC;
  describe_file(&call->op, kind, call->syncs.of->fd, 0, 0);
  return SYNCS;
}

/** sync_file_range promises nothing about a power loss. It is recorded for the reports, because programs rely on it. */
static enum effect starts_writeback(struct call *call, int own_fd) {
  if (own_fd < 0 || !control() || !control()->records_data || !is_below(own_fd, 1)) return NO_EFFECT;
  describe_file(&call->op, WRITEBACK, own_fd, 0, 0);
  return UNWATCHED;
}

static int is_on_root_device(int fd) {
  struct file file, top;
  return look(fd, "", 0, &file) == 0 && look(AT_FDCWD, root_directory(), 0, &top) == 0 && id_of(&file).device == id_of(&top).device;
}

static enum effect syncs_all(struct call *call, int own_fd) {
  if (!may_begin(call, &all_files, 1)) return MUST_WAIT;
  if (!will_sync_all(&call->sync_all, own_fd)) return NO_EFFECT;
  if (own_fd >= 0 && !is_on_root_device(own_fd)) return SYNCS_ALL;
  demand_pages(-1, 0, TO_THE_END);
  describe_names(&call->op, SYNC, root_directory(), 0);
  return SYNCS_ALL;
}

/** Whether mprotect could make a mapping of a watched file writable for the first time. */
static int has_read_only_mapping;

static enum effect maps(struct call *call, int protection, int flags, int fd) {
  if (!(flags & MAP_SHARED) || (flags & MAP_ANONYMOUS) || borrow(call, fd) < 0) return NO_EFFECT;
  if ((fd_flags(call, fd, 0) & O_ACCMODE) != O_RDWR) return NO_EFFECT;
  if (protection & PROT_WRITE) watch_pages(call->borrowed);
  if (!will_map(call->borrowed, protection & PROT_WRITE)) return NO_EFFECT;
  notice(MAPS_FILES);
  if (protection & PROT_WRITE) describe_file(&call->op, MAP, call->borrowed, 0, 0);
  else has_read_only_mapping = 1;
  return MAPS;
}

static enum effect protects(struct call *call, long address, uint64_t bytes, int protection) {
  struct extent extents[EXTENTS];
  if (!has_read_only_mapping || !(protection & PROT_WRITE)) return NO_EFFECT;
  for (int i = mapped_at(call->thread, address, bytes, extents, EXTENTS); i > 0; i--) {
    int fd = extents[i - 1].fd;
    struct slot *slot = slot_of(fd);
    int is_first = slot && !slot->mapped;
    watch_pages(fd);
    will_map(fd, 1);
    if (!is_first || !control()) continue;
    describe_file(&call->op, MAP, fd, 0, 0);
    call->op.stack = stack_of(call);
    record_operation(&call->op, fd, 0);
  }
  return NO_EFFECT;
}

static enum effect syncs_mapping(struct call *call, long address, uint64_t bytes, int flags) {
  struct extent extents[EXTENTS];
  if (!(flags & MS_SYNC)) return NO_EFFECT;
  return syncs(call, extents, mapped_at(call->thread, address, bytes, extents, EXTENTS));
}

/** MADV_REMOVE punches a hole into a mapped file, which a comparison of its pages would skip. */
static enum effect advises(struct call *call, long address, uint64_t bytes, int advice) {
  struct extent extents[EXTENTS];
  int count = advice == MADV_REMOVE ? mapped_at(call->thread, address, (bytes + PAGE - 1) / PAGE * PAGE, extents, EXTENTS) : 0;
  if (count > 1) cannot_record_file(MAPPED_FILE, extents->fd);
  if (count != 1) return NO_EFFECT;
  call->opened = reopen(extents->fd, O_PATH);
  return allocates(call, call->opened, ZEROES_BYTES | KEEPS_LENGTH, extents->from, extents->to - extents->from);
}

/** The kind for a letter of `will_change_name`. `creates` corrects LINK. */
static enum kind name_kind(char what) {
  return what == 'm' ? MKDIR : what == 'r' ? UNLINK : what == 'd' ? RMDIR : what == 'n' ? RENAME : what == 'e' ? EXCHANGE : LINK;
}

static enum effect begin_name(struct call *call, char what, const char *from, const char *to) {
  if (!may_begin(call, &all_names, 1)) return MUST_WAIT;
  notice_closes();
  call->name = will_change_name(what, from, to);
  if (!call->name) return NO_EFFECT;
  describe_names(&call->op, name_kind(what), from, to);
  return CHANGES_NAME;
}

/** `path` has PATH_BYTES. */
static enum effect changes_path(struct call *call, char what, int dir, char *path, int how) {
  if (!resolve_as_caller(call, dir, path, how)) return NO_EFFECT;
  if (is_inside(path)) return begin_name(call, what, path, 0);
  /* An open with O_CREAT may change nothing, and a write to the file follows if it matters. */
  return what != 'c' && describe_outside(&call->op, path) ? UNWATCHED : NO_EFFECT;
}

LARGE_FRAME static enum effect changes_name(struct call *call, char what, int dir, long address, int how) {
  char path[PATH_BYTES];
  return read_path(call, address, path) ? changes_path(call, what, dir, path, how) : NO_EFFECT;
}

static enum effect creates(struct call *call, enum kind kind, enum effect effect) {
  if (call->op.kind == LINK) call->op.kind = kind;
  return effect;
}

LARGE_FRAME static enum effect binds(struct call *call, long address, uint32_t bytes) {
  struct sockaddr_un to = {0};
  char path[PATH_BYTES];
  if (bytes > sizeof to || !read_memory(call, address, &to, bytes) || to.sun_family != AF_UNIX) return NO_EFFECT;
  memcpy(path, to.sun_path, sizeof to.sun_path);
  path[sizeof to.sun_path] = 0;
  return creates(call, BIND, changes_path(call, 'c', AT_FDCWD, path, 0));
}

/** Only the trace has these changes. A live power loss keeps them. */
static enum effect changes_attributes(struct call *call, enum kind kind, int own_fd) {
  if (own_fd < 0 || !control() || !is_below(own_fd, 1)) return NO_EFFECT;
  if (!may_begin(call, &all_names, 1)) return MUST_WAIT;
  notice_closes();
  if (kind == SETXATTR) notice(SETS_ATTRIBUTES);
  describe_file(&call->op, kind, own_fd, 0, 0);
  return CHANGES_ATTRIBUTES;
}

static enum effect changes_mode(struct call *call, int own_fd, int mode) {
  struct file file;
  if (own_fd < 0 || look(own_fd, "", 0, &file) != 0 || !((file.mode ^ mode) & 07777)) return NO_EFFECT;
  return changes_attributes(call, CHMOD, own_fd);
}

LARGE_FRAME static enum effect renames(struct call *call, int dir, long old_name, int into, long new_name, int flags) {
  char from[PATH_BYTES], to[PATH_BYTES];
  if (!resolve(call, dir, old_name, 0, from) || !resolve(call, into, new_name, 0, to)) return NO_EFFECT;
  if (!below(from) && !below(to) && !holds_root(from) && !holds_root(to)) return describe_outside(&call->op, to) ? UNWATCHED : NO_EFFECT;
  return begin_name(call, flags & EXCHANGES ? 'e' : 'n', from, to);
}

/** The source matters if it is outside the directory, where its removal is not seen. One in /proc is an open file. */
LARGE_FRAME static enum effect links(struct call *call, int dir, long old_name, int into, long new_name) {
  char from[PATH_BYTES], to[PATH_BYTES];
  if (!resolve(call, into, new_name, 0, to) || !is_inside(to)) return NO_EFFECT;
  int is_outside = resolve(call, dir, old_name, 0, from) && !below(from) && strncmp(from, "/proc/", 6) != 0;
  return is_outside ? begin_name(call, 'l', from, to) : begin_name(call, 'c', to, 0);
}

static enum effect opens(struct call *call, int dir, long path, int flags, int how) {
  if (flags & O_PATH) return NO_EFFECT;
  if ((flags & O_TMPFILE) == O_TMPFILE) return call->name = 0, CREATES;
  if (!(flags & (O_EXCL | O_NOFOLLOW))) how |= FOLLOWS;
  enum effect effect = flags & O_CREAT ? creates(call, CREATE, changes_name(call, 'c', dir, path, how)) : NO_EFFECT;
  if (effect != NO_EFFECT) return effect == CHANGES_NAME ? CREATES : effect;
  if (!(flags & O_TRUNC)) return wants_reads() && !(flags & O_EXCL) ? accesses(call, OPEN, open_path(call, dir, path, how)) : NO_EFFECT;
  effect = cuts(call, open_path(call, dir, path, how), 0);
  call->op.flags |= BY_OPEN;
  call->emptied = RESULT_FD;
  return effect;
}

static enum effect opens_with(struct call *call, int dir, long path, long options) {
  struct {uint64_t flags, mode, resolve;} how;
  if (!read_memory(call, options, &how, sizeof how)) return NO_EFFECT;
  return opens(call, dir, path, how.flags, how.resolve & RESOLVES_IN_ROOT ? IN_ROOT : 0);
}

/** The operations of a ring need no system call. As on a kernel without io_uring, most programs then use ordinary ones. */
static enum effect opens_ring(struct call *call, uint32_t entries, long parameters) {
  struct {uint32_t submissions, completions, flags;} ring;
  if (!read_memory(call, parameters, &ring, sizeof ring)) return NO_EFFECT;
  if (is_epoll_ring_of_node(call->thread, entries, ring.flags)) return NO_EFFECT;
  notice(REFUSED_IO_URING);
  return refuses(call, ENOSYS);
}

/** Only a process whose standard output is not traced stops when it makes `fd` its output. */
static enum effect redirects_output(struct call *call, int fd) {
  if (borrow(call, fd) >= 0 && slot_of(call->borrowed)) notice(REDIRECTS_OUTPUT);
  return NO_EFFECT;
}

int is_read(long number) {
  return number == SYS_read || number == SYS_pread64 || number == SYS_readv || number == SYS_preadv || number == SYS_preadv2;
}

static enum effect decode(struct call *call) {
  const long *a = call->args;
  if (is_read(call->number)) return reads(call, a[0]);
  switch (call->number) {
    case SYS_write: return writes(call, a[0], HERE, 0, a[2], 0);
    case SYS_pwrite64: return writes(call, a[0], a[3], 0, a[2], 0);
    case SYS_writev: return writes(call, a[0], HERE, a[1], a[2], 0);
    case SYS_pwritev: return writes(call, a[0], a[3], a[1], a[2], 0);
    case SYS_pwritev2: return writes(call, a[0], a[3], a[1], a[2], a[5]);
    case SYS_sendfile: return copies(call, a[1], a[0], 0, a[3]);
    case SYS_splice:
    case SYS_copy_file_range: return copies(call, a[0], a[2], a[3], a[4]);
    case SYS_ftruncate:
      if (a[1] == 0) call->emptied = a[0];
      return cuts(call, borrow(call, a[0]), a[1]);
    case SYS_truncate: return cuts(call, open_path(call, AT_FDCWD, a[0], FOLLOWS), a[1]);
    case SYS_fallocate: return allocates(call, borrow(call, a[0]), a[1], a[2], a[3]);
    case SYS_ioctl: return (int)a[1] == CLONE_FILE || (int)a[1] == CLONE_RANGE ? clones(call, a[0]) : NO_EFFECT;
    /* Nothing to undo, but the new modification time must not look like a write that was missed. */
    case SYS_utimensat: return changes(call, open_at(call, a[0], a[1], a[3]));

    case SYS_fchmod: return changes_mode(call, borrow(call, a[0]), a[1]);
    case SYS_fchmodat: return changes_mode(call, open_path(call, a[0], a[1], FOLLOWS), a[2]);
    case NR_FCHMODAT2: return changes_mode(call, open_at(call, a[0], a[1], a[3]), a[2]);
    case SYS_setxattr: return changes_attributes(call, SETXATTR, open_path(call, AT_FDCWD, a[0], FOLLOWS));
    case SYS_lsetxattr: return changes_attributes(call, SETXATTR, open_path(call, AT_FDCWD, a[0], 0));
    case SYS_fsetxattr: return changes_attributes(call, SETXATTR, borrow(call, a[0]));
    case NR_SETXATTRAT: return changes_attributes(call, SETXATTR, open_at(call, a[0], a[1], a[2]));
    case SYS_removexattr: return changes_attributes(call, REMOVEXATTR, open_path(call, AT_FDCWD, a[0], FOLLOWS));
    case SYS_lremovexattr: return changes_attributes(call, REMOVEXATTR, open_path(call, AT_FDCWD, a[0], 0));
    case SYS_fremovexattr: return changes_attributes(call, REMOVEXATTR, borrow(call, a[0]));
    case NR_REMOVEXATTRAT: return changes_attributes(call, REMOVEXATTR, open_at(call, a[0], a[1], a[2]));

    case SYS_fsync:
    case SYS_fdatasync: return syncs(call, &(struct extent){borrow(call, a[0]), 0, TO_THE_END}, 1);
    case SYS_sync_file_range: return starts_writeback(call, borrow(call, a[0]));
    case SYS_sync: return syncs_all(call, -1);
    case SYS_syncfs: return borrow(call, a[0]) < 0 ? NO_EFFECT : syncs_all(call, call->borrowed);

    case SYS_mmap: return maps(call, a[2], a[3], a[4]);
    case SYS_mremap: return has_mappings() ? MAPS : NO_EFFECT;
    case SYS_mprotect:
    case SYS_pkey_mprotect: return protects(call, a[0], a[1], a[2]);
    case SYS_madvise: return advises(call, a[0], a[1], a[2]);
    case SYS_msync: return syncs_mapping(call, a[0], a[1], a[2]);

    case SYS_openat: return opens(call, a[0], a[1], a[2], 0);
    case NR_OPENAT2: return opens_with(call, a[0], a[1], a[2]);
    case SYS_unlinkat: return changes_name(call, a[2] & AT_REMOVEDIR ? 'd' : 'r', a[0], a[1], 0);
    case SYS_mkdirat: return changes_name(call, 'm', a[0], a[1], 0);
    case SYS_mknodat: return creates(call, MKNOD, changes_name(call, 'c', a[0], a[1], 0));
    case SYS_bind: return binds(call, a[1], a[2]);
    case SYS_linkat: return links(call, a[0], a[1], a[2], a[3]);
    case SYS_symlinkat: return changes_name(call, 'c', a[1], a[2], 0);
    case SYS_renameat2: return renames(call, a[0], a[1], a[2], a[3], a[4]);
#ifdef SYS_renameat
    case SYS_renameat: return renames(call, a[0], a[1], a[2], a[3], 0);
#endif
#ifdef SYS_open
    case SYS_open: return opens(call, AT_FDCWD, a[0], a[1], 0);
    case SYS_creat: return opens(call, AT_FDCWD, a[0], O_CREAT | O_TRUNC, 0);
    case SYS_unlink: return changes_name(call, 'r', AT_FDCWD, a[0], 0);
    case SYS_rmdir: return changes_name(call, 'd', AT_FDCWD, a[0], 0);
    case SYS_mkdir: return changes_name(call, 'm', AT_FDCWD, a[0], 0);
    case SYS_mknod: return creates(call, MKNOD, changes_name(call, 'c', AT_FDCWD, a[0], 0));
    case SYS_link: return links(call, AT_FDCWD, a[0], AT_FDCWD, a[1]);
    case SYS_symlink: return changes_name(call, 'c', AT_FDCWD, a[1], 0);
    case SYS_chmod: return changes_mode(call, open_path(call, AT_FDCWD, a[0], FOLLOWS), a[1]);
    case SYS_rename: return renames(call, AT_FDCWD, a[0], AT_FDCWD, a[1], 0);
#endif

    case SYS_sendto:
    case SYS_sendmsg:
    case SYS_sendmmsg: return sends(-1);

#ifdef SYS_dup2
    case SYS_dup2:
#endif
    case SYS_dup3: return redirects_output(call, a[0]);

    case SYS_io_submit: return will_submit(call) ? SUBMITS : NO_EFFECT;
    case SYS_io_getevents:
    case NR_IO_PGETEVENTS: return will_reap(), REAPS;
    case NR_IO_URING_SETUP: return opens_ring(call, a[0], a[1]);
    default: return NO_EFFECT;
  }
}

static void release(struct call *call) {
  release_fd(call->borrowed);
  if (call->opened >= 0) sys(SYS_close, call->opened);
}

/** Makes a short write a plain write of part of its first buffer. Any other call that does not fit fails. */
static void shorten(struct call *call) {
  struct iovec first = {(void *)call->args[1], call->args[2]};
  int has_vector = call->number == SYS_writev || call->number == SYS_pwritev;
  int is_plain = call->number == SYS_write || call->number == SYS_pwrite64;
  if (!is_plain && !(has_vector && read_memory(call, call->args[1], &first, sizeof first))) first.iov_len = 0;
  call->shortened.number = call->number == SYS_write || call->number == SYS_writev ? SYS_write : SYS_pwrite64;
  call->shortened.buffer = (long)first.iov_base;
  if (call->fault.short_bytes > first.iov_len) call->fault.short_bytes = first.iov_len;
  if (!call->fault.short_bytes) call->fault.error = ENOSPC;
}

/** A sync that the kernel may refuse for its arguments is made, so that the trace does not show it as successful. */
static int may_omit(struct call *call) {
  int is_sync = call->effect == SYNCS || call->effect == SYNCS_ALL || (call->effect == UNWATCHED && call->op.kind == WRITEBACK);
  if (!is_sync || call->number == SYS_msync || !is_trace_only()) return 0;
  return call->number == SYS_sync || !(fd_flags(call, call->args[0], 0) & O_PATH);
}

/** The writes through mappings precede the operation. */
static void observe_before(struct call *call) {
  if (call->op.kind == OUTSIDE || call->effect == READS || !watches_pages()) return;
  observe_pages();
  call->op.began_ns = monotonic_ns();
}

void notice_new_run(void) {
  static uint32_t run;
  if (!watching() || !control() || __atomic_load_n(&run, __ATOMIC_ACQUIRE) == control()->run) return;
  lock_trace();
  uint32_t next = control()->run;
  if (run != next) {
    forget_pages();
    forget_closes();
    forget_files();
    mappings_changed();
    __atomic_store_n(&run, next, __ATOMIC_RELEASE);
  }
  unlock_trace();
}

static int persists(const struct call *call) {
  if (call->effect != SYNCS) return call->effect == SYNCS_ALL || (call->effect == CHANGES && call->change.syncs);
  for (const struct sync *s = call->syncs.of; s < call->syncs.of + call->syncs.count; s++)
    if (!s->was_synced) return 1;
  return 0;
}

enum effect before_call(struct call *call) {
  call->borrowed = call->opened = call->emptied = -1;
  call->op.kind = NO_KIND;
  call->shifts_bytes = 0;
  call->fault = (struct fault){0};
  notice_events();
  call->effect = watching() ? decode(call) : NO_EFFECT;
  if (call->effect == NO_EFFECT || call->effect == MUST_WAIT) release(call);
  else if (call->op.kind) {
    observe_before(call);
    if (call->effect != UNWATCHED) call->fault = fault_for(&call->op, call->effect == CHANGES ? call->change.size : 0, persists(call));
  }
  if (call->fault.short_bytes) shorten(call);
  call->is_omitted = !call->fault.error && !call->fault.kills_after && may_omit(call);
  return call->effect;
}

LARGE_FRAME static int exists(const char *name) {
  char path[PATH_BYTES];
  struct file file;
  *text(text(text(path, root_directory()), "/"), name) = 0;
  return look(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, &file) == 0;
}

static int has_changed_name(const struct operation *op) {
  switch (op->kind) {
    case RENAME: return *op->path && !exists(op->path);
    case UNLINK:
    case RMDIR: return !exists(op->path);
    case EXCHANGE: return 0;
    default: return exists(*op->to ? op->to : op->path);
  }
}

/**
 * The result of a call whose thread has died within it, as when another thread exits. No other call has changed its
 * file or any name meanwhile, so the disk shows whether it was made. DIED: it was not, or the disk does not tell.
 */
static long result_on_disk(const struct call *call) {
  const struct operation *op = &call->op;
  struct file file;
  if (call->fault.error) return -call->fault.error;
  if (call->fault.kills_before) return DIED;
  if (call->effect == CHANGES_NAME || (call->effect == CREATES && call->name)) return has_changed_name(op) ? 0 : DIED;
  if (call->effect != CHANGES || look(call->opened >= 0 ? call->opened : call->borrowed, "", 0, &file) != 0) return DIED;
  if (op->kind == TRUNCATE) return file.size == op->at ? 0 : DIED;
  if (op->kind == ALLOCATE) return file.size > call->change.size ? 0 : DIED;
  /* The record gets its bytes from the file, so an overwrite that was not made changes nothing. */
  return file.size <= op->at ? DIED : (long)(file.size - op->at < op->length ? file.size - op->at : op->length);
}

/** Runs while the call still holds its file or the names, so that the trace has the order of their changes. */
static void record_call(struct call *call, long result) {
  struct operation *op = &call->op;
  int error = result < 0 && result > -PAGE ? -result : 0;
  if (call->effect == CREATES && !call->name && !error) describe_file(op, CREATE, call->borrowed, 0, 0);
  if (!op->kind || result == DIED) return;
  if (call->effect == READS && !call->fault.error) return record_read(op);
  if (error && !call->fault.error) {
    /* The rules have counted it, so a rule that selects a later call in a new run has to skip it. */
    if (call->effect != UNWATCHED && control()->records_data) record_operation(op, -1, error);
    return;
  }
  if (call->effect != UNWATCHED && (*op->path || *op->to)) op->stack = stack_of(call);
  if (call->fault.error || call->fault.short_bytes) op->flags |= IS_INJECTED;
  if ((op->kind == WRITE || op->kind == PRINT) && !error) op->length = result;
  if (call->shifts_bytes && !error) cannot_record(SHIFTED_BYTES, op->path);
  if (call->effect == CHANGES && !error) pages_changed(call->change.slot, op->at, op->kind == TRUNCATE ? TO_THE_END : op->at + op->length);
  if (call->effect != SYNCS) return record_operation(op, call->opened >= 0 ? call->opened : call->borrowed, error);
  for (struct sync *s = call->syncs.of; s < call->syncs.of + call->syncs.count; s++) {
    op->at = s->from;
    op->length = s->to - s->from;
    record_operation(op, s->fd, error);
  }
}

void after_call(struct call *call, long result) {
  if (call->effect == NO_EFFECT || call->effect == MUST_WAIT) return;
  if (call->effect == CREATES && result >= 0) borrow(call, result);
  record_call(call, result == DIED && call->op.kind ? result_on_disk(call) : result);
  switch (call->effect) {
    case CHANGES:
      end_change(&call->change, result);
      if (result >= 0 && call->emptied != -1) expect_close(call->thread, call->emptied == RESULT_FD ? result : call->emptied);
      break;
    case SYNCS:
      for (int i = 0; result == 0 && i < call->syncs.count; i++) has_synced(call->syncs.of + i);
      for (int i = 0; result == -EIO && i < call->syncs.count; i++) sync_failed(call->syncs.of + i);
      break;
    case SYNCS_ALL: has_synced_all(&call->sync_all, result); break;
    case CREATES:
      if (result >= 0) created(call->borrowed);
      if (call->name) name_changed(call->name, result);
      break;
    case CHANGES_NAME: name_changed(call->name, result); break;
    case MAPS: mappings_changed(); break;
    case SUBMITS: has_submitted(call, result); break;
    case REAPS: has_reaped(); break;
    default: break;
  }
  release(call);
}
