/* Reads and changes the registers of a traced thread that is stopped before or after a system call. */
#pragma once
#include "unwind.h"

/** 0 if the thread has been killed. */
int get_registers(int thread, struct registers *out);

/** Before the call: it is not made, and fails with this error number. */
void skip_call(int thread, int error);
/** Before the call: replaces its number. */
void set_call_number(int thread, long number);
/** After the call: it is made again. */
void repeat_call(int thread, long number, long first);
/** Sets the second and third arguments. The program expects their old values after the call. */
void set_arguments(int thread, long second, long third);
