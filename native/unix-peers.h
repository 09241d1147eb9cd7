/* Which Unix sockets are connected. /proc does not say, and Node.js has no netlink. See sock_diag(7). */
#pragma once

/** Prints a line for each connected socket: its inode, and that of its peer. Returns an exit status. */
int print_unix_peers(void);
