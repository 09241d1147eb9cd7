/* Applies the rules of control.h to an operation. The caller carries out the result. */
#pragma once
#include "control.h"
#include "trace.h"

/** How often a delayed call is checked. */
#define POLL_NS 1000000

struct fault {
  int kills_before, kills_after;
  int error;              /* the call is not made, and fails with this error number */
  uint64_t short_bytes;   /* not 0: only so many bytes of a write fit on the disk */
  uint64_t not_before_ns;
  struct rule *hold;
};

/** `size`: the length of the operation's file. `persists`: it meets the condition ONLY_PERSISTING. */
struct fault fault_for(const struct operation *op, uint64_t size, int persists);
/** Whether a rule applies to reads or opens. */
int has_rule_for_reads(void);
int is_delayed(const struct fault *fault);
/** Kills the process of this thread for a rule. */
void kill_by_rule(int thread);
