package dev.stator.router.request.http;

import dev.stator.model.Bytes;
import dev.stator.router.request.http.HttpResponse.Head;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Sends responses with DynamoDB's headers: a request ID, the CRC of the body as sent, and the CORS
 * headers for an allowed origin.
 */
final class ResponseWriter {
  static final Header TYPE_JSON_1_0 = new Header("Content-Type", HttpRequest.JSON_1_0);
  static final Header TYPE_JSON_1_1 = new Header("Content-Type", HttpRequest.JSON_1_1);
  static final Header TYPE_JSON = new Header("Content-Type", HttpRequest.JSON);
  static final Header TYPE_TEXT = contentType("text/plain; charset=utf-8");
  static final Header NO_STORE = new Header("Cache-Control", "no-store");
  static final Header NO_SNIFFING = new Header("X-Content-Type-Options", "nosniff");

  private static final byte[] UNKNOWN =
      "<UnknownOperationException/>\n".getBytes(StandardCharsets.UTF_8);

  /** Smaller bodies are not worth compressing. */
  private static final int COMPRESSED_BYTES_MIN = 4096;

  /** {@link LargeBody} lets other requests run between pieces. */
  private static final int PIECE_BYTES = 64 << 10;

  private static final Header EXPOSED =
      new Header(
          "Access-Control-Expose-Headers",
          "x-amzn-RequestId,x-amzn-ErrorType,x-amzn-ErrorMessage,Date");
  private static final Header MAX_AGE = new Header("Access-Control-Max-Age", "172800");

  private ResponseWriter() {}

  static Header contentType(String type) {
    return new Header("Content-Type", type);
  }

  static void sendReply(HttpRequest request, HttpResponse response, Header type, Reply reply) {
    reply.headers().forEach(response::header);
    sendJson(request, response, reply.httpStatus(), type, reply.body());
  }

  /** Charges the body to the request's memory, and renders large items while it sends them. */
  static void sendJson(
      HttpRequest request, HttpResponse response, int status, Header type, JsonOutput body) {
    request.memory().resize(body.heapBytes());
    if (body.isRendered()) {
      send(request, response, status, type, body.buffer(), body.length());
    } else {
      sendLarge(request, response, status, type, body::writeTo);
    }
  }

  /** Sends a text that must not be cached. */
  static void sendText(
      HttpRequest request, HttpResponse response, int status, @Nullable Header type, String text) {
    response.header(NO_STORE);
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    request.memory().resize(body.length);
    send(request, response, status, type, body, body.length);
  }

  static void sendRefusal(HttpRequest request, HttpResponse response, int status, String message) {
    response.header(NO_SNIFFING); // the message can quote the request
    sendText(request, response, status, TYPE_TEXT, message + "\n");
  }

  static void sendUnknownOperation(HttpRequest request, HttpResponse response) {
    send(request, response, 404, null, UNKNOWN, UNKNOWN.length);
  }

  static void sendNotModified(HttpRequest request, HttpResponse response) {
    common(request, response);
    response.send(new Head(304, null, 0, HttpResponse.NO_CRC));
  }

  /** Sends a body with status 200, without compressing it. */
  static void sendUnchanged(HttpRequest request, HttpResponse response, Header type, Bytes body) {
    sendArray(request, response, 200, type, body.array(), body.length());
  }

  /**
   * Sends the first {@code length} bytes of {@code body}.
   *
   * @param type the Content-Type header, or null for none
   */
  static void send(
      HttpRequest request,
      HttpResponse response,
      int status,
      @Nullable Header type,
      byte[] body,
      int length) {
    if (length >= COMPRESSED_BYTES_MIN && encoding(request) != null) {
      sendLarge(request, response, status, type, out -> writeInPieces(body, length, out));
    } else {
      sendArray(request, response, status, type, body, length);
    }
  }

  private static void sendArray(
      HttpRequest request,
      HttpResponse response,
      int status,
      @Nullable Header type,
      byte[] body,
      int length) {
    var crc = new CRC32();
    crc.update(body, 0, length);
    common(request, response);
    var head = new Head(status, length > 0 ? type : null, length, crc.getValue());
    if (request.asksForHeadersOnly()) {
      response.send(head);
    } else {
      response.send(head, body);
    }
  }

  private static void writeInPieces(byte[] body, int length, OutputStream out) {
    try {
      for (int from = 0; from < length; from += PIECE_BYTES) {
        out.write(body, from, Math.min(PIECE_BYTES, length - from));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends what {@code source} writes, which may be called twice; see {@link LargeBody}. */
  static void sendLarge(
      HttpRequest request,
      HttpResponse response,
      int status,
      @Nullable Header type,
      Consumer<OutputStream> source) {
    var encoding = encoding(request);
    try (var body =
        new LargeBody(
            source, encoding, request.memory(), request.connection(), request.buffers())) {
      body.measure();
      common(request, response);
      if (encoding != null) {
        response.header("Content-Encoding", encoding.coding());
      }
      var head = new Head(status, type, body.length(), body.crc());
      if (request.asksForHeadersOnly()) {
        response.send(head);
      } else {
        body.send(head, response);
      }
    }
  }

  static @Nullable AcceptedEncoding encoding(HttpRequest request) {
    return AcceptedEncoding.of(request.lastHeader("accept-encoding"));
  }

  /** Answers a CORS preflight request. */
  static void preflight(HttpRequest request, HttpResponse response) {
    common(request, response);
    echo(request, response, "access-control-request-headers", "Access-Control-Allow-Headers");
    echo(request, response, "access-control-request-method", "Access-Control-Allow-Methods");
    response.header(MAX_AGE);
    response.send(new Head(200, null, 0, HttpResponse.NO_CRC));
  }

  private static void echo(
      HttpRequest request, HttpResponse response, String asked, String allowed) {
    var value = request.header(asked);
    if (value != null) {
      response.header(allowed, value);
    }
  }

  private static void common(HttpRequest request, HttpResponse response) {
    request.releaseBody();
    request.connection().enter(ClientConnection.Phase.RESPONSE);
    if (!request.connection().keepsAlive() || (request.isUnread() && request.expectsContinue())) {
      response.closeConnection();
    }
    var origin = request.allowedOrigin();
    if (origin != null) {
      response.header("Access-Control-Allow-Origin", origin);
      response.header(EXPOSED);
      if (!origin.equals("*")) {
        response.header("Vary", "Origin");
      }
    }
  }
}
