#define _GNU_SOURCE
#include "unwind.h"
#include "code-map.h"
#include "eh-frame.h"
#include "files.h"
#include "system.h"
#include <sys/uio.h>

/** On arm64, the bits above may hold the signature of a return address. */
#define ADDRESS_BITS ((1ull << 48) - 1)

/** The page of the stack that was read last. */
static struct {
  int thread;
  uint64_t at, words[PAGE / 8];
} page;

/** 0 if it cannot be read. The kernel copies it even within this process, so that a wrong address raises no signal. */
static uint64_t word_at(uint64_t address) {
  if (address % 8 || address < PAGE) return 0;
  if (page.at != address - address % PAGE) {
    page.at = address - address % PAGE;
    struct iovec here = {page.words, PAGE}, there = {(void *)page.at, PAGE};
    if (sys(SYS_process_vm_readv, page.thread, &here, 1, &there, 1, 0) != PAGE) return page.at = 0;
  }
  return page.words[address % PAGE / 8];
}

/** 0 if it is not known. */
static uint64_t value_at(struct place place, const struct registers *own, uint64_t cfa, uint64_t unchanged) {
  if (place.base == UNCHANGED) return unchanged;
  uint64_t base = place.base == FROM_SP ? own->sp : place.base == FROM_FP ? own->fp : place.base == FROM_CFA ? cfa : 0;
  if (!base) return 0;
  return place.is_stored ? word_at(base + place.offset) : base + place.offset;
}

static struct registers caller_of(const struct registers *own, struct frame_rule rule) {
  uint64_t cfa = value_at(rule.cfa, own, 0, 0);
  if (!cfa) return (struct registers){0};
  return (struct registers){value_at(rule.return_address, own, cfa, own->link) & ADDRESS_BITS, cfa, value_at(rule.fp, own, cfa, own->fp), 0};
}

void unwind(int thread, struct registers at, int reads_map, struct native_stack *out) {
  page.thread = thread ?: sys(SYS_gettid);
  page.at = 0;
  out->count = out->ends_in_generated_code = 0;
  out->has_read_map = reads_map;
  if (reads_map) read_code_map(thread);
  for (int is_guess = 0; out->count < FRAMES_MAX && at.pc > PAGE;) {
    /* The instruction after a call may belong to another line or function. */
    uint64_t pc = at.pc - 1;
    /* A wrong guess would have the map read at every call. */
    if (!out->has_read_map && !is_guess && !code_at(thread, pc)) read_code_map(thread), out->has_read_map = 1;
    const struct code_range *code = code_at(thread, pc);
    out->ends_in_generated_code = code && !code->module;
    uint64_t address = code && code->module ? address_of(code->module, pc - code->start + code->offset) : 0;
    if (!address) break;
    out->frames[out->count++] = (struct frame){code->module, address};
    struct frame_rule rule = rule_at(code->module, address);
    at = caller_of(&at, rule);
    is_guess = rule.is_guess;
  }
  close_module();
}
