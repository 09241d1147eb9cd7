#define _GNU_SOURCE
#include "eh-frame.h"
#include "system.h"
#include <sys/mman.h>

/* DWARF's numbers of the registers. */
#ifdef __x86_64__
enum {FP = 6, SP = 7, RETURN_ADDRESS = 16};
#else
enum {FP = 29, SP = 31, RETURN_ADDRESS = 30};
#endif

#define ENTRY_BYTES_MAX (256 * 1024)
#define FUNCTIONS_MAX (1 << 20)
#define AUGMENTATION_MAX 8
#define REMEMBERED_MAX 8
#define CACHED_RULES 4096

/** DW_EH_PE_ */
enum encoding {
  ABSOLUTE = 0, ULEB128 = 1, UDATA2 = 2, UDATA4 = 3, UDATA8 = 4, SLEB128 = 9, SDATA2 = 10, SDATA4 = 11, SDATA8 = 12,
  PC_RELATIVE = 0x10, DATA_RELATIVE = 0x30,
};

/** DW_CFA_. The last three have an operand in their low six bits. */
enum instruction {
  NOP = 0, ADVANCE_LOC1 = 2, ADVANCE_LOC2, ADVANCE_LOC4, OFFSET_EXTENDED, RESTORE_EXTENDED, UNDEFINED, SAME_VALUE, REGISTER,
  REMEMBER_STATE, RESTORE_STATE, DEF_CFA, DEF_CFA_REGISTER, DEF_CFA_OFFSET, DEF_CFA_EXPRESSION, EXPRESSION,
  OFFSET_EXTENDED_SF, DEF_CFA_SF, DEF_CFA_OFFSET_SF, VAL_OFFSET, VAL_OFFSET_SF, VAL_EXPRESSION,
  NEGATE_RA_STATE = 0x2d, ARGS_SIZE = 0x2e,
  ADVANCE_LOC = 0x40, OFFSET = 0x80, RESTORE = 0xc0,
};

/** DW_OP_ */
enum {DEREF = 6, BREG0 = 0x70};

static const struct place NOWHERE = {UNKNOWN, 0, 0};
static const struct frame_rule BY_FRAME_POINTER = {{FROM_FP, 0, 16}, {FROM_FP, 1, 0}, {FROM_FP, 1, 8}, 1};
static const struct frame_rule OUTERMOST = {{UNKNOWN, 0, 0}, {UNKNOWN, 0, 0}, {UNKNOWN, 0, 0}, 0};

/** An FDE, with what it needs of its CIE. */
struct function {
  uint64_t start, bytes;
  uint64_t code_unit, data_unit;
  int encoding, has_augmentation, is_signal_frame;
  struct reader initial, instructions;
};

struct listed_function {
  uint64_t start, bytes, entry;
};

static uint64_t read_leb128(struct reader *in, int is_signed) {
  uint64_t value = 0;
  for (int shift = 0; shift < 64; shift += 7) {
    uint64_t byte = read_number(in, 1);
    value |= (byte & 127) << shift;
    if (byte & 128) continue;
    return is_signed && (byte & 64) && shift + 7 < 64 ? value | ~0ull << (shift + 7) : value;
  }
  return in->has_failed = 1, 0;
}

static uint64_t read_unsigned(struct reader *in) { return read_leb128(in, 0); }

static uint64_t read_signed(struct reader *in) { return read_leb128(in, 1); }

static struct reader read_block(struct reader *in) { return take(in, read_unsigned(in)); }

static uint64_t read_encoded(struct reader *in, int encoding) {
  uint64_t base = (encoding & 0x70) == PC_RELATIVE ? in->at + in->bias : 0;
  switch (encoding & 15) {
    case ULEB128: return base + read_unsigned(in);
    case SLEB128: return base + read_signed(in);
    case UDATA2: return base + read_number(in, 2);
    case SDATA2: return base + (int16_t)read_number(in, 2);
    case UDATA4: return base + read_number(in, 4);
    case SDATA4: return base + (int32_t)read_number(in, 4);
    case ABSOLUTE:
    case UDATA8:
    case SDATA8: return base + read_number(in, 8);
    default: return in->has_failed = 1, 0;
  }
}

/** A CIE or an FDE, without its length. The length 0 ends the section. */
static struct reader read_entry(struct reader *in) {
  uint64_t bytes = read_number(in, 4);
  if (bytes == 0 || bytes > ENTRY_BYTES_MAX) in->has_failed = 1;
  return take(in, bytes);
}

