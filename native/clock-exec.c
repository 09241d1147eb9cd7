#define _GNU_SOURCE
#include "clock-exec.h"
#include "clock-file.h"
#include "clock-waits.h"
#include "system.h"
#include <elf.h>
#include <signal.h>
#include <stddef.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/user.h>
#include <sys/wait.h>

#define SYSCALL_INSTRUCTION 0x050f
#define CODE_SEGMENT_64 0x33
/** A program maps only the part of the file that the vDSO reads. */
#define MAPPED_BYTES (VDSO_BYTES + offsetof(struct shared_clock, last_node))
/** The supervisor sets this variable for each node. */
#define NODE_VARIABLE "CHRONIK_NODE_CLOCK="

/** A process that makes system calls on the tracer's behalf. */
struct guest {
  int process;
  struct user_regs_struct registers; /* at the program's first instruction */
  int end_status;
  int postponed_signal;
};

/** Runs to the next start or end of a system call. Signals are blocked, so only SIGSTOP and SIGKILL can arrive. */
static int step(struct guest *it) {
  for (int status; !it->end_status;) {
    sys(SYS_ptrace, PTRACE_SYSCALL, it->process);
    if (waitpid(it->process, &status, __WALL) < 0) status = SIGKILL;
    if (!WIFSTOPPED(status)) it->end_status = status ? status : SIGKILL;
    else if (WSTOPSIG(status) == (SIGTRAP | 0x80)) return 1;
    else if (WSTOPSIG(status) == SIGSTOP) it->postponed_signal = SIGSTOP;
    /* A SIGCONT causes this event. */
    else if (status >> 16 == PTRACE_EVENT_STOP) it->postponed_signal = 0;
  }
  return 0;
}

static long call_in(struct guest *it, long number, long a, long b, long c, long d, long e, long f) {
  struct user_regs_struct r = it->registers;
  r.rax = number, r.rdi = a, r.rsi = b, r.rdx = c, r.r10 = d, r.r8 = e, r.r9 = f;
  sys(SYS_ptrace, PTRACE_SETREGS, it->process, 0, &r);
  return step(it) && step(it) && sys(SYS_ptrace, PTRACE_GETREGS, it->process, 0, &r) == 0 ? (long)r.rax : -1;
}

/** The address of the clock file in the process, or a negative number. */
static long map_clock_in(struct guest *it) {
  char path[PROC_BYTES] = {0};
  long code, at = it->registers.rip, path_at = it->registers.rsp - sizeof path;
  in_proc(path, getpid(), "fd/", CLOCK_FD);
  if (!write_thread(it->process, path_at, path, sizeof path) || sys(SYS_ptrace, PTRACE_PEEKTEXT, it->process, at, &code) != 0) return -1;
  if (sys(SYS_ptrace, PTRACE_POKETEXT, it->process, at, SYSCALL_INSTRUCTION) != 0) return -1;
  long fd = call_in(it, SYS_open, path_at, O_RDONLY, 0, 0, 0, 0);
  /* Pages of a private mapping show the changes of the file, until the process itself writes to them. */
  long address = fd < 0 ? -1 : call_in(it, SYS_mmap, 0, MAPPED_BYTES, PROT_READ | PROT_EXEC, MAP_PRIVATE, fd, 0);
  if (fd >= 0) call_in(it, SYS_close, fd, 0, 0, 0, 0, 0);
  sys(SYS_ptrace, PTRACE_POKETEXT, it->process, at, code);
  sys(SYS_ptrace, PTRACE_SETREGS, it->process, 0, &it->registers);
  return address;
}

