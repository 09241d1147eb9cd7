#define _GNU_SOURCE
#include "modules.h"
#include "system.h"
#include <elf.h>

#define MODULES_MAX 2048
#define PATHS_BYTES (512 * 1024)
#define BLOCK_BYTES 1024
#define BLOCKS 64
#define HEADERS_MAX 256

static struct module modules[MODULES_MAX];
static int module_count;

static struct block {
  const struct module *module;
  uint64_t number;
  long bytes;
  unsigned char data[BLOCK_BYTES];
} blocks[BLOCKS];

static const struct module *open_module;
static int open_fd;

struct module *module_named(const char *path, uint64_t ino) {
  static char paths[PATHS_BYTES];
  static size_t used;
  for (struct module *it = modules; it < modules + module_count; it++)
    if (it->ino == ino && strcmp(it->path, path) == 0) return it;
  size_t bytes = strlen(path) + 1;
  if (module_count == MODULES_MAX || bytes > PATHS_BYTES - used) return 0;
  struct module *it = modules + module_count++;
  it->path = memcpy(paths + used, path, bytes);
  it->ino = ino;
  for (size_t i = 0; i < bytes; i++) it->hash = mix(it->hash, path[i]);
  used += bytes;
  return it;
}

void close_module(void) {
  if (open_module && open_fd >= 0) sys(SYS_close, open_fd);
  open_module = 0;
}

/** -1 if the file does not have that byte. */
static int byte_at(const struct module *it, uint64_t offset) {
  uint64_t number = offset / BLOCK_BYTES;
  struct block *block = blocks + (number + it->hash) % BLOCKS;
  if (block->module != it || block->number != number) {
    if (open_module != it) {
      close_module();
      /* The name may be that of a named pipe by now. */
      open_fd = sys(SYS_openat, AT_FDCWD, it->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
      open_module = it;
    }
    block->bytes = sys(SYS_pread64, open_fd, block->data, BLOCK_BYTES, number * BLOCK_BYTES);
    block->module = block->bytes > 0 ? it : 0;
    block->number = number;
  }
  return (long)(offset % BLOCK_BYTES) < block->bytes ? block->data[offset % BLOCK_BYTES] : -1;
}

uint64_t read_number(struct reader *in, int bytes) {
  uint64_t value = 0;
  for (int i = 0; i < bytes; i++) {
    int byte = in->has_failed || in->at >= in->end ? -1 : byte_at(in->module, in->at++);
    if (byte < 0) return in->has_failed = 1, 0;
    value |= (uint64_t)byte << 8 * i;
  }
  return value;
}

struct reader take(struct reader *in, uint64_t bytes) {
  if (in->at > in->end || bytes > in->end - in->at) in->has_failed = 1;
  struct reader part = *in;
  if (!in->has_failed) part.end = in->at += bytes;
  return part;
}

struct reader reader_of(struct module *it, struct region region) {
  return (struct reader){it, region.offset, region.offset + region.bytes, region.address - region.offset, 0};
}

struct reader reader_at(struct module *it, uint64_t address) {
  for (const struct region *segment = it->segments; segment < it->segments + it->segment_count; segment++) {
    if (address - segment->address >= segment->bytes) continue;
    struct reader in = reader_of(it, *segment);
    take(&in, address - segment->address);
    return in;
  }
  return (struct reader){.has_failed = 1};
}

static int read_bytes(struct module *it, uint64_t offset, void *out, size_t bytes) {
  struct reader in = reader_of(it, (struct region){offset, bytes, 0});
  for (size_t i = 0; i < bytes; i++) ((char *)out)[i] = read_number(&in, 1);
  return !in.has_failed;
}

/** `gcc -static` writes no .eh_frame_hdr, so only the section headers say where .eh_frame is. */
static void find_frames(struct module *it, const Elf64_Ehdr *head) {
  static const char wanted[] = ".eh_frame";
  char name[sizeof wanted];
  Elf64_Shdr names, section;
  if (!read_bytes(it, head->e_shoff + head->e_shstrndx * sizeof names, &names, sizeof names)) return;
  for (int i = 0; i < head->e_shnum && i < HEADERS_MAX; i++) {
    if (!read_bytes(it, head->e_shoff + i * sizeof section, &section, sizeof section)) return;
    if (read_bytes(it, names.sh_offset + section.sh_name, name, sizeof name) && strncmp(name, wanted, sizeof name) == 0)
      it->frames = (struct region){section.sh_offset, section.sh_size, section.sh_addr};
  }
}

static void read_headers(struct module *it) {
  Elf64_Ehdr head;
  Elf64_Phdr segment;
  /* It is tried again later: the process may only have had no free descriptor. */
  if (!read_bytes(it, 0, &head, sizeof head)) return;
  it->has_headers = 1;
  if (strncmp((char *)head.e_ident, ELFMAG, SELFMAG) != 0 || head.e_ident[EI_CLASS] != ELFCLASS64) return;
  for (int i = 0; i < head.e_phnum && i < HEADERS_MAX; i++) {
    if (!read_bytes(it, head.e_phoff + i * sizeof segment, &segment, sizeof segment)) break;
    struct region region = {segment.p_offset, segment.p_filesz, segment.p_vaddr};
    if (segment.p_type == PT_GNU_EH_FRAME) it->index = region;
    if (segment.p_type == PT_LOAD && it->segment_count < SEGMENTS_MAX) it->segments[it->segment_count++] = region;
  }
  if (!it->index.bytes) find_frames(it, &head);
}

uint64_t address_of(struct module *it, uint64_t offset) {
  if (!it->has_headers) read_headers(it);
  for (const struct region *segment = it->segments; segment < it->segments + it->segment_count; segment++)
    if (offset - segment->offset < segment->bytes) return segment->address + (offset - segment->offset);
  return 0;
}
