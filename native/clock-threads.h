/* Finds out through /proc whether the threads on a clock have anything to do, and when their waits end. */
#pragma once
#include "clock.h"

/** Follows the threads that the tracers have reported, and forgets processes that have ended. */
void update_threads(void);
/**
 * Returns whether no thread can run, and none waits for a disk. It stops at the first busy thread, unless `is_complete`.
 * A wait is taken to begin when it is first seen here, so it never ends early.
 */
int observe_threads(int is_complete);
/** Whether a thread has run since `observe_threads` looked at its process. It may have woken one that was seen asleep. */
int has_any_thread_run(void);
/** Whether some process on the clock passes this test. */
int is_any_process(int (*test)(int process, long value), long value);
/** Whether the nodes and the supervisor of one cluster are idle, whatever the other processes do. */
int is_cluster_idle(int cluster);
/** How much of the run's time passes until the first wait ends; INT64_MAX if none does. */
int64_t ns_until_first_timeout(void);
/** Ends the waits whose time is over. Returns their number. */
int end_due_waits(void);