static int read_cie(struct reader in, struct function *out) {
  char letters[AUGMENTATION_MAX];
  int count = 0;
  if (read_number(&in, 4) != 0) return 0;
  int version = read_number(&in, 1);
  while ((letters[count] = read_number(&in, 1)))
    if (++count == AUGMENTATION_MAX) return 0;
  out->code_unit = read_unsigned(&in);
  out->data_unit = read_signed(&in);
  if ((version == 1 ? read_number(&in, 1) : read_unsigned(&in)) != RETURN_ADDRESS) return 0;
  out->has_augmentation = *letters == 'z';
  if (count > 0 && !out->has_augmentation) return 0;
  struct reader data = out->has_augmentation ? read_block(&in) : in;
  for (int i = 1; i < count; i++) {
    if (letters[i] == 'R') out->encoding = read_number(&data, 1);
    if (letters[i] == 'L') read_number(&data, 1);
    if (letters[i] == 'P') read_encoded(&data, read_number(&data, 1));
    if (letters[i] == 'S') out->is_signal_frame = 1;
  }
  out->initial = in;
  return !in.has_failed && !data.has_failed;
}

/** Reads the entry at this virtual address. 0 if it is no FDE. */
static int read_function(struct module *module, uint64_t entry, struct function *out) {
  struct reader rest = reader_at(module, entry), in = read_entry(&rest);
  uint64_t distance = read_number(&in, 4);
  *out = (struct function){0};
  rest = reader_at(module, entry + 4 - distance);
  if (!distance || !read_cie(read_entry(&rest), out)) return 0;
  out->start = read_encoded(&in, out->encoding);
  out->bytes = read_encoded(&in, out->encoding & 15);
  if (out->has_augmentation) read_block(&in);
  out->instructions = in;
  return !in.has_failed;
}

/** The entry of the last function that starts at or before the address, or 0. */
static uint64_t search_index(struct module *module, uint64_t address) {
  struct reader table = reader_of(module, module->index);
  int version = read_number(&table, 1), of_section = read_number(&table, 1), of_count = read_number(&table, 1);
  /* Every linker writes this encoding. */
  if (version != 1 || read_number(&table, 1) != (DATA_RELATIVE | SDATA4)) return 0;
  read_encoded(&table, of_section);
  uint64_t entry = 0;
  for (uint64_t low = 0, high = (uint32_t)read_encoded(&table, of_count); low < high;) {
    uint64_t middle = (low + high) / 2;
    struct reader row = table;
    take(&row, 8 * middle);
    uint64_t start = module->index.address + read_encoded(&row, SDATA4);
    if (row.has_failed) return 0;
    if (start > address) high = middle;
    else low = middle + 1, entry = module->index.address + read_encoded(&row, SDATA4);
  }
  return entry;
}

