/* For the preloaded library: the stack of the calling thread. */
#pragma once
#include "calls.h"

/**
 * The key of the stack of a call that is about to be made (stacks.h), or 0 if the call cannot be traced. The thread must
 * hold no lock of the journal: the JVM may stop it until another thread has written a file.
 */
uint64_t own_stack(const struct call *call);
