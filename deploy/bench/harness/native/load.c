/*
 * A load generator with one thread, for servers on 127.0.0.1. load.py describes its settings and placeholders.
 * It keeps its connections while it is paused. It reads these commands, and exits at the end of its input:
 *
 *   run RATE COUNT  Starts RATE operations per second, or with 0 as many as the clients can. Stops after COUNT, unless that is 0.
 *   report          Prints the counters as JSON, and resets them.
 *   pause           Starts no more operations, and reports once all have ended. Reaching COUNT does the same.
 */
#define _GNU_SOURCE
#include "load.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <err.h>
#include <errno.h>
#include <math.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { FIELD_BYTES = 8, COLLECTION_ITEMS = 100, GROUPS = 1000, KEY_STRIDE = 7919, TEMPLATES_MAX = 256, PORTS_MAX = 16 };
enum { READ_BYTES_MIN = 4096, SMALL_RESPONSE_BYTES = 4096, SWEEP_MICROS = 10000, BACKOFF_MICROS = 25000, BACKOFF_DOUBLINGS_MAX = 8 };
enum { BUCKETS_PER_DOUBLING = 64, BUCKETS = 32 * BUCKETS_PER_DOUBLING, EVENTS_MAX = 256, PRINTED_BYTES_MAX = 500 };
enum { CONNECT_MICROS = 60000000 };

static struct {
  long started, succeeded, failed, skipped, throttled, timeouts, faults, bytes, longest_micros, longest_gap_micros;
  long latencies[BUCKETS];
} counters;

static enum { PAUSED, RUNNING, DRAINING } phase;
static struct buffer templates[TEMPLATES_MAX], marker;
static struct client *clients, **idle;
static long client_count, idle_count, streams, template_count, keys, next_key, markers, attempts, timeout_micros, remaining;
static int64_t last_success_micros;
static double rate, due_micros;
static SSL_CTX *tls_context;
static int poller;

const char *setting(const char *name) {
  const char *value = getenv(name);
  if (value == NULL) errx(2, "%s is not set", name);
  return value;
}

