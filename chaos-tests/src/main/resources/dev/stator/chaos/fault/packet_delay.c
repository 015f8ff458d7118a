/*
 * Usage: packet_delay TUN DEVICE MILLISECONDS
 * Creates a TUN device, and sends each IPv4 packet that is routed to it through DEVICE after a
 * delay. It replaces netem, which many kernels lack. Prints "ready" when the device exists.
 */
#include <fcntl.h>
#include <net/if.h>
#include <linux/if_tun.h>
#include <netinet/ip.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { MTU = 1500, CAPACITY = 4096 };

static struct packet {
  long long due_micros;
  ssize_t length;
  union {
    struct ip header;
    char bytes[MTU];
  };
} queue[CAPACITY];

static long long now_micros(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

int main(int count, char **arguments) {
  struct ifreq tun = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  strncpy(tun.ifr_name, arguments[1], IFNAMSIZ - 1);
  int in = open("/dev/net/tun", O_RDWR);
  int out = socket(AF_INET, SOCK_RAW | SOCK_NONBLOCK, IPPROTO_RAW);
  if (in < 0 || out < 0 || ioctl(in, TUNSETIFF, &tun) != 0 ||
      setsockopt(out, SOL_SOCKET, SO_BINDTODEVICE, arguments[2], strlen(arguments[2])) != 0) {
    perror("packet_delay");
    return 1;
  }
  puts("ready");
  fflush(stdout);
  for (unsigned head = 0, tail = 0;;) {
    struct packet *first = &queue[head % CAPACITY], *next = &queue[tail % CAPACITY];
    long long wait_micros = first->due_micros - now_micros();
    struct pollfd readable = {tail - head < CAPACITY ? in : -1, POLLIN};
    if (head != tail && wait_micros <= 0) {
      struct sockaddr_in to = {.sin_family = AF_INET, .sin_addr = first->header.ip_dst};
      sendto(out, first->bytes, first->length, 0, (struct sockaddr *)&to, sizeof to);
      head++;
    } else if (poll(&readable, 1, head == tail ? -1 : (wait_micros + 999) / 1000) > 0) {
      if ((next->length = read(in, next->bytes, MTU)) < 0) {
        return 1;
      }
      next->due_micros = now_micros() + atoi(arguments[3]) * 1000LL;
      tail += next->header.ip_v == 4;
    }
  }
}
