/* The identity, status and path of a file. */
#pragma once
#include <stdint.h>

#define PAGE 4096
#define PATH_BYTES 4096

struct file_id {
  uint64_t device; /* as st_dev */
  uint64_t ino;
};

#define NO_FILE ((struct file_id){0, 0})

/** The layout of struct statx, which older headers lack. */
struct file {
  uint32_t mask, blksize;
  uint64_t attributes;
  uint32_t nlink, uid, gid;
  uint16_t mode, spare;
  uint64_t ino, size, blocks, attributes_mask;
  struct time {int64_t second; uint32_t ns, spare;} accessed, born, changed, modified;
  uint32_t rdev_major, rdev_minor, dev_major, dev_minor;
  uint64_t more[14];
};

/** statx of `path`, or of `fd` if the path is empty. 0, or -1. */
int look(int fd, const char *path, int flags, struct file *found);
struct file_id id_of(const struct file *file);
int is_same(struct file_id a, struct file_id b);
/** Appends an ID, and returns the new end. */
char *id_text(char *to, struct file_id id);
uint64_t device_number(uint64_t major, uint64_t minor);
/** The path of an open file, with room for one more component; 0 when it has none. */
int path_of(int fd, char *out, int even_unlinked);
uint64_t device_of(const struct file *file);
