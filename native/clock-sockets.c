#define _GNU_SOURCE
#include "clock-sockets.h"
#include "clock-threads.h"
#include "system.h"
#include <dirent.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/tcp.h>
#include <sys/socket.h>

/* The kernel's numbers of the states in which a socket can have something to send. */
enum { ESTABLISHED = 1, SYN_SENT = 2, FIN_WAIT_1 = 4, CLOSE_WAIT = 8, LAST_ACK = 9 };
#define SENDING_STATES (1 << ESTABLISHED | 1 << SYN_SENT | 1 << FIN_WAIT_1 | 1 << CLOSE_WAIT | 1 << LAST_ACK)
#define RESPONSE_BYTES 32768

static int has_socket(int process, long inode) {
  char path[PROC_BYTES], wanted[PROC_BYTES], target[PROC_BYTES];
  ssize_t bytes = text(number(text(wanted, "socket:["), inode), "]") - wanted;
  DIR *list = opendir(in_proc(path, process, "fd", -1));
  if (!list) return 0;
  int is_found = 0;
  for (struct dirent *entry; !is_found && (entry = readdir(list));)
    is_found = readlinkat(dirfd(list), entry->d_name, target, sizeof target) == bytes && memcmp(target, wanted, bytes) == 0;
  closedir(list);
  return is_found;
}

/** The fields that an older kernel lacks are zero. */
static struct tcp_info info_of(const struct nlmsghdr *message) {
  struct tcp_info info = {0};
  int left = NLMSG_PAYLOAD(message, sizeof(struct inet_diag_msg));
  struct rtattr *it = (void *)((char *)NLMSG_DATA(message) + NLMSG_ALIGN(sizeof(struct inet_diag_msg)));
  for (; RTA_OK(it, left); it = RTA_NEXT(it, left))
    if (it->rta_type == INET_DIAG_INFO) memcpy(&info, RTA_DATA(it), RTA_PAYLOAD(it) < sizeof info ? RTA_PAYLOAD(it) : sizeof info);
  return info;
}

static int is_waiting(const struct nlmsghdr *message) {
  const struct inet_diag_msg *it = NLMSG_DATA(message);
  struct tcp_info info = info_of(message);
  int is_held_back = info.tcpi_notsent_bytes > 0 && (info.tcpi_unacked > 0 || info.tcpi_snd_wnd >= info.tcpi_notsent_bytes);
  return (is_held_back || it->idiag_state == SYN_SENT) && is_any_process(has_socket, it->idiag_inode);
}

/** Returns -1 if the kernel gives no list. This form of the request covers IPv4 and IPv6 in one pass. */
static int count_waiting(void) {
  static int channel = -1;
  static struct nlmsghdr response[RESPONSE_BYTES / sizeof(struct nlmsghdr)];
  struct {
    struct nlmsghdr header;
    struct inet_diag_req body;
  } request = {
    {.nlmsg_len = sizeof request, .nlmsg_type = TCPDIAG_GETSOCK, .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP},
    {.idiag_states = SENDING_STATES, .idiag_ext = 1 << (INET_DIAG_INFO - 1)},
  };
  if (channel < 0) channel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (send(channel, &request, sizeof request, 0) < 0) return -1;
  int count = 0;
  for (long left; (left = recv(channel, response, sizeof response, 0)) > 0;)
    for (struct nlmsghdr *it = response; NLMSG_OK(it, (unsigned long)left); it = NLMSG_NEXT(it, left)) {
      if (it->nlmsg_type == NLMSG_ERROR || it->nlmsg_type == NLMSG_DONE) return *(int *)NLMSG_DATA(it) < 0 ? -1 : count;
      count += is_waiting(it);
    }
  return -1;
}

int can_list_sockets(void) { return count_waiting() >= 0; }

int waits_for_tcp_timer(void) { return count_waiting() != 0; }
