#define _GNU_SOURCE
#include "python.h"
#include "system.h"
#include <linux/ptrace.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/uio.h>

#define STACK_FD 1000000
/** Python cuts each name at 500 characters. */
#define TEXT_BYTES 1024

/** -1 in a usual run. */
static int log_fd(void) {
  static int fd, is_known;
  if (is_known) return fd;
  is_known = 1;
  const char *path = getenv("CHRONIK_PYTHON_STACKS");
  return fd = path ? open(path, O_WRONLY | O_CREAT | O_APPEND, 0600) : -1;
}

static int append(struct python_entry entry, char *text) {
  return writev(log_fd(), (struct iovec[]){{&entry, sizeof entry}, {text, entry.text_bytes}}, 2) > 0;
}

void ask_python(const struct call *call) {
  uint64_t blocked;
  if (log_fd() < 0 || !call->stack) return;
  /* A blocked signal would arrive later, at another line. */
  if (sys(SYS_ptrace, PTRACE_GETSIGMASK, call->thread, sizeof blocked, &blocked) != 0 || blocked >> (SIGURG - 1) & 1) return;
  if (append((struct python_entry){call->thread, 0, call->op.began_ns}, 0)) sys(SYS_tkill, call->thread, SIGURG);
}

int takes_python_text(struct call *call) {
  char text[TEXT_BYTES];
  uint64_t bytes = call->args[2];
  if (call->number != SYS_write || (int)call->args[0] != STACK_FD || log_fd() < 0) return 0;
  if (bytes > 0 && bytes <= sizeof text && read_memory(call, call->args[1], text, bytes)) append((struct python_entry){call->thread, bytes, 0}, text);
  return 1;
}
