#pragma once
#include <linux/audit.h>

#ifdef __x86_64__
#define OWN_ARCH AUDIT_ARCH_X86_64
#else
#define OWN_ARCH AUDIT_ARCH_AARCH64
#endif
/** System calls from this number on belong to the x32 ABI. */
#define X32_CALLS 0x40000000

/** Makes this process and its descendants stop for the tracer at each call that may change a file. 0, or -1. */
int install_filter(int ignores_output);
/** The same for the other calls with which a server can acknowledge a write. */
int filter_sends(void);
/** The same for the calls of routes.h. */
int filter_connections(void);
/** Makes the syncs of this process and its descendants succeed without effect. It needs no tracer. 0, or -1. */
int omit_syncs(void);
/** Starts to trace a process and all that it will start. They are killed if this process dies. 0, or -1. */
int attach(int pid);
/** Journals the calls of the traced processes until the last one has ended. */
void trace(void);
