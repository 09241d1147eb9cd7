#define _GNU_SOURCE
#include "attributes.h"
#include "system.h"

/** XATTR_LIST_MAX */
static char names[65536];

static int is_kept(const char *name) {
  static const char *const prefixes[] = {"user.", "trusted.", "system.posix_acl_", "security.capability"};
  for (unsigned i = 0; i < sizeof prefixes / sizeof *prefixes; i++)
    if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0) return 1;
  return 0;
}

static long list_names(const char *path) {
  long bytes = sys(SYS_listxattr, path, names, sizeof names);
  return bytes < 0 && errno == EOPNOTSUPP ? 0 : bytes;
}

long read_attributes(const char *path, char *block) {
  long listed = list_names(path), used = 0;
  for (char *name = names; name < names + listed; name += strlen(name) + 1) {
    if (!is_kept(name)) continue;
    long value_at = used + strlen(name) + 1 + sizeof(int32_t);
    if (value_at >= ATTRIBUTES_BYTES) return -1;
    int32_t bytes = sys(SYS_getxattr, path, name, block + value_at, ATTRIBUTES_BYTES - value_at);
    if (bytes < 0 && errno == ENODATA) continue;
    if (bytes < 0) return -1;
    *text(block + used, name) = 0;
    memcpy(block + value_at - sizeof bytes, &bytes, sizeof bytes);
    used = value_at + bytes;
  }
  return listed < 0 ? -1 : used;
}

int replace_attributes(const char *path, const char *block, long bytes) {
  long listed = list_names(path);
  for (char *name = names; name < names + listed; name += strlen(name) + 1)
    if (is_kept(name) && sys(SYS_removexattr, path, name) != 0) return -1;
  /* An ACL can take away the permission to set the others, so the names that begin with `s` come last. */
  for (int is_late = 0; is_late < 2; is_late++)
    for (const char *name = block; name < block + bytes;) {
      int32_t value_bytes;
      const char *value = name + strlen(name) + 1 + sizeof value_bytes;
      memcpy(&value_bytes, value - sizeof value_bytes, sizeof value_bytes);
      if ((*name == 's') == is_late && sys(SYS_setxattr, path, name, value, value_bytes, 0) != 0) return -1;
      name = value + value_bytes;
    }
  return listed < 0 ? -1 : 0;
}
