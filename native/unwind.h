/* Walks the native stack of a thread that does not run meanwhile. Only one thread at a time may call it. */
#pragma once
#include "modules.h"

#define FRAMES_MAX 64

struct registers {
  uint64_t pc, sp, fp;
  uint64_t link; /* on arm64, the return address until a function has saved it */
};

struct native_stack {
  int count;
  int ends_in_generated_code;
  int has_read_map; /* otherwise it relies on what was mapped at an earlier call */
  /* The innermost first. An address is the module's own, so it is the same in each run. It lies within the call. */
  struct frame {struct module *module; uint64_t address;} frames[FRAMES_MAX];
};

/** Thread 0 is the calling one. The stack ends early at whatever cannot be read or understood. */
void unwind(int thread, struct registers from, int reads_map, struct native_stack *out);
