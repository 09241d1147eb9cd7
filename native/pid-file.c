#define _GNU_SOURCE
#include "pid-file.h"
#include "system.h"
#include <stdio.h>

static char *file;

void use_pid_file(const char *path) { file = strdup(path); }

void create_pid_file(void) {
  int fd = file ? open(file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600) : -1;
  if (fd < 0) return;
  dprintf(fd, "%d", getpid());
  close(fd);
}

void remove_pid_file(void) {
  if (file) unlink(file);
}
