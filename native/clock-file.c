#define _GNU_SOURCE
#include "clock-file.h"
#include "system.h"
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

#define FILE_BYTES (VDSO_BYTES + sizeof(struct shared_clock))

_Static_assert(offsetof(struct shared_clock, obstacle) == 16 && offsetof(struct shared_clock, threads) == 317704 &&
                 offsetof(struct shared_clock, clusters) == 256 && sizeof(struct cluster_clock) == 24 &&
                 offsetof(struct shared_clock, may_skip) == 13 && offsetof(struct clock_thread, needs_real_time) == 4 &&
                 offsetof(struct clock_thread, has_kernel_time) == 12 && sizeof(struct clock_thread) == 40,
               "update src/base/io/node/shared-clock.ts");

/* build.sh writes this file. */
static const unsigned char vdso[] = {
#include "clock-vdso.bytes"
};
_Static_assert(sizeof vdso <= VDSO_BYTES - sizeof(struct vdso_arguments), "the vDSO is too large");

struct shared_clock *shared_clock;

static int map_clock(int fd) {
  if (fd < 0 || dup3(fd, CLOCK_FD, O_CLOEXEC) < 0) return -1;
  close(fd);
  char *file = mmap(0, FILE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, CLOCK_FD, 0);
  if (file == MAP_FAILED) return -1;
  shared_clock = (struct shared_clock *)(file + VDSO_BYTES);
  return 0;
}

int create_clock(void) {
  int fd = memfd_create("chronik-clock", MFD_CLOEXEC);
  if (fd < 0 || ftruncate(fd, FILE_BYTES) != 0 || write(fd, vdso, sizeof vdso) != sizeof vdso) return -1;
  /* A security policy may forbid code in such a file. */
  void *code = mmap(0, VDSO_BYTES, PROT_READ | PROT_EXEC, MAP_PRIVATE, fd, 0);
  if (code == MAP_FAILED) return -1;
  munmap(code, VDSO_BYTES);
  return map_clock(fd);
}

int open_clock(const char *path) { return map_clock(open(path, O_RDWR | O_CLOEXEC)); }

int open_clock_of(int tracer) {
  char path[PROC_BYTES];
  return open_clock(in_proc(path, tracer, "fd/", CLOCK_FD));
}

int64_t kernel_ns(clockid_t id) {
  struct timespec time;
  sys(SYS_clock_gettime, id, &time, KERNEL_TIME);
  return ns_of(time);
}

int64_t time_ns(int node, clockid_t id) { return node_time_ns(shared_clock, node, id, kernel_ns); }

int has_run_time(int node) {
  const struct node_clock *it = shared_clock->nodes + node;
  return it->version == 0 && shared_clock->clusters[it->cluster].skipped_ns == 0;
}

int64_t run_ns_until(int node, clockid_t id, int64_t at_ns) {
  int64_t left = at_ns - time_ns(node, id), drift = shared_clock->nodes[node].drift;
  return drift ? (int64_t)(left * 1000.0 / (1000 + drift)) : left;
}

static int number_after(const char *lines, const char *name) {
  const char *at = strstr(lines, name);
  return at ? atoi(at + strlen(name)) : 0;
}

static void read_proc(int thread, const char *name, char *out, size_t bytes) {
  char path[PROC_BYTES];
  int fd = open(in_proc(path, thread, name, -1), O_RDONLY);
  ssize_t got = read(fd, out, bytes - 1);
  out[got > 0 ? got : 0] = 0;
  close(fd);
}

void add_thread(int thread) {
  struct clock_thread *all = shared_clock->threads;
  char status[256];
  if (all[thread].process) return;
  read_proc(thread, "status", status, sizeof status);
  int process = number_after(status, "\nTgid:");
  if (!process) return;
  int origin = process == thread ? number_after(status, "\nPPid:") : process;
  all[thread] = (struct clock_thread){.process = process, .node = all[origin].node, .has_kernel_time = all[origin].has_kernel_time};
  uint32_t place = __atomic_fetch_add(&shared_clock->started_count, 1, __ATOMIC_RELAXED) % STARTED_THREADS;
  __atomic_store_n(shared_clock->started + place, thread, __ATOMIC_RELEASE);
}

static void change(struct node_clock *node, int64_t jump_ns, int64_t drift) {
  __atomic_fetch_add(&node->version, 1, __ATOMIC_SEQ_CST);
  int64_t now_ns = time_ns(0, CLOCK_MONOTONIC);
  node->ahead_ns = gained_ns(node, now_ns);
  node->since_ns = now_ns;
  node->drift = drift;
  /* The monotonic clock keeps what it has gained. The wall clock is set anew. */
  node->jump_ns = jump_ns - node->ahead_ns;
  __atomic_fetch_add(&node->version, 1, __ATOMIC_SEQ_CST);
}

static int cluster_of_parent(int process) {
  char status[256];
  read_proc(process, "status", status, sizeof status);
  int parent = number_after(status, "\nPPid:");
  for (int number = 1; parent && number < CLUSTER_CLOCKS; number++)
    if (shared_clock->clusters[number].supervisor == parent) return number;
  return 0;
}

void add_node(int process) {
  for (int tries = 0; tries < NODE_CLOCKS; tries++) {
    uint32_t number = __atomic_add_fetch(&shared_clock->last_node, 1, __ATOMIC_RELAXED) % NODE_CLOCKS;
    struct node_clock *node = shared_clock->nodes + number;
    if (number == 0 || shared_clock->threads[node->owner].node == number) continue;
    *node = (struct node_clock){.owner = process, .cluster = cluster_of_parent(process)};
    shared_clock->threads[process].node = number;
    return;
  }
}

int set_node_clock(int process, int64_t jump_ns, int64_t drift) {
  int number = process > 0 && process < THREAD_IDS ? shared_clock->threads[process].node : 0;
  if (!number) return -1;
  change(shared_clock->nodes + number, jump_ns, drift);
  shared_clock->has_drift_or_jump = 1;
  return 0;
}

void require_real_time(int thread, const char *why) {
  int process = shared_clock->threads[thread].process;
  char name[32];
  shared_clock->threads[process].needs_real_time = 1;
  if (*shared_clock->obstacle) return;
  read_proc(process, "comm", name, sizeof name);
  snprintf(shared_clock->obstacle, OBSTACLE_BYTES, "%.*s %s", (int)strcspn(name, "\n"), name, why);
}
