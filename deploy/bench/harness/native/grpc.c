/* Unary gRPC calls of the method in the setting URL_PATH. A request is a message with gRPC's prefix of five bytes. */
#include <err.h>
#include <nghttp2/nghttp2.h>
#include <string.h>

#include "load.h"

enum { WINDOW_BYTES = 64 << 20 };

/* nghttp2 fixes the signatures of the callbacks. */
#pragma GCC diagnostic ignored "-Wunused-parameter"

/* Requests are small, so this waits until the flow control window has room for a whole one. */
static ssize_t read_request(nghttp2_session *session, int32_t stream, uint8_t *buffer, size_t capacity, uint32_t *flags,
                            nghttp2_data_source *source, void *user) {
  const struct client *client = source->ptr;
  if (capacity < client->request.size) return NGHTTP2_ERR_PAUSE;
  memcpy(buffer, client->request.data, client->request.size);
  *flags |= NGHTTP2_DATA_FLAG_EOF;
  return client->request.size;
}

static int on_data(nghttp2_session *session, uint8_t flags, int32_t stream, const uint8_t *data, size_t size, void *user) {
  struct client *client = nghttp2_session_get_stream_user_data(session, stream);
  append(&client->response, data, size);
  return 0;
}

/* A failed unary call has a status, but no message. */
static int on_close(nghttp2_session *session, int32_t stream, uint32_t error, void *user) {
  struct client *client = nghttp2_session_get_stream_user_data(session, stream);
  bool succeeded = error == NGHTTP2_NO_ERROR && client->response.size > 0;
  complete(client, succeeded ? SUCCEEDED : FAILED, succeeded ? client->response.data : "", succeeded ? client->response.size : 0);
  return 0;
}

static nghttp2_session *new_session(void) {
  nghttp2_session_callbacks *callbacks;
  nghttp2_session *session;
  if (nghttp2_session_callbacks_new(&callbacks) != 0) errx(1, "out of memory");
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
  if (nghttp2_session_client_new(&session, callbacks, NULL) != 0) errx(1, "out of memory");
  nghttp2_session_callbacks_del(callbacks);
  nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, NULL, 0);
  nghttp2_session_set_local_window_size(session, NGHTTP2_FLAG_NONE, 0, WINDOW_BYTES);
  return session;
}

static void append_frames(struct connection *connection) {
  const uint8_t *data;
  ssize_t size;
  while ((size = nghttp2_session_mem_send(connection->protocol_state, &data)) > 0) append(&connection->output, data, size);
  if (size < 0) errx(1, "cannot send: %s", nghttp2_strerror(size));
}

static nghttp2_nv header(const char *name, const char *value) {
  return (nghttp2_nv){(uint8_t *)name, (uint8_t *)value, strlen(name), strlen(value), NGHTTP2_NV_FLAG_NONE};
}

void protocol_send(struct client *client) {
  struct connection *connection = client->connection;
  if (connection->protocol_state == NULL) connection->protocol_state = new_session();
  const nghttp2_nv headers[] = {
      header(":method", "POST"),
      header(":scheme", "http"),
      header(":authority", "127.0.0.1"),
      header(":path", setting("URL_PATH")),
      header("content-type", "application/grpc"),
      header("te", "trailers"),
  };
  const nghttp2_data_provider body = {.source = {.ptr = client}, .read_callback = read_request};
  client->response.size = 0;
  int stream = nghttp2_submit_request(connection->protocol_state, NULL, headers, sizeof headers / sizeof *headers, &body, client);
  if (stream < 0) errx(1, "cannot start a call: %s", nghttp2_strerror(stream));
  append_frames(connection);
}

void protocol_receive(struct connection *connection) {
  ssize_t result = nghttp2_session_mem_recv(connection->protocol_state, (uint8_t *)connection->input.data, connection->input.size);
  if (result < 0) errx(1, "invalid response: %s", nghttp2_strerror(result));
  connection->input.size = 0;
  append_frames(connection);
}

void protocol_close(struct connection *connection) {
  nghttp2_session_del(connection->protocol_state);
  connection->protocol_state = NULL;
}
