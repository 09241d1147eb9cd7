/* For the preloaded library: the stack of the calling thread. */
#pragma once
#include "caller.h"

/**
 * Sets `stack` and `new_stack` of a call that is about to be made, if it may be traced. The thread must hold no lock of
 * the journal: the JVM may stop it until another thread has written a file.
 */
void find_own_stack(struct call *call);
void release_own_stack(struct call *call);
