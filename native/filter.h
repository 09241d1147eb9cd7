/* The seccomp filters, and macros for writing them. */
#pragma once
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>

#ifdef __x86_64__
#define OWN_ARCH AUDIT_ARCH_X86_64
#else
#define OWN_ARCH AUDIT_ARCH_AARCH64
#endif
/** System calls from this number on belong to the x32 ABI. */
#define X32_CALLS 0x40000000

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define SKIP_UNLESS(test, value, count) BPF_JUMP(BPF_JMP | test | BPF_K, value, 0, count)
#define STOP BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE)
#define PASS BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define STOP_AT(value) SKIP_UNLESS(BPF_JEQ, value, 1), STOP
#define OMIT(call) SKIP_UNLESS(BPF_JEQ, call, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | 0)
#define STOP_WITH(call, argument, flags) SKIP_UNLESS(BPF_JEQ, call, 4), LOAD(args[argument]), SKIP_UNLESS(BPF_JSET, flags, 1), STOP, PASS

/** Adds a filter for this process and its descendants. 0, or -1. */
int install(struct sock_fprog program);
#define INSTALL(rules) install((struct sock_fprog){sizeof rules / sizeof *rules, rules})

/** Makes this process and its descendants stop for the tracer at each call that may change a file. 0, or -1. */
int install_filter(int ignores_output);
/** The same for the other calls with which a server can acknowledge a write. */
int filter_sends(void);
/** The same for reads, and for the opens that change nothing. */
int filter_reads(void);
/** The same for the calls of routes.h. */
int filter_connections(void);
/** Makes the syncs of this process and its descendants succeed without effect. It needs no tracer. 0, or -1. */
int omit_syncs(void);
