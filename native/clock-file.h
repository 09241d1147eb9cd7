/* Creates, opens and reads the file of clock.h. */
#pragma once
#include "clock.h"

/** Every tracer on a clock has the file open as this descriptor, so that others can open it through /proc. */
#define CLOCK_FD 100

/** Null in a process that has neither created nor opened a clock. */
extern struct shared_clock *shared_clock;

/** 0, or -1. */
int create_clock(void);
/** Opens the clock at a path, or that of a tracer. 0, or -1. */
int open_clock(const char *path);
int open_clock_of(int tracer);

int64_t kernel_ns(clockid_t id);
/** Node 0 has the time of the run. */
int64_t time_ns(int node, clockid_t id);
/** Whether a node's clocks have never differed from those of the run. */
int has_run_time(int node);
/** How much of the run's time passes until a node's clock shows `at_ns`. Negative if it has already. */
int64_t run_ns_until(int node, clockid_t id, int64_t at_ns);

/** Records a new thread, which has the node of its process or parent, and tells the governor. */
void add_thread(int thread);
/** Gives a process, and those that it will start, a clock that can have faults. */
void add_node(int process);
/** Sets the faults of the node that a process belongs to. 0, or -1 if it belongs to none. */
int set_node_clock(int process, int64_t jump_ns, int64_t drift);
/** No time is skipped while this thread's process lives. `why` continues a sentence that begins with its name. */
void require_real_time(int thread, const char *why);
