#define _GNU_SOURCE
#include "aio.h"
#include "pages.h"
#include "system.h"
#include "write-flags.h"
#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/uio.h>

#define REQUESTS 4096
#define CONTEXTS 64

/** The kernel maps it at the address that identifies a context. The events follow. */
struct ring {
  uint32_t id, capacity, head, tail, unused[4];
};

static struct context {
  int pid, requests; /* no requests: the entry is free */
  uint64_t address;
  uint32_t next; /* the first event that has not been examined */
} contexts[CONTEXTS];

/** In the order of their submission. */
static struct request {
  struct context *context;
  const struct call *submission; /* 0 once it has returned */
  long index;                    /* within it */
  uint64_t address, data;        /* as its event has them */
  int fd;
  struct slot *written; /* of a write */
  int is_write, is_in_flight, syncs, syncs_inode;
  uint64_t at, began_ns;
  uint64_t stack; /* of its submission */
  struct sync sync; /* of one that is no write */
} requests[REQUESTS];
static int count, reapers, requests_lock;

/** Unlike `read_memory`, it may fail: the context or its process can be gone. */
static int gather(int pid, const struct iovec *parts, unsigned part_count, void *out, uint64_t bytes) {
  return sys(SYS_process_vm_readv, pid, &((struct iovec){out, bytes}), 1, parts, part_count, 0) == (long)bytes;
}

static int peek(int pid, uint64_t address, void *out, uint64_t bytes) {
  return gather(pid, &(struct iovec){(void *)address, bytes}, 1, out, bytes);
}