static int64_t now_micros(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

static void *allocated(void *memory) {
  if (memory == NULL) errx(1, "out of memory");
  return memory;
}

static void reserve(struct buffer *buffer, size_t more) {
  if (buffer->size + more < buffer->capacity) return;
  buffer->capacity = 2 * (buffer->size + more) + 1;
  buffer->data = allocated(realloc(buffer->data, buffer->capacity));
}

void append(struct buffer *buffer, const void *data, size_t size) {
  reserve(buffer, size);
  memcpy(buffer->data + buffer->size, data, size);
  buffer->size += size;
  buffer->data[buffer->size] = 0;
}

bool contains(const char *data, size_t size, const char *text) { return memmem(data, size, text, strlen(text)) != NULL; }

static void write_digits(char *field, uint32_t number, unsigned base) {
  for (int i = FIELD_BYTES - 1; i >= 0; i--, number /= base) field[i] = "0123456789abcdef"[number % base];
}

static void fill_placeholder(const struct client *client, char *field) {
  static long key;
  switch (field[1]) {
    case 'R': key = lrand48() % keys; break;
    case 'O': key = (key + KEY_STRIDE) % keys; break;
    case 'N': key = next_key++; break;
    case 'C': break;
    case 'K': write_digits(field, key, 10); return;
    case 'G': write_digits(field, lrand48() % GROUPS, 10); return;
    case 'X': write_digits(field, mrand48(), 16); return;
    case 'I': memcpy(field, &client->session, FIELD_BYTES); return;
    case 'T': memcpy(field, &client->operations, FIELD_BYTES); return;
    default: errx(1, "unknown placeholder %.8s", field);
  }
  write_digits(field, key / COLLECTION_ITEMS, 10);
}

static void fill_request(struct client *client) {
  static long turn;
  const struct buffer *template = &templates[turn++ % template_count];
  client->request.size = 0;
  append(&client->request, template->data, template->size);
  char *at = client->request.data;
  const char *end = at + template->size;
  while ((at = memchr(at, '@', end - at)) != NULL && end - at >= FIELD_BYTES) {
    bool is_placeholder = memcmp(at + 2, "######", FIELD_BYTES - 2) == 0;
    if (is_placeholder) fill_placeholder(client, at);
    at += is_placeholder ? FIELD_BYTES : 1;
  }
}

static void release(struct client *client) {
  client->state = IDLE;
  idle[idle_count++] = client;
}

/* Backs off exponentially with full jitter, as the AWS SDKs do. */
static void retry(struct client *client) {
  if (client->attempt >= attempts) {
    counters.failed++;
    release(client);
    return;
  }
  int doublings = client->attempt <= BACKOFF_DOUBLINGS_MAX ? client->attempt - 1 : BACKOFF_DOUBLINGS_MAX;
  client->state = BACKING_OFF;
  client->deadline_micros = now_micros() + lrand48() % ((long)BACKOFF_MICROS << doublings);
}

static void record_fault(const char *text, size_t size) {
  static bool printed;
  counters.faults++;
  if (printed) return;
  printed = true;
  fputs("The generator's first failed attempt: ", stderr);
  if (size > PRINTED_BYTES_MAX) size = PRINTED_BYTES_MAX;
  for (size_t i = 0; i < size; i++) fputc(isprint((unsigned char)text[i]) ? text[i] : ' ', stderr);
  fputc('\n', stderr);
}

/* Searching every large response would take CPU from the servers, so one of the last correct response's size is accepted. */
static bool has_expected_content(const char *response, size_t size) {
  static size_t correct_size;
  if (size > SMALL_RESPONSE_BYTES && size == correct_size) return true;
  long found = 0;
  for (const char *at = response; (at = memmem(at, response + size - at, marker.data, marker.size)) != NULL; at++) found++;
  if (found == markers) correct_size = size;
  return found == markers;
}

static void record_gap(int64_t now) {
  if (now - last_success_micros > counters.longest_gap_micros) counters.longest_gap_micros = now - last_success_micros;
}

void complete(struct client *client, enum outcome outcome, const char *response, size_t size) {
  if (client->state != SENT) return; /* such as a timeout response on an idle connection */
  if (outcome == SUCCEEDED && has_expected_content(response, size)) {
    int64_t now = now_micros(), micros = now - client->started_micros;
    counters.succeeded++;
    counters.bytes += size;
    counters.latencies[(int)fmin(BUCKETS - 1, BUCKETS_PER_DOUBLING * log2(1 + micros))]++;
    if (micros > counters.longest_micros) counters.longest_micros = micros;
    record_gap(now);
    last_success_micros = now;
    release(client);
    return;
  }
  if (outcome == THROTTLED || contains(response, size, "\"UnprocessedItems\":{\"") || contains(response, size, "\"UnprocessedKeys\":{\"")) {
    counters.throttled++;
  } else {
    record_fault(response, size);
  }
  retry(client);
}

static void disconnect(struct connection *connection, bool timed_out) {
  static const char reason[] = "the connection was refused or closed";
  protocol_close(connection);
  SSL_free(connection->tls);
  ERR_clear_error();
  close(connection->socket);
  connection->tls = NULL;
  connection->socket = connection->input.size = connection->output.size = 0;
  for (struct client *client = connection->clients; client < connection->clients + streams; client++) {
    if (client->state != SENT) continue;
    if (timed_out) counters.timeouts++;
    else record_fault(reason, strlen(reason));
    retry(client);
  }
}

/* Does not wait. The first write fails if the connection does, and starts the TLS handshake. */
static void open_connection(struct connection *connection) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(connection->port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, .data = {.ptr = connection}};
  int on = 1;
  connection->socket = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  if (connection->socket < 0) err(1, "socket");
  connection->opening = true;
  setsockopt(connection->socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  (void)connect(connection->socket, (struct sockaddr *)&address, sizeof address);
  if (epoll_ctl(poller, EPOLL_CTL_ADD, connection->socket, &event) != 0) err(1, "epoll_ctl");
  if (tls_context == NULL) return;
  connection->tls = allocated(SSL_new(tls_context));
  SSL_set_fd(connection->tls, connection->socket);
  SSL_set_connect_state(connection->tls);
}

static bool would_block(const struct connection *connection, long result) {
  if (connection->tls == NULL) return result < 0 && errno == EAGAIN;
  int error = SSL_get_error(connection->tls, result);
  return error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE;
}

/* The timeout of the first request starts after the handshakes, which take long when one thread opens thousands of connections. */
static void finish_opening(struct connection *connection) {
  connection->opening = false;
  for (struct client *client = connection->clients; client < connection->clients + streams; client++) {
    if (client->state == SENT) client->deadline_micros = now_micros() + timeout_micros;
  }
}

static void flush(struct connection *connection) {
  struct buffer *output = &connection->output;
  while (output->size > 0) {
    long count = connection->tls ? SSL_write(connection->tls, output->data, output->size) : write(connection->socket, output->data, output->size);
    if (count <= 0) {
      if (!would_block(connection, count)) disconnect(connection, false);
      return;
    }
    if (connection->opening) finish_opening(connection);
    output->size -= count;
    memmove(output->data, output->data + count, output->size);
  }
}

static void receive(struct connection *connection, bool closing) {
  struct buffer *input = &connection->input;
  for (bool more = true; more;) {
    reserve(input, READ_BYTES_MIN);
    long room = input->capacity - input->size - 1;
    long count = connection->tls ? SSL_read(connection->tls, input->data + input->size, room) : read(connection->socket, input->data + input->size, room);
    if (count <= 0) {
      if (!would_block(connection, count)) disconnect(connection, false);
      return;
    }
    input->size += count;
    input->data[input->size] = 0;
    protocol_receive(connection);
    more = closing || count == room || (connection->tls && (input->size > 0 || SSL_has_pending(connection->tls)));
  }
}

static void start_attempt(struct client *client) {
  client->attempt++;
  client->state = SENT;
  if (client->connection->socket == 0) open_connection(client->connection);
  client->deadline_micros = now_micros() + (client->connection->opening ? CONNECT_MICROS : timeout_micros);
  protocol_send(client);
}

/* Takes idle clients in reverse order of their return, so that a light load uses few connections, as a pool does. */
static void start_operations(int64_t now) {
  struct connection *unflushed = NULL;
  for (long turns = rate > 0 ? INT32_MAX : idle_count; turns > 0 && phase == RUNNING; turns--) {
    if (rate > 0 && due_micros > now) break;
    int64_t started = rate > 0 ? due_micros : now;
    if (rate > 0) due_micros += 1e6 / rate;
    if (idle_count == 0) {
      counters.skipped++;
      continue;
    }
    struct client *client = idle[--idle_count];
    if (unflushed != NULL && unflushed != client->connection) flush(unflushed);
    unflushed = client->connection;
    client->started_micros = started;
    client->attempt = 0;
    client->operations++;
    counters.started++;
    fill_request(client);
    start_attempt(client);
    if (--remaining == 0) phase = DRAINING;
  }
  if (unflushed != NULL) flush(unflushed);
}

static void check_deadlines(int64_t now) {
  for (struct client *client = clients; client < clients + client_count; client++) {
    if (client->state == IDLE || client->deadline_micros > now) continue;
    if (client->state == SENT) {
      receive(client->connection, false); /* A response that this thread has not read yet is no timeout. */
      if (client->state == SENT) disconnect(client->connection, true);
    } else {
      start_attempt(client);
      flush(client->connection);
    }
  }
}

static double percentile_millis(double share) {
  long seen = 0;
  for (int bucket = 0; bucket < BUCKETS; bucket++) {
    seen += counters.latencies[bucket];
    if (seen > 0 && seen >= share * counters.succeeded) return (exp2((bucket + 0.5) / BUCKETS_PER_DOUBLING) - 1) / 1e3;
  }
  return 0;
}

static void report(void) {
  record_gap(now_micros());
  printf("{\"started\":%ld,\"succeeded\":%ld,\"failed\":%ld,\"skipped\":%ld,\"throttled\":%ld,\"timeouts\":%ld,\"faults\":%ld,\"response_bytes\":%ld,"
         "\"p50_ms\":%f,\"p99_ms\":%f,\"longest_ms\":%f,\"longest_gap_ms\":%f}\n",
         counters.started, counters.succeeded, counters.failed, counters.skipped, counters.throttled, counters.timeouts, counters.faults,
         counters.bytes, percentile_millis(0.5), percentile_millis(0.99), counters.longest_micros / 1e3, counters.longest_gap_micros / 1e3);
  fflush(stdout);
  memset(&counters, 0, sizeof counters);
}

static void read_command(void) {
  char line[100];
  if (fgets(line, sizeof line, stdin) == NULL) exit(0);
  if (sscanf(line, "run %lf %ld", &rate, &remaining) == 2) {
    due_micros = now_micros();
    if (phase == PAUSED) last_success_micros = due_micros;
    phase = RUNNING;
  } else if (strcmp(line, "report\n") == 0) {
    report();
  } else if (strcmp(line, "pause\n") == 0) {
    phase = DRAINING;
  } else {
    errx(2, "unknown command %s", line);
  }
}

/* Reads a length of four bytes, and then that many bytes. */
static bool read_record(FILE *file, struct buffer *record) {
  uint32_t size;
  if (fread(&size, sizeof size, 1, file) != 1) return false;
  reserve(record, size);
  record->size = fread(record->data, 1, size, file);
  return true;
}

static void read_settings(void) {
  FILE *file = fopen(setting("RECORDS"), "rb");
  if (file == NULL) err(1, "RECORDS");
  read_record(file, &marker);
  while (template_count < TEMPLATES_MAX && read_record(file, &templates[template_count])) template_count++;
  fclose(file);
  if (template_count == 0 || marker.size == 0) errx(2, "RECORDS needs a marker and a request");
  client_count = atol(setting("CLIENTS"));
  streams = atol(setting("STREAMS"));
  keys = atol(setting("KEYS"));
  markers = atol(setting("MARKERS"));
  attempts = atol(setting("ATTEMPTS"));
  timeout_micros = atof(setting("TIMEOUT_SECONDS")) * 1e6;
  if (*setting("CA") == 0) return;
  tls_context = allocated(SSL_CTX_new(TLS_client_method()));
  if (SSL_CTX_load_verify_locations(tls_context, setting("CA"), NULL) != 1) errx(1, "cannot read %s", setting("CA"));
  SSL_CTX_set_verify(tls_context, SSL_VERIFY_PEER, NULL);
  SSL_CTX_set_mode(tls_context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_read_ahead(tls_context, 1);
}

static void create_clients(void) {
  int ports[PORTS_MAX] = {0}, port_count = 0;
  for (char *rest = (char *)setting("PORTS"); *rest != 0 && port_count < PORTS_MAX;) ports[port_count++] = strtol(rest, &rest, 10);
  if (port_count == 0 || streams < 1 || client_count % streams != 0) errx(2, "needs PORTS, and CLIENTS must be a multiple of STREAMS");
  struct connection *connections = allocated(calloc(client_count / streams, sizeof *connections));
  clients = allocated(calloc(client_count, sizeof *clients));
  idle = allocated(calloc(client_count, sizeof *idle));
  for (long i = 0; i < client_count; i++) {
    connections[i / streams] = (struct connection){.port = ports[i / streams % port_count], .clients = &clients[i - i % streams]};
    clients[i] = (struct client){.connection = &connections[i / streams], .session = now_micros() * client_count + i};
    release(&clients[i]);
  }
}

static void handle_events(int timeout_millis) {
  struct epoll_event events[EVENTS_MAX];
  int count = epoll_wait(poller, events, EVENTS_MAX, timeout_millis);
  for (int i = 0; i < count; i++) {
    struct connection *connection = events[i].data.ptr;
    if (connection == NULL) {
      read_command();
      continue;
    }
    if (events[i].events != EPOLLOUT) receive(connection, events[i].events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR));
    flush(connection);
  }
}

static int wait_millis(void) {
  if (phase == PAUSED) return -1;
  if (phase == RUNNING && rate > 0) return fmin(SWEEP_MICROS, fmax(0, due_micros - now_micros() + 999)) / 1000;
  return SWEEP_MICROS / 1000;
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  setvbuf(stdin, NULL, _IONBF, 0); /* so that epoll sees every unread command */
  srand48(now_micros());
  read_settings();
  create_clients();
  poller = epoll_create1(0);
  if (epoll_ctl(poller, EPOLL_CTL_ADD, STDIN_FILENO, &(struct epoll_event){.events = EPOLLIN}) != 0) err(1, "standard input");
  for (int64_t checked_micros = 0;;) {
    handle_events(wait_millis());
    int64_t now = now_micros();
    start_operations(now);
    if (now - checked_micros >= SWEEP_MICROS) check_deadlines(checked_micros = now);
    if (phase == DRAINING && idle_count == client_count) {
      phase = PAUSED;
      report();
    }
  }
}
