/*
 * The clock that a tree of processes shares (docs/internals/clock.md). It is one file in memory. Page 0 is a
 * substitute for the kernel's vDSO, through which programs read the time, and `struct shared_clock` follows it.
 *
 * The time of the run is the kernel's time plus `skipped_ns`. The time of a node differs from that by its faults, and
 * its monotonic time by what its cluster has skipped alone.
 */
#pragma once
#include <stdint.h>
#include <time.h>

#define VDSO_BYTES 4096
#define VDSO_MARK 0x6b696e6f726863
#define NODE_CLOCKS 1024
#define CLUSTER_CLOCKS 256
/** Linux has no higher thread id. The file is sparse, so unused records take no memory. */
#define THREAD_IDS (1 << 22)
#define STARTED_THREADS 65536
#define OBSTACLE_BYTES 240
#define NS_IN_SECOND 1000000000L

/** What a tracer writes into the last bytes of each process's private copy of the vDSO. */
struct vdso_arguments {
  int (*kernel_gettime)(clockid_t, struct timespec *);
  long node;
  long mark; /* VDSO_MARK, by which the preloaded library tells this vDSO from the kernel's */
};

/** What one cluster skips while the rest of the run is busy. Number 0 skips nothing, and is for all other nodes. */
struct cluster_clock {
  volatile int64_t skipped_ns;
  /* The suite host writes these. */
  volatile int64_t allowed_ns; /* the limit of `skipped_ns` */
  volatile int32_t supervisor; /* the parent of its nodes */
};

/** The clock faults of one node. Number 0 has none, and is for all other processes. */
struct node_clock {
  uint32_t version; /* odd during a change */
  int32_t owner;    /* the node's first process */
  int64_t jump_ns;  /* of the wall clock alone */
  int64_t drift;    /* what it gains in 1,000 units of the run's time; negative if it is slow */
  int64_t since_ns; /* the run's monotonic time at the last change of `drift` */
  int64_t ahead_ns; /* what it had gained until then */
  int32_t cluster;
};

/** What the tracers and the governor know about a thread. */
struct clock_thread {
  int32_t process;           /* 0 if the thread is not on this clock */
  uint8_t needs_real_time;   /* in the record of a process: no time is skipped while it lives */
  uint8_t replaced_argument; /* 1 + the number of an argument that is restored after the call; 0 for none */
  uint16_t node;
  int16_t interrupted_call;  /* the call that a restart_syscall continues */
  int16_t ended_call;        /* the governor asks to end this call, if its timeout is at most `ended_timeout_ns` */
  uint8_t has_kernel_time;   /* its program could not be given the vDSO, so its times and waits are left alone */
  int64_t ended_timeout_ns;
  int64_t deadline_ns; /* of its last wait for a point in time, on its node's clock */
  int64_t replaced_value;
};

/** src/base/io/node/shared-clock.ts has the offsets of the fields that TypeScript uses. */
struct shared_clock {
  volatile int64_t skipped_ns;
  int32_t governor;
  volatile uint8_t has_drift_or_jump; /* some node has had a clock fault */
  volatile uint8_t may_skip;          /* the suite host sets this, once it knows that its lab permits it */
  volatile uint8_t cannot_skip;       /* for the reason in `obstacle`, and for good */
  uint8_t unused;
  char obstacle[OBSTACLE_BYTES];      /* the first reason for which a process has needed real time */
  struct cluster_clock clusters[CLUSTER_CLOCKS];
  struct node_clock nodes[NODE_CLOCKS];
  uint32_t last_node;
  /* A queue of new threads, from the tracers to the governor. An empty place is 0. */
  uint32_t started_count;
  int32_t started[STARTED_THREADS];
  struct clock_thread threads[THREAD_IDS];
};

static inline int is_wall_clock(clockid_t id) { return id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI; }

/** The other clocks count CPU time, and are left alone. */
static inline int is_shifted(clockid_t id) {
  return is_wall_clock(id) || id == CLOCK_MONOTONIC || id == CLOCK_MONOTONIC_RAW || id == CLOCK_MONOTONIC_COARSE || id == CLOCK_BOOTTIME;
}

static inline int64_t ns_of(struct timespec time) { return time.tv_sec * NS_IN_SECOND + time.tv_nsec; }
static inline struct timespec timespec_of(int64_t ns) { return (struct timespec){ns / NS_IN_SECOND, ns % NS_IN_SECOND}; }

/** What a node's monotonic clock has gained at this time of the run. */
static inline int64_t gained_ns(const struct node_clock *node, int64_t run_ns) {
  int64_t passed = run_ns - node->since_ns;
  return node->ahead_ns + passed / 1000 * node->drift + passed % 1000 * node->drift / 1000;
}

/** A node's time on a shifted clock. `kernel_ns` reads the kernel's clocks. */
static inline int64_t node_time_ns(const struct shared_clock *clock, int number, clockid_t id, int64_t (*kernel_ns)(clockid_t)) {
  const struct node_clock *node = clock->nodes + number;
  for (;;) {
    uint32_t version = __atomic_load_n(&node->version, __ATOMIC_ACQUIRE);
    int64_t skipped = clock->skipped_ns, ns = kernel_ns(id) + skipped;
    int64_t gained = node->drift ? gained_ns(node, id == CLOCK_MONOTONIC ? ns : kernel_ns(CLOCK_MONOTONIC) + skipped) : node->ahead_ns;
    ns += gained + (is_wall_clock(id) ? node->jump_ns : clock->clusters[node->cluster].skipped_ns);
    __atomic_thread_fence(__ATOMIC_ACQUIRE);
    if (version % 2 == 0 && version == __atomic_load_n(&node->version, __ATOMIC_RELAXED)) return ns;
  }
}
