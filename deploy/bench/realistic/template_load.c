/*
 * A load generator with one thread, for HTTP and MongoDB's wire protocol on 127.0.0.1. It prints the same JSON as load.lua.
 * Each connection repeats an operation of one or more steps. generator.py describes the steps and their placeholders.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <ctype.h>
#include <err.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { FIELD_BYTES = 8, MESSAGE_BYTES_MAX = 4 << 20, STEPS_MAX = 4, CONNECTIONS_MAX = 256, LATENCIES_MAX = 1 << 22 };
enum { TIMEOUT_MILLIS = 30000, COLLECTION_ITEMS = 100, GROUPS = 1000, KEY_STRIDE = 7919 };

struct bytes {
  char *data;
  size_t size;
};

struct step {
  struct bytes request, marker;
  long markers;
};

struct connection {
  int fd, step;
  int64_t session, operations, key, started_micros;
  struct bytes request, response;
};

static struct step steps[STEPS_MAX];
static struct connection connections[CONNECTIONS_MAX];
static int latencies[LATENCIES_MAX];
static int step_count;
static bool http;
static long keys, next_key, remaining, succeeded, errors, retries;

static int64_t now_micros(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

static struct bytes new_buffer(void) {
  struct bytes buffer = {calloc(MESSAGE_BYTES_MAX + 1, 1), 0};
  if (buffer.data == NULL) err(1, "calloc");
  return buffer;
}

static struct bytes read_file(const char *path) {
  struct bytes content = new_buffer();
  FILE *file = fopen(path, "rb");
  if (file == NULL) err(1, "%s", path);
  content.size = fread(content.data, 1, MESSAGE_BYTES_MAX, file);
  fclose(file);
  return content;
}

static void write_digits(char *field, uint32_t number, unsigned base) {
  for (int i = FIELD_BYTES - 1; i >= 0; i--, number /= base) field[i] = "0123456789abcdef"[number % base];
}

static void fill_placeholder(struct connection *c, char *field) {
  switch (field[1]) {
    case 'R': c->key = lrand48() % keys; break;
    case 'O': c->key = (c->key + KEY_STRIDE) % keys; break;
    case 'N': c->key = next_key++; break;
    case 'C': break;
    case 'K': write_digits(field, c->key, 10); return;
    case 'S': write_digits(field, c->key = next_key++, 10); return;
    case 'G': write_digits(field, lrand48() % GROUPS, 10); return;
    case 'X': write_digits(field, mrand48(), 16); return;
    case 'I': memcpy(field, &c->session, FIELD_BYTES); return;
    case 'T': memcpy(field, &c->operations, FIELD_BYTES); return;
    default: errx(1, "unknown placeholder %.8s", field);
  }
  write_digits(field, c->key / COLLECTION_ITEMS, 10);
}

static void send_request(struct connection *c) {
  c->response.size = 0;
  if (send(c->fd, c->request.data, c->request.size, MSG_NOSIGNAL) != (ssize_t)c->request.size) err(1, "send");
}

static void start_step(struct connection *c, int step) {
  c->step = step;
  c->request.size = steps[step].request.size;
  char *at = memcpy(c->request.data, steps[step].request.data, c->request.size);
  const char *end = at + c->request.size;
  while ((at = memchr(at, '@', end - at)) != NULL && end - at >= FIELD_BYTES) {
    bool is_placeholder = memcmp(at + 2, "######", FIELD_BYTES - 2) == 0;
    if (is_placeholder) fill_placeholder(c, at);
    at += is_placeholder ? FIELD_BYTES : 1;
  }
  send_request(c);
}

static bool start_operation(struct connection *c, int64_t deadline_micros) {
  c->started_micros = now_micros();
  if (c->started_micros >= deadline_micros || remaining-- <= 0) return false;
  c->operations++;
  start_step(c, 0);
  return true;
}

static bool is_complete(struct bytes response) {
  if (!http) {
    uint32_t size;
    memcpy(&size, response.data, sizeof size);
    return response.size >= sizeof size && response.size >= size;
  }
  const char *headers_end = strstr(response.data, "\r\n\r\n");
  if (headers_end == NULL) return false;
  const char *length = strcasestr(response.data, "content-length:");
  if (length == NULL) errx(1, "a response has no Content-Length");
  return response.data + response.size >= headers_end + 4 + atol(length + strlen("content-length:"));
}

static bool contains(struct bytes response, const char *text) {
  return memmem(response.data, response.size, text, strlen(text)) != NULL;
}

static bool is_correct(struct bytes response, const struct step *step) {
  long markers = 0;
  const char *end = response.data + response.size;
  for (const char *at = response.data; (at = memmem(at, end - at, step->marker.data, step->marker.size)) != NULL; at++) markers++;
  return markers == step->markers && (http ? strncmp(response.data, "HTTP/1.1 200", 12) == 0 : !contains(response, "errmsg"));
}

static bool is_throttled(struct bytes response) {
  return contains(response, "ThrottlingException") || contains(response, "ProvisionedThroughputExceededException") ||
         contains(response, "\"UnprocessedItems\":{\"") || contains(response, "\"UnprocessedKeys\":{\"");
}

static void print_response(struct bytes response) {
  fputs("Unexpected response: ", stderr);
  for (size_t i = 0; i < response.size && i < 600; i++) fputc(isprint((unsigned char)response.data[i]) ? response.data[i] : ' ', stderr);
  fputc('\n', stderr);
}

/* Returns whether the connection's operation has ended. */
static bool receive(struct connection *c) {
  ssize_t size = read(c->fd, c->response.data + c->response.size, MESSAGE_BYTES_MAX - c->response.size);
  if (size <= 0) errx(1, "the server closed a connection, or its response is too large");
  c->response.size += size;
  c->response.data[c->response.size] = 0;
  if (!is_complete(c->response)) return false;
  int64_t micros = now_micros() - c->started_micros;
  if (is_correct(c->response, &steps[c->step])) {
    if (c->step + 1 < step_count) {
      start_step(c, c->step + 1);
      return false;
    }
    latencies[succeeded++ % LATENCIES_MAX] = micros;
  } else if (is_throttled(c->response) && micros / 1000 < TIMEOUT_MILLIS) {
    retries++;
    send_request(c);
    return false;
  } else if (errors++ == 0) {
    print_response(c->response);
  }
  return true;
}