/** Where `clock_gettime` is within the kernel's vDSO, which is the same file in every process. */
static long offset_of_gettime(void) {
  static long offset;
  if (offset) return offset;
  /* Unlike getauxval, this file names the kernel's vDSO even if this process has the substitute. */
  Elf64_auxv_t entry = {0};
  int fd = open("/proc/self/auxv", O_RDONLY);
  while (read(fd, &entry, sizeof entry) == sizeof entry && entry.a_type != AT_SYSINFO_EHDR) continue;
  close(fd);
  if (entry.a_type != AT_SYSINFO_EHDR) return 0;
  const char *base = (const char *)entry.a_un.a_val;
  const Elf64_Ehdr *header = (const Elf64_Ehdr *)base;
  const Elf64_Shdr *sections = (const Elf64_Shdr *)(base + header->e_shoff);
  for (const Elf64_Shdr *table = sections; table < sections + header->e_shnum; table++) {
    if (table->sh_type != SHT_DYNSYM) continue;
    const Elf64_Sym *symbols = (const Elf64_Sym *)(base + table->sh_offset);
    const char *names = base + sections[table->sh_link].sh_offset;
    for (size_t n = 0; n < table->sh_size / sizeof *symbols; n++)
      if (strcmp(names + symbols[n].st_name, "__vdso_clock_gettime") == 0) offset = symbols[n].st_value;
  }
  return offset;
}

static uint64_t word_at(int process, uint64_t address) {
  uint64_t word = 0;
  read_thread(process, address, &word, sizeof word);
  return word;
}

/** The stack of a new program has the number of its arguments, their addresses, those of its variables, and the auxiliary vector. */
static uint64_t variables_at(const struct guest *it) { return it->registers.rsp + 8 * (word_at(it->process, it->registers.rsp) + 2); }

/** Returns the address of the auxiliary vector. */
static uint64_t read_variables(const struct guest *it, int *is_node) {
  char name[sizeof NODE_VARIABLE - 1];
  int has_node = shared_clock->threads[it->process].node != 0;
  uint64_t at = variables_at(it);
  for (uint64_t variable; (variable = word_at(it->process, at)); at += 8)
    if (!has_node && read_thread(it->process, variable, name, sizeof name) && memcmp(name, NODE_VARIABLE, sizeof name) == 0) *is_node = 1;
  return at + 8;
}

static int replace_vdso(struct guest *it) {
  int is_node = 0;
  uint64_t entry = read_variables(it, &is_node);
  for (uint64_t type; (type = word_at(it->process, entry)) != AT_SYSINFO_EHDR; entry += sizeof(Elf64_auxv_t))
    if (type == AT_NULL) return 0;
  long address = offset_of_gettime() ? map_clock_in(it) : -1;
  if (address < 0) return 0;
  if (is_node) add_node(it->process);
  long arguments = address + VDSO_BYTES - sizeof(struct vdso_arguments);
  return sys(SYS_ptrace, PTRACE_POKETEXT, it->process, arguments, word_at(it->process, entry + 8) + offset_of_gettime()) == 0 &&
         sys(SYS_ptrace, PTRACE_POKETEXT, it->process, arguments + 8, shared_clock->threads[it->process].node) == 0 &&
         sys(SYS_ptrace, PTRACE_POKETEXT, it->process, arguments + 16, VDSO_MARK) == 0 &&
         write_thread(it->process, entry + 8, &address, sizeof address);
}

int install_vdso(int process) {
  struct guest it = {.process = process};
  uint64_t blocked, all = -1;
  if (sys(SYS_ptrace, PTRACE_GETSIGMASK, process, sizeof blocked, &blocked) != 0) return 0;
  sys(SYS_ptrace, PTRACE_SETSIGMASK, process, sizeof all, &all);
  int is_installed = step(&it) && sys(SYS_ptrace, PTRACE_GETREGS, process, 0, &it.registers) == 0 && it.registers.cs == CODE_SEGMENT_64 &&
                     replace_vdso(&it);
  if (it.end_status) return it.end_status;
  /* This fails if the process is being killed, which may also be why the installation has failed. */
  int is_alive = sys(SYS_ptrace, PTRACE_SETSIGMASK, process, sizeof blocked, &blocked) == 0;
  shared_clock->threads[process].has_kernel_time = !is_installed;
  if (is_alive && !is_installed) {
    require_real_time(process, "could not be given the clock");
    /* It may be started again. Its time would then be behind the others' by all that was skipped in between. */
    shared_clock->cannot_skip = 1;
  }
  if (it.postponed_signal) kill(process, it.postponed_signal);
  return 0;
}
