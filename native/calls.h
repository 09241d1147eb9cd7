/*
 * Turns system calls into journal entries and trace records, and decides on their faults. The calls come from the tracer
 * (tracer.c) or the preloaded library (preload.c).
 */
#pragma once
#include "caller.h"

/**
 * Precedes each call. Between two runs of a reused process, chronik restores the directory unseen, and may run other
 * processes in it. The reused one is idle then, and forgets its files.
 */
void notice_new_run(void);
/** Whether this is the number of `read`, or of one of its variants. */
int is_read(long number);
/**
 * NO_EFFECT: just make the call. MUST_WAIT: ask again when another call has ended. Otherwise the caller carries out
 * `call->fault`, and `after_call` has to follow.
 */
enum effect before_call(struct call *call);
/** `result` is the negated error number for a failure, or DIED. */
void after_call(struct call *call, long result);
