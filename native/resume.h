#pragma once

/**
 * A running process cannot be given the filter for reads, which would slow it down all its life. So a process without
 * that filter stops at every call, but only while a rule needs its reads.
 */
int stops_at_every_call(void);
/** Lets a stopped thread go on, with a request of ptrace such as PTRACE_CONT. */
void resume_thread(int request, int thread, int signal);
