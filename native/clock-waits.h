/* The system calls in which a thread waits, and their timeouts. */
#pragma once
#include "clock.h"

#define NO_TIMEOUT INT64_MAX

enum timeout_form { MILLISECONDS, TIMESPEC, TIMEVAL, OF_SOCKET };

struct wait {
  enum timeout_form form;
  int argument;    /* the one with the timeout, or with the socket */
  int is_absolute; /* a point in time on `clock`, and not a duration */
  clockid_t clock;
  int result;      /* of the call after a timeout, or REPEAT_WITHOUT_WAIT */
  int is_private;  /* only a thread of the same process can end it early */
};

/** The call also clears its sets of descriptors, so the kernel must produce the result. */
#define REPEAT_WITHOUT_WAIT 1

/** Returns 0 for a call that does not wait for a timer, a lock or input. */
int describe_wait(long call, const uint64_t *arguments, struct wait *out);
/** The timeout that the arguments of a thread's call give, or NO_TIMEOUT. */
int64_t timeout_ns(int thread, const struct wait *wait, const uint64_t *arguments);

int read_thread(int thread, uint64_t address, void *out, size_t bytes);
int write_thread(int thread, uint64_t address, const void *from, size_t bytes);
