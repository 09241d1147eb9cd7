/* Finds out from a module's .eh_frame where a function has saved its caller's registers (DWARF 5, section 6.4). */
#pragma once
#include "modules.h"

enum base {
  UNCHANGED = 0, /* the register still has the caller's value */
  UNKNOWN,
  FROM_SP,
  FROM_FP,
  FROM_CFA,
};

/** The value of `base` plus `offset`; with `is_stored`, the word at that address. */
struct place {
  uint8_t base, is_stored;
  int32_t offset;
};

/** The CFA is the caller's stack pointer. */
struct frame_rule {
  struct place cfa, fp, return_address;
  int is_guess;
};

/** A function without an entry, as all of Go's, is taken to keep a frame pointer. */
struct frame_rule rule_at(struct module *module, uint64_t address);
