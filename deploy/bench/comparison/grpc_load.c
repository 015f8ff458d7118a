// A single-threaded load generator for etcd's gRPC API that costs about as much CPU as wrk.
//
// usage: grpc_load PORT put|get CONNECTIONS STREAMS_PER_CONNECTION SECONDS KEYS VALUE_BYTES RUN_ID
//
// It connects to 127.0.0.1, uses the same keys as load.lua and prints the same JSON line.
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum {
  KEY_BYTES = 9,
  UNIQUE_PREFIX_BYTES = 20,
  POOL_BYTES = 100000,
  GRPC_PREFIX_BYTES = 5,
  BUFFER_BYTES = 256 << 10,
  WINDOW_BYTES = 64 << 20,
  LATENCY_MICROS_MAX = 10000000,
};

struct connection {
  int socket;
  nghttp2_session *session;
  bool awaits_writable;
  size_t unsent;
  uint8_t output[BUFFER_BYTES];
};

// One client, which has one call in flight at all times.
struct client {
  uint8_t *request;
  size_t request_bytes, sent_bytes, response_bytes;
  bool status_ok;
  long started_micros;
};

static bool is_put;
static long keys, value_bytes, run_id, submitted, succeeded, errors;
static uint8_t *pool;
static uint32_t latency_counts[LATENCY_MICROS_MAX + 1];
static long latency_micros_max;
static int poller;

