#define _GNU_SOURCE
#include "routes.h"
#include "system.h"
#include <stdlib.h>

/** The second byte of a proxy's address. */
enum loopback {NOT_LOOPBACK = 0, IPV4 = 4, IPV6 = 6};
/** The kernel accepts an IPv6 address without its scope. */
#define SHORTEST_V6 offsetof(struct sockaddr_in6, sin6_scope_id)

static const uint8_t MAPPED[12] = {[10] = 0xff, 0xff}, ZEROS_16[16];
static char file[PATH_BYTES];
static uint8_t node;

/** It runs first, because a program may clear its environment. */
__attribute__((constructor)) static void read_environment(void) {
  const char *path = getenv("CHRONIK_ROUTES_FILE"), *digits = getenv("CHRONIK_ROUTES_NODE");
  if (!path || !digits || strlen(path) >= sizeof file) return;
  text(file, path);
  while (*digits) node = 10 * node + *digits++ - '0';
}

int has_routes(void) { return node != 0; }

/** The other port of the route that has this one, or 0. A node has no route to itself. */
LARGE_FRAME static uint16_t counterpart(uint16_t port, int is_bound) {
  struct route routes[ROUTES];
  int fd = sys(SYS_openat, AT_FDCWD, file, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return 0;
  long count = sys(SYS_read, fd, routes, sizeof routes) / (long)sizeof *routes;
  sys(SYS_close, fd);
  for (struct route *it = routes; it < routes + count; it++)
    if (port == (is_bound ? it->bound_port : it->proxy_port) && __builtin_bswap16(it->node) != node)
      return is_bound ? it->proxy_port : it->bound_port;
  return 0;
}

/** Returns the length of an IPv4 or IPv6 address, and 0 for any other. */
static int read_address(struct call *call, uint32_t bytes, union address *out) {
  *out = (union address){.v6 = {0}};
  if (bytes < sizeof out->v4 || !read_memory(call, call->args[1], out, bytes < sizeof *out ? bytes : sizeof *out)) return 0;
  if (out->v4.sin_family == AF_INET) return sizeof out->v4;
  return out->v6.sin6_family == AF_INET6 && bytes >= SHORTEST_V6 ? sizeof out->v6 : 0;
}

/** Its four bytes, if it is an IPv4 address or a mapped one. */
static uint8_t *ipv4_of(union address *it) {
  if (it->v4.sin_family == AF_INET) return (uint8_t *)&it->v4.sin_addr;
  return memcmp(&it->v6.sin6_addr, MAPPED, sizeof MAPPED) == 0 ? it->v6.sin6_addr.s6_addr + sizeof MAPPED : 0;
}

/** The kernel takes 0.0.0.0 and :: for the loopback addresses. */
static enum loopback loopback_of(union address *it) {
  const uint8_t *v4 = ipv4_of(it), *v6 = it->v6.sin6_addr.s6_addr;
  if (v4) return memcmp(v4, "\177\0\0\1", 4) == 0 || memcmp(v4, ZEROS_16, 4) == 0 ? IPV4 : NOT_LOOPBACK;
  return memcmp(v6, ZEROS_16, 15) == 0 && v6[15] <= 1 ? IPV6 : NOT_LOOPBACK;
}

/** A UDP socket can be connected too. Unlike getsockopt, this works for another process. */
static int is_tcp(struct call *call) {
  char path[PROC_BYTES], protocol[32] = {0};
  int fd = call->args[0];
  if (fd < 0) return 0;
  sys(SYS_getxattr, in_proc(path, call->thread, "fd/", fd), "system.sockprotoname", protocol, sizeof protocol - 1);
  return strstr(protocol, "TCP") != 0;
}

int redirected(struct call *call, union address *to) {
  int bytes = has_routes() ? read_address(call, call->args[2], to) : 0;
  enum loopback host = bytes ? loopback_of(to) : NOT_LOOPBACK;
  uint16_t port = host ? counterpart(to->v4.sin_port, 1) : 0;
  if (!port || !is_tcp(call)) return 0;
  if (host == IPV6) memcpy(&to->v6.sin6_addr, MAPPED, sizeof MAPPED);
  memcpy(ipv4_of(to), (uint8_t[]){127, host, 0, node}, 4);
  to->v4.sin_port = port;
  return bytes;
}

LARGE_FRAME static void note_bypass(uint16_t port) {
  char path[sizeof file + 32];
  *number(text(number(text(text(path, file), ".direct."), node), "."), port) = 0;
  int fd = sys(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (fd >= 0) sys(SYS_close, fd);
}

int must_repeat(struct call *call, long result) {
  union address to;
  if (result != -ENETUNREACH) return 0;
  if (read_address(call, call->args[2], &to)) note_bypass(__builtin_bswap16(to.v4.sin_port));
  return 1;
}

uint32_t peer_capacity(struct call *call) {
  uint32_t bytes;
  return has_routes() && read_memory(call, call->args[2], &bytes, sizeof bytes) ? bytes : 0;
}

void restore_peer(struct call *call, uint32_t capacity) {
  union address peer;
  uint32_t stored = peer_capacity(call);
  if (stored > capacity) stored = capacity;
  uint8_t *v4 = read_address(call, stored, &peer) ? ipv4_of(&peer) : 0;
  if (!v4 || v4[0] != 127 || (v4[1] != IPV4 && v4[1] != IPV6) || v4[2] != 0 || v4[3] != node) return;
  if (!(peer.v4.sin_port = counterpart(peer.v4.sin_port, 0))) return;
  if (v4[1] == IPV6 && peer.v6.sin6_family == AF_INET6) peer.v6.sin6_addr = (struct in6_addr)IN6ADDR_LOOPBACK_INIT;
  else memcpy(v4, "\177\0\0\1", 4);
  write_memory(call, call->args[1], &peer, stored);
}
