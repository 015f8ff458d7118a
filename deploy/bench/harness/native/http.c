/* JSON over HTTP/1.1. With the setting TARGET, requests have DynamoDB's headers, and with SECRET a valid signature. */
#define _GNU_SOURCE
#define OPENSSL_SUPPRESS_DEPRECATED /* The replacements of SHA256_Init look up the algorithm, which costs more than a short hash. */
#include <err.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "load.h"

#define SIGNED_HEADERS "content-type;host;x-amz-date;x-amz-target"
enum { HASH_BYTES = SHA256_DIGEST_LENGTH, BLOCK_BYTES = SHA256_CBLOCK, TEXT_BYTES = 1024 };

static const char *path, *target, *key_id, *secret;
static char date[20];
static unsigned char signing_key[HASH_BYTES];

static void sha256(const void *first, size_t first_size, const void *second, size_t second_size, unsigned char *hash) {
  SHA256_CTX context;
  SHA256_Init(&context);
  SHA256_Update(&context, first, first_size);
  SHA256_Update(&context, second, second_size);
  SHA256_Final(hash, &context);
}

static void hmac(const void *key, size_t key_size, const char *text, unsigned char *hash) {
  unsigned char block[BLOCK_BYTES] = {0}, inner[HASH_BYTES];
  if (key_size > BLOCK_BYTES) errx(2, "SECRET is too long");
  memcpy(block, key, key_size);
  for (int i = 0; i < BLOCK_BYTES; i++) block[i] ^= 0x36;
  sha256(block, BLOCK_BYTES, text, strlen(text), inner);
  for (int i = 0; i < BLOCK_BYTES; i++) block[i] ^= 0x36 ^ 0x5c;
  sha256(block, BLOCK_BYTES, inner, HASH_BYTES, hash);
}

static const char *hex(const unsigned char *hash) {
  static char text[2 * HASH_BYTES + 1];
  for (int i = 0; i < 2 * HASH_BYTES; i++) text[i] = "0123456789abcdef"[(hash[i / 2] >> (i % 2 ? 0 : 4)) & 15];
  return text;
}

static void update_date_and_key(void) {
  static time_t second;
  char key[TEXT_BYTES], day[9];
  struct tm fields;
  if (second == time(NULL)) return;
  second = time(NULL);
  gmtime_r(&second, &fields);
  strftime(date, sizeof date, "%Y%m%dT%H%M%SZ", &fields);
  strftime(day, sizeof day, "%Y%m%d", &fields);
  hmac(key, snprintf(key, sizeof key, "AWS4%s", secret), day, signing_key);
  hmac(signing_key, HASH_BYTES, "us-east-1", signing_key);
  hmac(signing_key, HASH_BYTES, "dynamodb", signing_key);
  hmac(signing_key, HASH_BYTES, "aws4_request", signing_key);
}

static const char *signature(const struct buffer *body, int port) {
  unsigned char hash[HASH_BYTES] = {0};
  char text[TEXT_BYTES];
  if (*secret == 0) return hex(hash);
  sha256(body->data, body->size, "", 0, hash);
  snprintf(text, sizeof text,
           "POST\n/\n\ncontent-type:application/x-amz-json-1.0\nhost:127.0.0.1:%d\nx-amz-date:%s\nx-amz-target:%s\n\n" SIGNED_HEADERS "\n%s",
           port, date, target, hex(hash));
  sha256(text, strlen(text), "", 0, hash);
  snprintf(text, sizeof text, "AWS4-HMAC-SHA256\n%s\n%.8s/us-east-1/dynamodb/aws4_request\n%s", date, date, hex(hash));
  hmac(signing_key, HASH_BYTES, text, hash);
  return hex(hash);
}

void protocol_send(struct client *client) {
  struct connection *connection = client->connection;
  char head[TEXT_BYTES];
  if (path == NULL) {
    path = setting("URL_PATH");
    target = setting("TARGET");
    key_id = setting("KEY_ID");
    secret = setting("SECRET");
  }
  snprintf(head, sizeof head, "POST %s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nContent-Length: %zu\r\n", path, connection->port, client->request.size);
  append(&connection->output, head, strlen(head));
  if (*target == 0) {
    strcpy(head, "Content-Type: application/json\r\n\r\n");
  } else {
    update_date_and_key();
    snprintf(head, sizeof head,
             "Content-Type: application/x-amz-json-1.0\r\nX-Amz-Date: %s\r\nX-Amz-Target: %s\r\namz-sdk-request: attempt=%d\r\n"
             "Authorization: AWS4-HMAC-SHA256 Credential=%s/%.8s/us-east-1/dynamodb/aws4_request, SignedHeaders=" SIGNED_HEADERS
             ", Signature=%s\r\n\r\n",
             date, target, client->attempt, key_id, date, signature(&client->request, connection->port));
  }
  append(&connection->output, head, strlen(head));
  append(&connection->output, client->request.data, client->request.size);
}

void protocol_receive(struct connection *connection) {
  struct buffer *input = &connection->input;
  char *blank_line = memmem(input->data, input->size, "\r\n\r\n", 4);
  if (blank_line == NULL) return;
  *blank_line = 0;
  const char *length = strcasestr(input->data, "\ncontent-length:"), *body = blank_line + 4, *end = input->data + input->size;
  *blank_line = '\r';
  // A chunked body ends with a blank line, which these servers' JSON does not contain.
  bool is_whole = length != NULL ? end - body >= atol(strchr(length, ':') + 1) : end - body > 4 && memcmp(end - 4, "\r\n\r\n", 4) == 0;
  if (!is_whole) return;
  size_t size = end - body;
  int status = atoi(input->data + strlen("HTTP/1.1 "));
  bool throttled = status == 400 && (contains(body, size, "ThrottlingException") || contains(body, size, "ThroughputExceededException"));
  complete(connection->clients, status == 200 ? SUCCEEDED : throttled ? THROTTLED : FAILED, body, size);
  input->size = 0;
}

void protocol_close(struct connection *connection) { (void)connection; }
