/* Resumes the threads that a tracer has stopped. */
#define _GNU_SOURCE
#include "resume.h"
#include "control.h"
#include "faults.h"
#include "system.h"
#include <sys/ptrace.h>

int stops_at_every_call(void) { return has_rule_for_reads() && !control()->stops_at_reads; }

void resume_thread(int request, int thread, int signal) {
  sys(SYS_ptrace, request == PTRACE_CONT && stops_at_every_call() ? PTRACE_SYSCALL : request, thread, 0, signal);
}
