/* PostgreSQL's simple query protocol, as the user postgres without a password. A request is the text of a query. */
#include <arpa/inet.h>
#include <string.h>

#include "load.h"

static const char startup[] = "\0\3\0\0user\0postgres\0", ready[] = "Z\0\0\0\5I";

/* Appends the length, the content and a zero byte. */
static void append_message(struct buffer *output, const char *content, size_t size) {
  uint32_t length = htonl(sizeof length + size + 1);
  append(output, &length, sizeof length);
  append(output, content, size + 1);
}

void protocol_send(struct client *client) {
  struct connection *connection = client->connection;
  if (connection->protocol_state == NULL) append_message(&connection->output, startup, sizeof startup - 1);
  connection->protocol_state = connection;
  append(&connection->output, "Q", 1);
  append_message(&connection->output, client->request.data, client->request.size);
}

/* The response to the start-up message also ends with "ready", but has no result and no error. */
void protocol_receive(struct connection *connection) {
  struct buffer *input = &connection->input;
  size_t ready_size = sizeof ready - 1;
  if (input->size < ready_size || memcmp(input->data + input->size - ready_size, ready, ready_size) != 0) return;
  bool failed = contains(input->data, input->size, "SERROR");
  if (failed || contains(input->data, input->size, "SELECT ")) complete(connection->clients, failed ? FAILED : SUCCEEDED, input->data, input->size);
  input->size = 0;
}

void protocol_close(struct connection *connection) { connection->protocol_state = NULL; }
