#define _GNU_SOURCE
#include "jvm.h"
#include "system.h"

/* Before glibc 2.34 it is in libdl, which every JVM has loaded. */
extern void *dlsym(void *library, const char *name) __attribute__((weak));

/* The interfaces are tables of functions. Their specifications fix these positions, so the build needs no JDK. */
typedef void *const *interface;
#define CALL(it, position, ...) ((int (*)(interface *, TYPES_##position))(*(it))[position])(it, __VA_ARGS__)
enum {GET_ENV = 6};           /* of JavaVM */
enum {DELETE_LOCAL_REF = 23}; /* of JNIEnv */
enum {
  DEALLOCATE = 46, GET_CLASS_SIGNATURE = 47, GET_SOURCE_FILE_NAME = 49, GET_METHOD_NAME = 63, GET_METHOD_DECLARING_CLASS = 64,
  GET_LINE_NUMBER_TABLE = 69, GET_STACK_TRACE = 103, ADD_CAPABILITIES = 141,
};
#define TYPES_GET_ENV interface **, int32_t
#define TYPES_DELETE_LOCAL_REF void *
#define TYPES_DEALLOCATE void *
#define TYPES_GET_CLASS_SIGNATURE void *, char **, char **
#define TYPES_GET_SOURCE_FILE_NAME void *, char **
#define TYPES_GET_METHOD_NAME void *, char **, char **, char **
#define TYPES_GET_METHOD_DECLARING_CLASS void *, void **
#define TYPES_GET_LINE_NUMBER_TABLE void *, int32_t *, struct line **
#define TYPES_GET_STACK_TRACE void *, int32_t, int32_t, struct java_frame *, int32_t *
#define TYPES_ADD_CAPABILITIES const uint32_t *

#define JNI_VERSION 0x00010006
#define JVMTI_VERSION 0x30010200
#define CAN_GET_SOURCE_FILE_NAME (1 << 11)
#define CAN_GET_LINE_NUMBERS (1 << 12)
#define METHOD_BYTES 1024

struct line {
  int64_t start;
  int32_t number;
};

static interface *machine, *tool;

static int is_named(const struct module *module, const char *name) {
  size_t bytes = strlen(module->path), wanted = strlen(name);
  return bytes >= wanted && strcmp(module->path + bytes - wanted, name) == 0;
}

int is_called_by_java(const struct native_stack *stack) {
  for (int i = 0; i < stack->count; i++)
    if (!is_named(stack->frames[i].module, "/libjava.so") && !is_named(stack->frames[i].module, "/libnio.so")) return 0;
  return stack->count > 0 && stack->ends_in_generated_code;
}

/** It fails until the JVM has started. Two threads may both connect, which is harmless. */
static int connect_to_jvm(void) {
  interface *found, *own;
  int32_t count = 0;
  if (__atomic_load_n(&tool, __ATOMIC_ACQUIRE)) return 1;
  int (*list)(interface **, int32_t, int32_t *) = dlsym ? dlsym(0, "JNI_GetCreatedJavaVMs") : 0;
  if (!list || list(&found, 1, &count) != 0 || count < 1 || CALL(found, GET_ENV, &own, JVMTI_VERSION) != 0) return 0;
  const uint32_t capabilities[4] = {CAN_GET_SOURCE_FILE_NAME | CAN_GET_LINE_NUMBERS};
  CALL(own, ADD_CAPABILITIES, capabilities);
  machine = found;
  __atomic_store_n(&tool, own, __ATOMIC_RELEASE);
  return 1;
}

uint64_t find_java_stack(struct java_stack *out) {
  uint64_t key = 0;
  if (!connect_to_jvm() || CALL(tool, GET_STACK_TRACE, 0, 0, FRAMES_MAX, out->frames, &out->count) != 0) return 0;
  for (int i = 0; i < out->count; i++) key = mix(mix(key, (uintptr_t)out->frames[i].method), out->frames[i].location);
  return key;
}

static int line_of(struct java_frame frame) {
  struct line *lines, nearest = {-1, 0};
  int32_t count;
  if (CALL(tool, GET_LINE_NUMBER_TABLE, frame.method, &count, &lines) != 0) return 0;
  for (int i = 0; i < count; i++)
    if (lines[i].start <= frame.location && lines[i].start > nearest.start) nearest = lines[i];
  CALL(tool, DEALLOCATE, lines);
  return nearest.number;
}

/** `Ljava/io/File;` and `delete` give `java.io.File.delete`. */
static void add_method(struct stack_text *to, const char *signature, const char *method, const char *file, int line) {
  char name[METHOD_BYTES];
  /* A hidden class, such as that of a lambda, has an address after a dot. Java's own stack traces omit it too. */
  if (strlen(signature) < 3 || memchr(signature, '.', strlen(signature)) || strlen(signature) + strlen(method) >= sizeof name) return;
  char *end = text(name, signature + 1);
  for (char *c = name; c < end; c++)
    if (*c == '/' || *c == ';') *c = '.';
  *text(end, method) = 0;
  add_frame(to, name, file, line);
}

void name_java_stack(const struct java_stack *stack, struct stack_text *out) {
  interface *thread;
  if (CALL(machine, GET_ENV, &thread, JNI_VERSION) != 0) return;
  for (const struct java_frame *frame = stack->frames; frame < stack->frames + stack->count; frame++) {
    char *signature = 0, *method = 0, *file = 0;
    void *owner;
    if (CALL(tool, GET_METHOD_DECLARING_CLASS, frame->method, &owner) != 0) continue;
    CALL(tool, GET_CLASS_SIGNATURE, owner, &signature, 0);
    CALL(tool, GET_METHOD_NAME, frame->method, &method, 0, 0);
    CALL(tool, GET_SOURCE_FILE_NAME, owner, &file);
    if (signature && method) add_method(out, signature, method, file ?: "", line_of(*frame));
    CALL(tool, DEALLOCATE, signature), CALL(tool, DEALLOCATE, method), CALL(tool, DEALLOCATE, file);
    CALL(thread, DELETE_LOCAL_REF, owner);
  }
}
