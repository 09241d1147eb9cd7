#pragma once
#include <stdint.h>

/** Whether these arguments of io_uring_setup are those of the ring with which Node.js only batches epoll_ctl. */
int is_epoll_ring_of_node(int thread, uint32_t entries, uint32_t flags);