static void open_connection(struct connection *c, int port, int poller) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  struct timeval timeout = {.tv_sec = TIMEOUT_MILLIS / 1000};
  struct epoll_event event = {.events = EPOLLIN, .data = {.ptr = c}};
  int on = 1;
  c->fd = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(c->fd, (struct sockaddr *)&address, sizeof address) != 0) err(1, "connect");
  setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(c->fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  epoll_ctl(poller, EPOLL_CTL_ADD, c->fd, &event);
  c->session = now_micros() * CONNECTIONS_MAX + (c - connections);
  c->request = new_buffer();
  c->response = new_buffer();
}

static int compare_ints(const void *a, const void *b) { return *(const int *)a - *(const int *)b; }

static void print_report(long micros) {
  long count = succeeded < LATENCIES_MAX ? succeeded : LATENCIES_MAX;
  qsort(latencies, count, sizeof *latencies, compare_ints);
  if (retries > 0) fprintf(stderr, "%ld throttled requests were sent again\n", retries);
  printf("{\"succeeded\": %ld, \"errors\": %ld, \"micros\": %ld, \"p50\": %d, \"p99\": %d}\n", succeeded, errors, micros,
         latencies[count / 2], latencies[count * 99 / 100]);
}

int main(int argc, char **argv) {
  step_count = (argc - 7) / 3;
  if (step_count < 1 || step_count > STEPS_MAX || atoi(argv[2]) > CONNECTIONS_MAX) {
    errx(2, "usage: PORT CONNECTIONS SECONDS OPERATIONS KEYS FIRST_KEY (REQUEST_FILE MARKER_FILE MARKERS)...");
  }
  int count = atoi(argv[2]), poller = epoll_create1(0), active = 0;
  remaining = atol(argv[4]);
  keys = atol(argv[5]);
  next_key = atol(argv[6]);
  for (int i = 0; i < step_count; i++) {
    steps[i].request = read_file(argv[7 + 3 * i]);
    steps[i].marker = read_file(argv[8 + 3 * i]);
    steps[i].markers = atol(argv[9 + 3 * i]);
  }
  http = strncmp(steps[0].request.data, "POST", 4) == 0;
  srand48(now_micros());
  for (int i = 0; i < count; i++) open_connection(&connections[i], atoi(argv[1]), poller);
  int64_t start = now_micros(), deadline = start + atol(argv[3]) * 1000000;
  for (int i = 0; i < count; i++) active += start_operation(&connections[i], deadline);
  while (active > 0) {
    struct epoll_event events[CONNECTIONS_MAX];
    int ready = epoll_wait(poller, events, CONNECTIONS_MAX, TIMEOUT_MILLIS);
    if (ready == 0) errx(1, "no response within %d ms", TIMEOUT_MILLIS);
    for (int i = 0; i < ready; i++) {
      if (receive(events[i].data.ptr) && !start_operation(events[i].data.ptr, deadline)) active--;
    }
  }
  print_report(now_micros() - start);
  return 0;
}
