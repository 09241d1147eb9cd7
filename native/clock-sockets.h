/* Finds out whether a connection waits for one of TCP's own timers, which are not on the clock. */
#pragma once

/** Whether the kernel lists its TCP sockets for this process. */
int can_list_sockets(void);
/**
 * Whether a process on the clock has something to send that only the passing of real time will release: data behind a
 * delayed ACK or a cork, or a SYN that must be repeated. Data that waits for its receiver to read does not count.
 */
int waits_for_tcp_timer(void);
