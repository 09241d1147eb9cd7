/* Threads write in the directory, while signal handlers and forked children make calls outside it. */
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#define THREADS 3

static void on_signal(int signal) { unlink("../absent"); }

static void *work(void *fd) {
  for (int i = 0; i < 1000; i++)
    if (write(*(int *)fd, "x", 1) != 1) _exit(2);
  return 0;
}

int main(void) {
  pthread_t threads[THREADS];
  int fd = open("new", O_CREAT | O_WRONLY, 0600), status;
  rename("new", "inside");
  signal(SIGALRM, on_signal);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 2000}, {0, 2000}}, 0);
  for (int i = 0; i < THREADS; i++) pthread_create(threads + i, 0, work, &fd);
  for (int i = 0; i < 50; i++) {
    if (fork() == 0) _exit(unlink("../absent") != -1);
    if (wait(&status) < 0 || status != 0) return 3;
  }
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], 0);
  return 0;
}
