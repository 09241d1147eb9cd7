/* Moves the clock ahead while no thread on it has anything to do. The reaper does this, as an ancestor may read their state. */
#pragma once
#include <stdint.h>

/** Creates the clock. Returns why there can be none on this machine, or null. */
const char *prepare_clock(void);
/** Does one step. Returns the real time until the next. */
int64_t govern(void);
