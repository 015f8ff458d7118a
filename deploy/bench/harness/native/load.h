/* The interface between the generator's event loop (load.c) and a protocol (http.c, mongodb.c or grpc.c). */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct buffer {
  char *data; /* followed by a zero byte */
  size_t size, capacity;
};

struct connection {
  int socket, port; /* socket is 0 while the connection is closed */
  bool opening;     /* until the first write succeeds */
  struct ssl_st *tls;
  struct buffer input, output;
  struct client *clients; /* the first of those that share this connection */
  void *protocol_state;
};

/* A client has at most one unfinished operation, which can take several attempts. */
struct client {
  struct connection *connection;
  enum { IDLE, SENT, BACKING_OFF } state;
  int attempt;
  int64_t session, operations, started_micros, deadline_micros;
  struct buffer request, response;
};

enum outcome { SUCCEEDED, THROTTLED, FAILED };

const char *setting(const char *name);
void append(struct buffer *buffer, const void *data, size_t size);
bool contains(const char *data, size_t size, const char *text);

/* Ends the client's attempt. A response that reports success must also have the expected content. */
void complete(struct client *client, enum outcome outcome, const char *response, size_t size);

/* Appends the client's request to its connection's output. */
void protocol_send(struct client *client);

/* Calls complete() for each whole response in the input, and empties the input once it has used all of it. */
void protocol_receive(struct connection *connection);

void protocol_close(struct connection *connection);
