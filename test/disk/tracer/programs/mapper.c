/* mapper OFFSET FILE...   maps each file as code, and calls the function at that offset, which makes a directory. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static void make(const char *name) {
  errno = 0;
  if (mkdir(name, 0700) != 0 || errno) exit(2);
}

int main(int count, char **words) {
  char name[16];
  for (int i = 2; i < count; i++) {
    int fd = open(words[i], O_RDONLY);
    char *code = mmap(0, lseek(fd, 0, SEEK_END), PROT_READ | PROT_EXEC, MAP_PRIVATE, fd, 0);
    close(fd);
    sprintf(name, "%d", i - 2);
    ((void (*)(void *, const char *))(code + atol(words[1])))(make, name);
  }
  return 0;
}
