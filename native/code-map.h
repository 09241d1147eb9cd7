/* Which files a thread has mapped as code, from /proc. Thread 0 is this process. */
#pragma once
#include "modules.h"

struct code_range {
  uint64_t start, end, offset;
  struct module *module; /* 0: generated code, or the vDSO */
};

/** As of the last `read_code_map` for this thread. 0 if it had no code there. */
const struct code_range *code_at(int thread, uint64_t pc);
void read_code_map(int thread);
/** After an exec, or the end of the thread. */
void forget_code_map(int thread);
