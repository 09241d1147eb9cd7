/* For writing seccomp filters. */
#pragma once
#include "tracer.h"
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>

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
