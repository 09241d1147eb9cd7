#define _GNU_SOURCE
#include "metadata.h"
#include "attributes.h"
#include "system.h"
#include <stdio.h>
#include <sys/stat.h>

static struct {uint32_t mode, bytes;} head;
static char *path, block[ATTRIBUTES_BYTES];

static int read_entry(void) {
  static size_t capacity;
  if (fread(&head, sizeof head, 1, stdin) != 1 || getdelim(&path, &capacity, 0, stdin) < 0) return 0;
  return head.bytes <= sizeof block && fread(block, 1, head.bytes, stdin) == head.bytes;
}

static int failed(void) {
  perror(path);
  return 1;
}

int print_attributes(void) {
  while (read_entry()) {
    int32_t bytes = read_attributes(path, block);
    if (bytes < 0) return failed();
    fwrite(&bytes, sizeof bytes, 1, stdout);
    fwrite(block, 1, bytes, stdout);
  }
  return fflush(stdout) != 0;
}

int restore_metadata(void) {
  while (read_entry()) {
    int is_special = S_ISSOCK(head.mode) || S_ISFIFO(head.mode), mode = head.mode & 07777;
    if (is_special && mknod(path, head.mode, 0) != 0 && errno != EEXIST) return failed();
    /* Only a writable file can get attributes. */
    if (chmod(path, mode | S_IWUSR) != 0 || replace_attributes(path, block, head.bytes) != 0 || chmod(path, mode) != 0) return failed();
  }
  return 0;
}
