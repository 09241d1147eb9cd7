/*
 * Linux AIO. A write counts as made when it is submitted. A sync, which includes that of a write with O_DSYNC, counts
 * only once the program has taken its event from the ring, because until then it cannot rely on it.
 */
#pragma once
#include "caller.h"

/** Before io_submit. 0 if no request concerns a watched file. */
int will_submit(struct call *call);
/** After it. `result`: the number of requests that the kernel has accepted. */
void has_submitted(struct call *call, long result);
/** Before and after io_getevents. */
void will_reap(void);
void has_reaped(void);
/** Completes the requests whose events the program has taken. It can do that without a system call. */
void notice_events(void);
