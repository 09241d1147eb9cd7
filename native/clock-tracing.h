/* What a tracer does for the threads on a clock. */
#pragma once

/** The first argument of a prctl with which a process asks its tracer to detach, so that another can attach. It returns the tracer's pid. */
#define LEAVE_TRACER 0x63686b6c

/** Makes this process and its descendants stop at the calls that the clock has to change. 0, or -1. */
int filter_clock_calls(void);
/** Lets a process leave this tracer. Only the tracer that does nothing but keep the clock permits that. */
void permit_leaving(void);
/** Looks at a result of waitpid, which it may replace. Returns 1 if it has resumed the thread. */
int clock_handles(int thread, int *status);
