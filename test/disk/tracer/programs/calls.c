/* Each mkdir is named after what it tests. Functions end with a barrier, so that none makes a tail call. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define FUNCTION __attribute__((noinline, noipa))
#define BARRIER __asm__ volatile("" ::: "memory")

FUNCTION void inner(const char *name) { mkdir(name, 0700); BARRIER; }
FUNCTION void outer(const char *name) { inner(name); BARRIER; }
FUNCTION void *in_thread(void *name) { outer(name); return 0; }
FUNCTION void on_signal(int signal) { outer("signal"); BARRIER; }
FUNCTION void recurse(int depth) { depth ? recurse(depth - 1) : outer("deep"); BARRIER; }

FUNCTION void realigned(int bytes) {
  __attribute__((aligned(64))) char aligned[64] = "realigned";
  outer(memcpy(alloca(bytes), aligned, bytes));
  BARRIER;
}

/** Calls `call(outer, name)` of a library. */
FUNCTION void through(const char *path, const char *name) {
  void *library = dlopen(path, RTLD_NOW);
  ((void (*)(void *, const char *))dlsym(library, "call"))(outer, name);
  dlclose(library);
}

int main(int count, char **words) {
  pthread_t thread;
  if (count == 1) return outer("exec"), 0;
  for (volatile int i = 0; i < 2; i++) outer((const char *[]){"first", "second"}[i]);
  pthread_create(&thread, 0, in_thread, "thread");
  pthread_join(thread, 0);
  signal(SIGUSR1, on_signal);
  raise(SIGUSR1);
  recurse(1000);
  realigned(16);
  if (count > 3) through(words[2], "one library"), through(words[3], "another library");
  return execl(words[1], words[1], (char *)0);
}