static void list_functions(struct module *module) {
  struct reader in = reader_of(module, module->frames);
  struct function it;
  /* No FDE is shorter than this. */
  uint64_t most = module->frames.bytes / 16 < FUNCTIONS_MAX ? module->frames.bytes / 16 : FUNCTIONS_MAX;
  void *list = (void *)sys(SYS_mmap, 0, most * sizeof *module->functions, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  module->frames.bytes = 0;
  if (list == MAP_FAILED) return;
  module->functions = list;
  for (uint64_t i = 0; i < most; i++) {
    uint64_t entry = in.at + in.bias;
    if (read_entry(&in).has_failed) return;
    if (read_function(module, entry, &it)) module->functions[module->function_count++] = (struct listed_function){it.start, it.bytes, entry};
  }
}

static uint64_t search_list(struct module *module, uint64_t address) {
  if (module->frames.bytes) list_functions(module);
  for (uint32_t i = 0; i < module->function_count; i++)
    if (address - module->functions[i].start < module->functions[i].bytes) return module->functions[i].entry;
  return 0;
}

static enum base base_of(uint64_t number) { return number == SP ? FROM_SP : number == FP ? FROM_FP : UNKNOWN; }

/** Only `register + offset`, or the word there. Compilers write that for a function that realigns its stack. */
static struct place read_expression(struct reader *from) {
  struct reader in = read_block(from);
  struct place it = {base_of(read_number(&in, 1) - BREG0), 0, 0};
  it.offset = read_signed(&in);
  it.is_stored = in.at < in.end;
  if (it.is_stored && read_number(&in, 1) != DEREF) return NOWHERE;
  return in.has_failed || in.at < in.end ? NOWHERE : it;
}

/** The table of rules, of which the instructions describe one row after the other. */
struct row {
  uint64_t address;
  struct frame_rule rule, initial;
  struct frame_rule remembered[REMEMBERED_MAX];
  int depth;
};

static void set(struct row *row, uint64_t number, struct place place) {
  if (number == FP) row->rule.fp = place;
  if (number == RETURN_ADDRESS) row->rule.return_address = place;
}

static void restore(struct row *row, uint64_t number) { set(row, number, number == FP ? row->initial.fp : row->initial.return_address); }

static struct place saved_at(uint64_t offset) { return (struct place){FROM_CFA, 1, offset}; }

/** 0 for an instruction that is unknown or impossible. */
static int execute(struct reader *in, const struct function *function, struct row *row) {
  int byte = read_number(in, 1), instruction = byte & 0xc0 ?: byte;
  struct place *cfa = &row->rule.cfa, place;
  uint64_t number;
  switch (instruction) {
    case NOP:
    case NEGATE_RA_STATE: break;
    case ARGS_SIZE: read_unsigned(in); break;
    case ADVANCE_LOC: row->address += (byte & 63) * function->code_unit; break;
    case ADVANCE_LOC1:
    case ADVANCE_LOC2:
    case ADVANCE_LOC4: row->address += read_number(in, 1 << (instruction - ADVANCE_LOC1)) * function->code_unit; break;

    case DEF_CFA:
    case DEF_CFA_SF:
      *cfa = (struct place){base_of(read_unsigned(in)), 0, 0};
      cfa->offset = instruction == DEF_CFA ? read_unsigned(in) : read_signed(in) * function->data_unit;
      break;
    case DEF_CFA_REGISTER: cfa->base = base_of(read_unsigned(in)); break;
    case DEF_CFA_OFFSET: cfa->offset = read_unsigned(in); break;
    case DEF_CFA_OFFSET_SF: cfa->offset = read_signed(in) * function->data_unit; break;
    case DEF_CFA_EXPRESSION: *cfa = read_expression(in); break;

    case OFFSET: set(row, byte & 63, saved_at(read_unsigned(in) * function->data_unit)); break;
    case OFFSET_EXTENDED:
    case OFFSET_EXTENDED_SF:
      number = read_unsigned(in);
      set(row, number, saved_at(read_leb128(in, instruction == OFFSET_EXTENDED_SF) * function->data_unit));
      break;
    case EXPRESSION:
    case VAL_EXPRESSION:
      number = read_unsigned(in);
      place = read_expression(in);
      set(row, number, instruction == EXPRESSION && !place.is_stored ? (struct place){place.base, 1, place.offset} : NOWHERE);
      break;
    case REGISTER:
    case VAL_OFFSET:
    case VAL_OFFSET_SF: set(row, read_unsigned(in), NOWHERE), read_unsigned(in); break;
    case UNDEFINED: set(row, read_unsigned(in), NOWHERE); break;
    case SAME_VALUE: set(row, read_unsigned(in), (struct place){UNCHANGED, 0, 0}); break;
    case RESTORE: restore(row, byte & 63); break;
    case RESTORE_EXTENDED: restore(row, read_unsigned(in)); break;

    case REMEMBER_STATE:
      if (row->depth == REMEMBERED_MAX) return 0;
      row->remembered[row->depth++] = row->rule;
      break;
    case RESTORE_STATE:
      if (row->depth == 0) return 0;
      row->rule = row->remembered[--row->depth];
      break;
    default: return 0;
  }
  return !in->has_failed;
}

/** Each instruction takes at least one byte of an entry. */
static int execute_until(uint64_t address, struct reader in, const struct function *function, struct row *row) {
  while (in.at < in.end && row->address <= address)
    if (!execute(&in, function, row)) return 0;
  return 1;
}

static struct frame_rule find_rule(struct module *module, uint64_t address) {
  struct function it;
  uint64_t entry = module->index.bytes ? search_index(module, address) : search_list(module, address);
  if (!entry || !read_function(module, entry, &it) || address - it.start >= it.bytes) return BY_FRAME_POINTER;
  /* The code that a signal has interrupted did not make the call, and differs in each run. */
  if (it.is_signal_frame) return OUTERMOST;
  struct row row = {.address = it.start, .rule.cfa = NOWHERE};
  if (!execute_until(address, it.initial, &it, &row)) return OUTERMOST;
  row.initial = row.rule;
  return execute_until(address, it.instructions, &it, &row) ? row.rule : OUTERMOST;
}

struct frame_rule rule_at(struct module *module, uint64_t address) {
  static struct cached {
    const struct module *module;
    uint64_t address;
    struct frame_rule rule;
  } cache[CACHED_RULES];
  struct cached *it = cache + mix(module->hash, address) % CACHED_RULES;
  if (it->module != module || it->address != address) *it = (struct cached){module, address, find_rule(module, address)};
  return it->rule;
}
