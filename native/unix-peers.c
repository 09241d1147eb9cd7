#define _GNU_SOURCE
#include "unix-peers.h"
#include <stdint.h>
#include <stdio.h>
#include <sys/socket.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>

static void print_peer(struct nlmsghdr *message) {
  struct unix_diag_msg *it = NLMSG_DATA(message);
  long left = message->nlmsg_len - NLMSG_LENGTH(sizeof *it);
  for (struct rtattr *field = (struct rtattr *)(it + 1); RTA_OK(field, left); field = RTA_NEXT(field, left))
    if (field->rta_type == UNIX_DIAG_PEER) printf("%u %u\n", it->udiag_ino, *(uint32_t *)RTA_DATA(field));
}

int print_unix_peers(void) {
  static long buffer[4096];
  struct {
    struct nlmsghdr head;
    struct unix_diag_req body;
  } request = {
    {.nlmsg_len = sizeof request, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP},
    {.sdiag_family = AF_UNIX, .udiag_states = -1, .udiag_show = UDIAG_SHOW_PEER},
  };
  int fd = socket(AF_NETLINK, SOCK_RAW, NETLINK_SOCK_DIAG);
  if (fd < 0 || send(fd, &request, sizeof request, 0) < 0) return 1;
  for (long left; (left = recv(fd, buffer, sizeof buffer, 0)) > 0;)
    for (struct nlmsghdr *it = (struct nlmsghdr *)buffer; NLMSG_OK(it, left); it = NLMSG_NEXT(it, left)) {
      if (it->nlmsg_type == NLMSG_ERROR) return 1;
      if (it->nlmsg_type == NLMSG_DONE) return fflush(stdout) != 0;
      print_peer(it);
    }
  return 1;
}
