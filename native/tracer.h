#pragma once

/** Starts to trace a process and all that it will start. They are killed if this process dies. 0, or -1. */
int attach(int pid);
/** Journals the calls of the traced processes until the last one has ended. */
void trace(void);