static long now_micros(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

static void *allocate(size_t bytes) {
  void *memory = calloc(1, bytes);
  if (!memory) err(1, "calloc");
  return memory;
}

// Writes the tag and length of a protobuf field of type bytes.
static uint8_t *begin_field(uint8_t *out, int number, size_t length) {
  *out++ = number << 3 | 2;
  for (; length > 127; length >>= 7) *out++ = (length & 127) | 128;
  *out++ = length;
  return out;
}

// Writes the key as the gateway decodes it: 12 decimal digits, read as base64, where '0' is 52.
static uint8_t *write_key(uint8_t *out, long key) {
  for (int group = 2; group >= 0; group--) {
    uint32_t bits = 0;
    for (int digit = 0; digit < 4; digit++, key /= 10) bits |= (52 + key % 10) << 6 * digit;
    for (int byte = 0; byte < 3; byte++) out[3 * group + byte] = bits >> (16 - 8 * byte);
  }
  return out + KEY_BYTES;
}

// Encodes a PutRequest or a RangeRequest. Both have the key in field 1.
static void encode_request(struct client *client) {
  uint8_t *message = client->request + GRPC_PREFIX_BYTES;
  uint8_t *end = write_key(begin_field(message, 1, KEY_BYTES), random() % keys);
  if (is_put) {
    end = begin_field(end, 2, value_bytes);
    sprintf((char *)end, "%010ld%010ld", run_id, ++submitted);
    memcpy(end + UNIQUE_PREFIX_BYTES, pool + random() % POOL_BYTES, value_bytes - UNIQUE_PREFIX_BYTES);
    end += value_bytes;
  }
  uint32_t length = htonl(end - message);
  memcpy(client->request + 1, &length, sizeof length);
  client->request_bytes = end - client->request;
}

// nghttp2 fixes the signatures of the callbacks.
#pragma GCC diagnostic ignored "-Wunused-parameter"

static ssize_t read_request(nghttp2_session *session, int32_t stream, uint8_t *buffer, size_t capacity, uint32_t *flags,
                            nghttp2_data_source *source, void *connection) {
  struct client *client = source->ptr;
  size_t count = client->request_bytes - client->sent_bytes;
  if (count > capacity) count = capacity;
  memcpy(buffer, client->request + client->sent_bytes, count);
  client->sent_bytes += count;
  if (client->sent_bytes == client->request_bytes) *flags |= NGHTTP2_DATA_FLAG_EOF;
  return count;
}

static nghttp2_nv header(const char *name, const char *value) {
  return (nghttp2_nv){(uint8_t *)name, (uint8_t *)value, strlen(name), strlen(value), NGHTTP2_NV_FLAG_NONE};
}

static void start_call(nghttp2_session *session, struct client *client) {
  *client = (struct client){.request = client->request, .started_micros = now_micros()};
  encode_request(client);
  nghttp2_nv headers[] = {
      header(":method", "POST"),
      header(":scheme", "http"),
      header(":authority", "127.0.0.1"),
      header(":path", is_put ? "/etcdserverpb.KV/Put" : "/etcdserverpb.KV/Range"),
      header("content-type", "application/grpc"),
      header("te", "trailers"),
  };
  nghttp2_data_provider body = {.source.ptr = client, .read_callback = read_request};
  int stream = nghttp2_submit_request(session, NULL, headers, sizeof headers / sizeof *headers, &body, client);
  if (stream < 0) errx(1, "cannot start a call: %s", nghttp2_strerror(stream));
}

static int on_header(nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name, size_t name_bytes,
                     const uint8_t *value, size_t bytes, uint8_t flags, void *connection) {
  struct client *client = nghttp2_session_get_stream_user_data(session, frame->hd.stream_id);
  if (strcmp((const char *)name, "grpc-status") == 0) client->status_ok = strcmp((const char *)value, "0") == 0;
  return 0;
}

static int on_data(nghttp2_session *session, uint8_t flags, int32_t stream, const uint8_t *data, size_t bytes,
                   void *connection) {
  struct client *client = nghttp2_session_get_stream_user_data(session, stream);
  client->response_bytes += bytes;
  return 0;
}

// Counts a finished call and starts the next. A read that found nothing is shorter than a value.
static int on_close(nghttp2_session *session, int32_t stream, uint32_t error, void *connection) {
  struct client *client = nghttp2_session_get_stream_user_data(session, stream);
  long micros = now_micros() - client->started_micros;
  bool complete = client->response_bytes > (size_t)(is_put ? GRPC_PREFIX_BYTES : value_bytes);
  if (error == NGHTTP2_NO_ERROR && client->status_ok && complete && micros <= LATENCY_MICROS_MAX) {
    succeeded++;
    latency_counts[micros]++;
    if (micros > latency_micros_max) latency_micros_max = micros;
  } else {
    errors++;
  }
  start_call(session, client);
  return 0;
}

// Collects frames, so that a request takes one write.
static ssize_t buffer_output(nghttp2_session *session, const uint8_t *data, size_t bytes, int flags, void *user) {
  struct connection *connection = user;
  if (bytes > BUFFER_BYTES - connection->unsent) return NGHTTP2_ERR_WOULDBLOCK;
  memcpy(connection->output + connection->unsent, data, bytes);
  connection->unsent += bytes;
  return bytes;
}

static void watch(struct connection *connection, int operation, bool writable) {
  struct epoll_event event = {.events = EPOLLIN | (writable ? EPOLLOUT : 0), .data.ptr = connection};
  if (epoll_ctl(poller, operation, connection->socket, &event) < 0) err(1, "epoll_ctl");
  connection->awaits_writable = writable;
}

static void flush(struct connection *connection) {
  while (true) {
    int result = nghttp2_session_send(connection->session);
    if (result < 0) errx(1, "cannot send: %s", nghttp2_strerror(result));
    if (connection->unsent == 0) break;
    ssize_t count = send(connection->socket, connection->output, connection->unsent, MSG_NOSIGNAL);
    if (count < 0 && errno == EAGAIN) break;
    if (count < 0) err(1, "send");
    connection->unsent -= count;
    memmove(connection->output, connection->output + count, connection->unsent);
  }
  if (connection->awaits_writable != (connection->unsent > 0)) watch(connection, EPOLL_CTL_MOD, connection->unsent > 0);
}

static void receive(struct connection *connection) {
  static uint8_t input[BUFFER_BYTES];
  ssize_t count = read(connection->socket, input, sizeof input);
  if (count < 0 && errno == EAGAIN) return;
  if (count < 0) err(1, "read");
  if (count == 0) errx(1, "etcd closed a connection");
  ssize_t result = nghttp2_session_mem_recv(connection->session, input, count);
  if (result < 0) errx(1, "invalid response: %s", nghttp2_strerror(result));
}

static void open_connection(int port, int streams, const nghttp2_session_callbacks *callbacks) {
  struct connection *connection = allocate(sizeof *connection);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  connection->socket = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(connection->socket, (struct sockaddr *)&address, sizeof address) < 0) err(1, "connect");
  setsockopt(connection->socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  fcntl(connection->socket, F_SETFL, O_NONBLOCK);
  watch(connection, EPOLL_CTL_ADD, false);

  if (nghttp2_session_client_new(&connection->session, callbacks, connection) < 0) errx(1, "out of memory");
  nghttp2_settings_entry window = {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, WINDOW_BYTES};
  nghttp2_submit_settings(connection->session, NGHTTP2_FLAG_NONE, &window, 1);
  nghttp2_session_set_local_window_size(connection->session, NGHTTP2_FLAG_NONE, 0, WINDOW_BYTES);
  for (int i = 0; i < streams; i++) {
    struct client *client = allocate(sizeof *client);
    client->request = allocate(value_bytes + 64);
    start_call(connection->session, client);
  }
  flush(connection);
}

// Corrects for coordinated omission as wrk does, so that the percentiles are comparable: a slow call
// also counts for the calls that its client would have started meanwhile at the mean interval.
static void add_omitted_calls(long interval_micros) {
  for (long micros = latency_micros_max; micros > 2 * interval_micros; micros--) {
    latency_counts[micros - interval_micros] += latency_counts[micros];
  }
}

static long percentile_micros(int percent) {
  long total = 0, seen = 0, micros = 0;
  for (long i = 0; i <= latency_micros_max; i++) total += latency_counts[i];
  while ((seen += latency_counts[micros]) * 100 < total * percent) micros++;
  return micros;
}

int main(int count, char **arguments) {
  if (count != 9) errx(2, "usage: grpc_load PORT put|get CONNECTIONS STREAMS SECONDS KEYS VALUE_BYTES RUN_ID");
  int port = atoi(arguments[1]), connections = atoi(arguments[3]), streams = atoi(arguments[4]);
  long duration_micros = atol(arguments[5]) * 1000000;
  is_put = strcmp(arguments[2], "put") == 0;
  keys = atol(arguments[6]);
  value_bytes = atol(arguments[7]);
  run_id = atol(arguments[8]);
  if (keys < 1 || value_bytes < 100) errx(2, "KEYS must be at least 1 and VALUE_BYTES at least 100");
  srandom(run_id);
  pool = allocate(POOL_BYTES + value_bytes);
  for (long i = 0; i < POOL_BYTES + value_bytes; i++) pool[i] = random();

  nghttp2_session_callbacks *callbacks;
  if (nghttp2_session_callbacks_new(&callbacks) < 0) errx(1, "out of memory");
  nghttp2_session_callbacks_set_send_callback(callbacks, buffer_output);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
  poller = epoll_create1(0);
  long started = now_micros(), elapsed;
  for (int i = 0; i < connections; i++) open_connection(port, streams, callbacks);
  while ((elapsed = now_micros() - started) < duration_micros) {
    struct epoll_event events[256];
    int ready = epoll_wait(poller, events, sizeof events / sizeof *events, 10);
    for (int i = 0; i < ready; i++) {
      if (events[i].events != EPOLLOUT) receive(events[i].data.ptr);
      flush(events[i].data.ptr);
    }
  }

  long calls_per_client = succeeded / (connections * streams);
  if (calls_per_client > 0) add_omitted_calls(elapsed / calls_per_client);
  printf("{\"succeeded\": %ld, \"errors\": %ld, \"micros\": %ld, \"p50\": %ld, \"p99\": %ld}\n", succeeded, errors, elapsed,
         percentile_micros(50), percentile_micros(99));
}
