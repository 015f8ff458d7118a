/* MongoDB's wire protocol. A request is a whole message, and a response starts with its length. */
#include <string.h>

#include "load.h"

enum { ERROR_BYTES_MAX = 2048 };

void protocol_send(struct client *client) { append(&client->connection->output, client->request.data, client->request.size); }

void protocol_receive(struct connection *connection) {
  struct buffer *input = &connection->input;
  uint32_t size;
  if (input->size < sizeof size) return;
  memcpy(&size, input->data, sizeof size);
  if (input->size < size) return;
  bool failed = size <= ERROR_BYTES_MAX && contains(input->data, size, "errmsg");
  complete(connection->clients, failed ? FAILED : SUCCEEDED, input->data, size);
  input->size = 0;
}

void protocol_close(struct connection *connection) { (void)connection; }
