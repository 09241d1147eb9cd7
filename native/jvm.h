/* The stack of the calling Java thread. It comes from JVMTI, which needs no agent or flag once the JVM is running. */
#pragma once
#include "stacks.h"

struct java_stack {
  int32_t count;
  struct java_frame {void *method; int64_t location;} frames[FRAMES_MAX]; /* as jvmtiFrameInfo */
};

/**
 * Whether this is a native method of the JDK's file classes. A thread that is within the JVM's own code, as during a heap
 * dump, must not enter it again.
 */
int is_called_by_java(const struct native_stack *stack);
/** Returns a key that is valid in this process, or 0. */
uint64_t find_java_stack(struct java_stack *out);
void name_java_stack(const struct java_stack *stack, struct stack_text *out);
