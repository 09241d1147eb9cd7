#define _GNU_SOURCE
#include "registers.h"
#include "system.h"
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>

#ifdef __x86_64__
#define RESULT rax
#define SECOND rsi
#define THIRD rdx
#else
#define RESULT regs[0]
#define SECOND regs[1]
#define THIRD regs[2]
#endif

static int access_registers(int request, int thread, struct user_regs_struct *registers) {
  return sys(SYS_ptrace, request, thread, NT_PRSTATUS, &((struct iovec){registers, sizeof *registers})) == 0;
}

int get_registers(int thread, struct registers *out) {
  struct user_regs_struct all;
  if (!access_registers(PTRACE_GETREGSET, thread, &all)) return 0;
#ifdef __x86_64__
  *out = (struct registers){all.rip, all.rsp, all.rbp, 0};
#else
  *out = (struct registers){all.pc, all.sp, all.regs[29], all.regs[30]};
#endif
  return 1;
}

void set_call_number(int thread, long number) {
#ifdef __x86_64__
  struct user_regs_struct registers;
  if (!access_registers(PTRACE_GETREGSET, thread, &registers)) return;
  registers.orig_rax = number;
  access_registers(PTRACE_SETREGSET, thread, &registers);
#else
  int value = number;
  sys(SYS_ptrace, PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, &((struct iovec){&value, sizeof value}));
#endif
}

/* seccomp(2): the number -1 skips the call, which then returns what the result register holds. */
void skip_call(int thread, int error) {
  struct user_regs_struct registers;
  set_call_number(thread, -1);
  if (!access_registers(PTRACE_GETREGSET, thread, &registers)) return;
  registers.RESULT = -error;
  access_registers(PTRACE_SETREGSET, thread, &registers);
}

void repeat_call(int thread, long number, long first) {
  struct user_regs_struct registers;
  if (!access_registers(PTRACE_GETREGSET, thread, &registers)) return;
  /* Back to the instruction, with the register that the result has overwritten. */
#ifdef __x86_64__
  (void)first;
  registers.rip -= 2;
  registers.RESULT = number;
#else
  (void)number;
  registers.pc -= 4;
  registers.RESULT = first;
#endif
  access_registers(PTRACE_SETREGSET, thread, &registers);
}

void set_arguments(int thread, long second, long third) {
  struct user_regs_struct registers;
  if (!access_registers(PTRACE_GETREGSET, thread, &registers)) return;
  registers.SECOND = second;
  registers.THIRD = third;
  access_registers(PTRACE_SETREGSET, thread, &registers);
}
