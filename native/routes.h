/*
 * Sends a node's TCP connections to the bound ports of other nodes through chronik's proxies.
 *
 * CHRONIK_ROUTES_FILE names an array of `struct route`, and CHRONIK_ROUTES_NODE is the number of this node. The file is
 * read at each call, because nodes are added and removed. src/cluster/supervisor/links/routes.ts writes it.
 *
 * A connection of node N to 127.0.0.1 goes to 127.4.0.N, and one to ::1 goes to 127.6.0.N. These addresses tell the
 * proxy where a connection comes from, even if it is already closed, and tell getpeername what the program asked for.
 */
#pragma once
#include "caller.h"
#include <netinet/in.h>

#define ROUTES 1024

/** All in network byte order. */
struct route {
  uint16_t node, bound_port, proxy_port;
};

union address {
  struct sockaddr_in v4;
  struct sockaddr_in6 v6;
};

int has_routes(void);
/** Before a connect: the length of the address to use instead, or 0 if the call stays as it is. */
int redirected(struct call *call, union address *to);
/**
 * Whether a redirected connect must be repeated with the program's address: a socket that is IPv6-only, or bound to
 * ::1, cannot reach 127/8. It then creates the file CHRONIK_ROUTES_FILE.direct.NODE.PORT, which shows the bypass.
 */
int must_repeat(struct call *call, long result);
/** Before a getpeername: the size of the program's buffer. */
uint32_t peer_capacity(struct call *call);
/** After a successful one: replaces the address of a proxy with the one that the program has connected to. */
void restore_peer(struct call *call, uint32_t capacity);

/** Each source of calls implements it, like `read_memory`. */
int write_memory(struct call *call, long address, const void *from, size_t bytes);
