/*
 * The death of a tracer kills its program, whose parent sees only SIGKILL. So a tracer keeps its pid in a file, and
 * removes that before it ends by itself. A file that has outlived its tracer shows that the program is not to blame.
 */
#pragma once
#include "system.h"
#include <signal.h>

/** Without this call, the other two do nothing. */
void use_pid_file(const char *path);
void create_pid_file(void);
void remove_pid_file(void);

/** Kills a command on purpose. Its tracer is in the same process group. */
static inline void kill_own_group(void) {
#ifdef TRACER
  remove_pid_file();
#endif
  sys(SYS_kill, 0, SIGKILL);
}
