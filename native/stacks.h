/*
 * The stacks of a trace. Each has a key, and is stored as a STACK record before the first operation that has it. Key 0
 * stands for no stack; that is all that a failure causes.
 *
 * The data of the record is a list of frames, the innermost first. Each is three texts that end with a null byte: the
 * path of a module, an empty text and an address; or a Java method with its class, the source file and a line, which is
 * 0 if it is not known.
 */
#pragma once
#include "unwind.h"

/** Frames that do not fit are left out. */
#define STACK_BYTES (16 * 1024)

struct stack_text {
  uint64_t bytes;
  char data[STACK_BYTES];
};

int wants_stacks(void);

/**
 * Unwinds into `out`, without the innermost frames in the library itself, and returns the key. Thread 0 is the calling
 * one. Only one thread at a time may call it.
 */
uint64_t find_native_stack(int thread, struct registers from, struct native_stack *out);
void name_native_stack(const struct native_stack *stack, struct stack_text *out);
void add_frame(struct stack_text *to, const char *name, const char *file, uint64_t position);

int is_stored(uint64_t key);
/** Only for an operation that is being recorded: other callers may not write the trace. Returns the key, or 0. */
uint64_t store_stack(uint64_t key, const struct stack_text *stack);