/** The thread that submits a request may end before it does. */
static int process_of(int thread) {
  char path[PROC_BYTES], status[256] = {0};
  int pid = 0, fd = sys(SYS_openat, AT_FDCWD, in_proc(path, thread, "status", -1), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return 0;
  sys(SYS_read, fd, status, sizeof status - 1);
  sys(SYS_close, fd);
  const char *line = strstr(status, "\nTgid:\t");
  for (const char *c = line ? line + strlen("\nTgid:\t") : ""; *c >= '0' && *c <= '9'; c++) pid = 10 * pid + *c - '0';
  return pid;
}

static struct context *context_of(int pid, uint64_t address) {
  struct context *free = 0;
  struct ring ring;
  for (struct context *it = contexts; it < contexts + CONTEXTS; it++)
    if (!it->requests) free = it;
    else if (it->pid == pid && it->address == address) return it;
  if (!free || !peek(pid, address, &ring, sizeof ring)) return 0;
  *free = (struct context){pid, 0, address, ring.tail};
  return free;
}

/** `error`: the kernel has rejected it. */
LARGE_FRAME static void drop(struct request *it, int error) {
  struct change change;
  struct operation op;
  int is_withdrawn = it->is_write && error && control() && control()->records_data;
  if (it->is_in_flight || is_withdrawn) describe_file(&op, COMPLETION, it->fd, it->at, 0), record_operation(&op, it->fd, error);
  /* The new modification time must not look like a write that was missed. */
  if (it->is_write && begin_change(&change, it->fd)) end_change(&change, 0);
  for (struct request *other = requests; it->is_write && other < requests + count; other++)
    if (other != it && other->written == it->written) it->written->changing = sys(SYS_getpid);
  sys(SYS_close, it->fd);
  it->context->requests--;
  memmove(it, it + 1, (char *)(requests + --count) - (char *)it);
}

/** The bytes come from the program's buffers, because they reach the file at an unknown time. */
LARGE_FRAME static int begin_write(struct call *call, struct request *it, const struct iocb *block) {
  struct iovec parts[VECTORS_MAX] = {{(void *)block->aio_buf, block->aio_nbytes}};
  struct operation op;
  struct change change;
  uint64_t part_count = block->aio_lio_opcode == IOCB_CMD_PWRITEV ? block->aio_nbytes : 1, bytes = 0;
  long flags = fd_flags(call, block->aio_fildes, 0);
  if (flags < 0 || (flags & O_ACCMODE) == O_RDONLY || block->aio_offset < 0 || part_count > VECTORS_MAX) return 0;
  if (block->aio_lio_opcode == IOCB_CMD_PWRITEV && !read_memory(call, block->aio_buf, parts, part_count * sizeof *parts)) return 0;
  for (unsigned i = 0; i < part_count; i++) bytes += parts[i].iov_len;
  if (!bytes || !begin_change(&change, it->fd)) return 0;
  /* Its offset depends on the requests before it. */
  if (appends(flags, block->aio_rw_flags)) cannot_see(LINUX_AIO);
  it->at = block->aio_offset;
  it->syncs = syncs_data(flags, block->aio_rw_flags);
  it->syncs_inode = syncs_inode(flags, block->aio_rw_flags);
  will_write(&change, it->at, bytes);
  end_change(&change, 0);
  it->written = change.slot;
  it->written->changing = sys(SYS_getpid);
  describe_file(&op, WRITE, it->fd, it->at, bytes);
  if (!control()) return 1;
  it->is_in_flight = (flags & O_DIRECT) && control()->records_data;
  op.stack = stack_of(call);
  op.flags |= IS_ASYNCHRONOUS | (it->is_in_flight ? IS_IN_FLIGHT : 0) | (is_atomic(block->aio_rw_flags) ? IS_ATOMIC : 0);
  void *data = (void *)sys(SYS_mmap, 0, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (data == MAP_FAILED) return cannot_record(NOT_STORED, op.path), 1;
  if (!control()->records_data || gather(it->context->pid, parts, part_count, data, bytes)) record_write(&op, it->fd, data);
  sys(SYS_munmap, data, bytes);
  return 1;
}

static int begin_sync(struct request *it, const struct iocb *block) {
  it->syncs = 1;
  it->syncs_inode = block->aio_lio_opcode == IOCB_CMD_FSYNC;
  if (!will_sync(&it->sync, it->fd, 0, TO_THE_END, it->syncs_inode)) return 0;
  if (it->sync.slot && it->sync.slot->mapped) demand_pages(it->fd, 0, TO_THE_END), observe_pages();
  return 1;
}

static int begin_request(struct call *call, int pid, long index, uint64_t address, const struct iocb *block) {
  int what = block->aio_lio_opcode, is_write = what == IOCB_CMD_PWRITE || what == IOCB_CMD_PWRITEV;
  if (!is_write && what != IOCB_CMD_FSYNC && what != IOCB_CMD_FDSYNC) return 0;
  int borrowed = borrow_fd(call, block->aio_fildes), fd = borrowed < 0 ? -1 : reopen(borrowed, O_PATH);
  release_fd(borrowed);
  if (fd < 0) return 0;
  struct context *context = count < REQUESTS ? context_of(pid, call->args[0]) : 0;
  struct request it = {context, call, index, address, block->aio_data, .fd = fd, .is_write = is_write};
  if (!context && slot_of(fd)) cannot_see(LINUX_AIO);
  if (!context || !(is_write ? begin_write(call, &it, block) : begin_sync(&it, block))) return sys(SYS_close, fd), 0;
  it.began_ns = monotonic_ns();
  it.stack = stack_of(call);
  context->requests++;
  requests[count] = it;
  __atomic_add_fetch(&count, 1, __ATOMIC_RELEASE);
  return 1;
}

int will_submit(struct call *call) {
  struct iocb block;
  int is_watched = 0, pid = process_of(call->thread);
  observe_pages();
  lock(&requests_lock);
  for (long i = 0, address; i < call->args[1]; i++) {
    if (!read_memory(call, call->args[2] + i * sizeof address, &address, sizeof address)) break;
    if (!read_memory(call, address, &block, sizeof block)) break;
    is_watched |= begin_request(call, pid, i, address, &block);
  }
  unlock(&requests_lock);
  return is_watched;
}

void has_submitted(struct call *call, long result) {
  lock(&requests_lock);
  for (struct request *it = requests + count; it-- > requests;) {
    if (it->submission != call) continue;
    it->submission = 0;
    if (it->index >= result) drop(it, result == DIED ? 0 : EINVAL);
  }
  unlock(&requests_lock);
}

LARGE_FRAME static void end_sync(struct request *it, uint64_t written) {
  struct operation op;
  if (it->is_write && !will_sync(&it->sync, it->fd, it->at, it->at + written, it->syncs_inode)) return;
  has_synced(&it->sync);
  if (!control()) return;
  describe_file(&op, it->syncs_inode ? FSYNC : FDATASYNC, it->fd, it->at, written);
  op.flags |= IS_ASYNCHRONOUS | (it->is_write ? OF_RANGE : 0);
  op.began_ns = it->began_ns;
  op.stack = it->stack;
  record_operation(&op, it->fd, 0);
}

static void end_request(const struct context *context, const struct io_event *event) {
  for (struct request *it = requests; it < requests + count; it++) {
    if (it->context != context || it->address != event->obj || it->data != event->data) continue;
    /* Without a trace of data, a program is not stopped at each acknowledgement, so this may be too late. */
    if (it->syncs && !reapers && !(control() && control()->records_data)) cannot_see(LINUX_AIO);
    if (it->syncs && event->res >= it->is_write) end_sync(it, event->res);
    return drop(it, event->res < 0 ? -event->res : 0);
  }
}

/** The number of events in the ring from this position on. */
static uint32_t events_from(const struct ring *ring, uint32_t position) { return (ring->tail + ring->capacity - position) % ring->capacity; }

static void examine(struct context *context) {
  struct ring ring;
  struct io_event event;
  int exists = peek(context->pid, context->address, &ring, sizeof ring) && ring.capacity > 0;
  while (exists && context->requests && events_from(&ring, context->next) > events_from(&ring, ring.head)) {
    exists = peek(context->pid, context->address + sizeof ring + context->next * sizeof event, &event, sizeof event);
    context->next = (context->next + 1) % ring.capacity;
    if (exists) end_request(context, &event);
  }
  for (struct request *it = requests + count; !exists && it-- > requests;)
    if (it->context == context) drop(it, 0);
}

void notice_events(void) {
  if (!__atomic_load_n(&count, __ATOMIC_ACQUIRE) || !has_claimed()) return;
  lock(&requests_lock);
  for (struct context *it = contexts; it < contexts + CONTEXTS; it++)
    if (it->requests) examine(it);
  unlock(&requests_lock);
}

void will_reap(void) { __atomic_add_fetch(&reapers, 1, __ATOMIC_ACQ_REL); }

void has_reaped(void) {
  notice_events();
  __atomic_sub_fetch(&reapers, 1, __ATOMIC_ACQ_REL);
}
