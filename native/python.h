/*
 * The stacks of Python, for a run with CHRONIK_PYTHON_STACKS. After an operation, the tracer sends SIGURG to its thread.
 * In Python, the handler of hooks/sitecustomize.py then writes the thread's stack to a descriptor that is not open.
 * Other programs ignore that signal.
 *
 * The variable names a file, to which the tracer appends entries. One without text begins the stack of an operation.
 * The next ones of the same thread are the pieces of that stack. Python writes none while another thread writes its own.
 */
#pragma once
#include "caller.h"

struct python_entry {
  uint32_t thread, text_bytes;
  uint64_t began_ns; /* of the operation, if there is no text */
};

/** After a call that was recorded with a stack, while its thread is stopped. */
void ask_python(const struct call *call);
/** Before a call. 1: it is a piece of a stack, and may go on to fail by itself. */
int takes_python_text(struct call *call);
