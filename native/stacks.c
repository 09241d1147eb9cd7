#define _GNU_SOURCE
#include "stacks.h"
#include "files.h"
#include "system.h"
#include "trace.h"
#include "watched.h"

#define KEYS 32768
#define PROBES_MAX 32
#define RECENT 512
/** What one process may add to a trace. */
#define STORED_BYTES_MAX (32 << 20)

static uint64_t keys[KEYS];

int wants_stacks(void) { return watching() && control() && control()->records_stacks && !control()->unrecorded; }

/** The entry that has this key or is free for it. 0 if the table is too full. */
static uint64_t *entry_for(uint64_t key) {
  for (int i = 0; i < PROBES_MAX; i++) {
    uint64_t *entry = keys + (key + i) % KEYS, found = __atomic_load_n(entry, __ATOMIC_ACQUIRE);
    if (found == key || !found) return entry;
  }
  return 0;
}

int is_stored(uint64_t key) {
  const uint64_t *entry = entry_for(key);
  return entry && __atomic_load_n(entry, __ATOMIC_ACQUIRE) == key;
}

void add_frame(struct stack_text *to, const char *name, const char *file, uint64_t position) {
  if (strlen(name) + strlen(file) + sizeof "\0\0" "18446744073709551615" > STACK_BYTES - to->bytes) return;
  char *end = to->data + to->bytes;
  *(end = text(end, name)) = 0;
  *(end = text(end + 1, file)) = 0;
  *(end = number(end + 1, position)) = 0;
  to->bytes = end + 1 - to->data;
}

/** It takes no lock of its own. If two threads race, a stack is stored twice. */
uint64_t store_stack(uint64_t key, const struct stack_text *stack) {
  static uint64_t stored_bytes;
  if (is_stored(key)) return key;
  uint64_t *entry = entry_for(key);
  if (!entry || !stack->bytes || __atomic_add_fetch(&stored_bytes, stack->bytes, __ATOMIC_RELAXED) > STORED_BYTES_MAX) return 0;
  if (!record_stack(key, stack->data, stack->bytes)) return 0;
  __atomic_store_n(entry, key, __ATOMIC_RELEASE);
  return key;
}

static uint64_t key_of(const struct native_stack *stack) {
  uint64_t key = 0;
  for (int i = 0; i < stack->count; i++) key = mix(mix(key, stack->frames[i].module->hash), stack->frames[i].address);
  return key;
}

static void unwind_program(int thread, struct registers from, int reads_map, struct native_stack *out) {
  int own = 0;
  unwind(thread, from, reads_map, out);
  while (!thread && own < out->count && out->frames[own].module == out->frames->module) own++;
  out->count -= own;
  memmove(out->frames, out->frames + own, out->count * sizeof *out->frames);
}

uint64_t find_native_stack(int thread, struct registers from, struct native_stack *out) {
  /* Stacks that are not stored, such as those below a Java method. */
  static uint64_t recent[RECENT];
  unwind_program(thread, from, 0, out);
  uint64_t key = key_of(out);
  if (out->has_read_map || is_stored(key) || recent[key % RECENT] == key) return key;
  /* No unmapping is seen, so another library may have taken the place of one. That nearly always gives a new stack. */
  unwind_program(thread, from, 1, out);
  key = key_of(out);
  return recent[key % RECENT] = key;
}

void name_native_stack(const struct native_stack *stack, struct stack_text *out) {
  out->bytes = 0;
  for (int i = 0; i < stack->count; i++) add_frame(out, stack->frames[i].module->path, "", stack->frames[i].address);
}
