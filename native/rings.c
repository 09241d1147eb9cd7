#define _GNU_SOURCE
#include "rings.h"
#include "system.h"
#include <elf.h>
#include <sys/mman.h>

/* libuv, uv__platform_loop_init in src/unix/linux.c. Its ring for files, off by default, has 64 entries and SQPOLL. */
#define EPOLL_RING_ENTRIES 256
#define NO_INDEX_ARRAY (1u << 16) /* IORING_SETUP_NO_SQARRAY */

static int is_within(uint64_t at, uint64_t bytes, uint64_t size) { return at <= size && bytes <= size - at; }

/** Whether the names of an executable's dynamic symbols and libraries contain this text. */
static int has_dynamic_name(const char *file, uint64_t size, const char *name) {
  const Elf64_Ehdr *head = (const void *)file;
  if (size < sizeof *head || !is_within(head->e_shoff, head->e_shnum * sizeof(Elf64_Shdr), size)) return 0;
  const Elf64_Shdr *sections = (const void *)(file + head->e_shoff);
  for (const Elf64_Shdr *it = sections; it < sections + head->e_shnum; it++)
    if (it->sh_type == SHT_STRTAB && (it->sh_flags & SHF_ALLOC) && is_within(it->sh_offset, it->sh_size, size))
      return memmem(file + it->sh_offset, it->sh_size, name, strlen(name)) != 0;
  return 0;
}

/** Whatever its file is called, Node.js exports the interface for addons, or links the library that does. */
static int runs_node(int thread) {
  char path[PROC_BYTES];
  int fd = sys(SYS_openat, AT_FDCWD, in_proc(path, thread, "exe", -1), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return 0;
  long size = sys(SYS_lseek, fd, 0, SEEK_END);
  const char *file = (const char *)sys(SYS_mmap, 0, size, PROT_READ, MAP_PRIVATE, fd, 0);
  sys(SYS_close, fd);
  if (file == MAP_FAILED) return 0;
  int is_node = has_dynamic_name(file, size, "node_module_register") || has_dynamic_name(file, size, "libnode.so.");
  sys(SYS_munmap, file, size);
  return is_node;
}

int is_epoll_ring_of_node(int thread, uint32_t entries, uint32_t flags) {
  return entries == EPOLL_RING_ENTRIES && !(flags & ~NO_INDEX_ARRAY) && runs_node(thread);
}
