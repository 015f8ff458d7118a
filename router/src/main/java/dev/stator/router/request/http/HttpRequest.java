package dev.stator.router.request.http;

import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.dispatch.ApiRequest;
import dev.stator.router.request.http.socket.BufferPool;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.origin.TrustedProxies;
import dev.stator.router.support.memory.RequestMemory;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One request, whose body is read on demand. Not thread-safe. */
final class HttpRequest implements ApiRequest {
  static final String JSON_1_0 = "application/x-amz-json-1.0";
  static final String JSON_1_1 = "application/x-amz-json-1.1";
  static final String JSON = "application/json";
  static final String FORM = "application/x-www-form-urlencoded";

  /** The limit on reading a rejected body, which lets the client receive the error. */
  private static final long DISCARDED_BYTES_MAX = 128L << 20;

  private static final int DISCARDED_BYTES_PER_READ = 128 << 10;

  private final RequestDecoder.Head head;
  private final HttpHeaders headers;
  private final HttpConnection http;
  private final ClientConnection connection;
  private final RequestMemory memory;
  private final HttpAccess access;
  private final String requestId = ResponseIds.next();

  /** As announced, or -1. */
  private final long contentLength;

  private @Nullable RequestOrigin origin;
  private @Nullable InputStream content;
  private byte @Nullable [] wireBody;
  private boolean cutOff;
  private boolean dropped;
  private boolean corsDisabled;

  HttpRequest(
      RequestDecoder.Head head, HttpConnection http, RequestMemory memory, HttpAccess access) {
    this.access = access;
    this.head = head;
    this.headers = head.headers();
    this.http = http;
    this.connection = http.client();
    this.memory = memory;
    this.contentLength = head.contentLength();
  }

  ClientConnection connection() {
    return connection;
  }

  BufferPool buffers() {
    return http.buffers();
  }

  @Override
  public @Nullable String header(String name) {
    return headers.get(name);
  }

  @Override
  public List<String> headerValues(String name) {
    return name.equals("host") ? List.of(clientHost()) : headers.getAll(name);
  }

  @Override
  public String method() {
    return head.method();
  }

  @Override
  public String rawPath() {
    return head.target().rawPath();
  }

  /** See {@link RequestTarget#path}. */
  String path() {
    return head.target().path();
  }

  @Override
  public String rawQuery() {
    return head.target().rawQuery();
  }

  @Override
  public String requestId() {
    return requestId;
  }

  @Override
  public RequestOrigin origin() {
    if (origin == null) {
      var userAgent = header("user-agent");
      origin =
          isFromTrustedProxy()
              ? new RequestOrigin(
                  access.origins().proxies().client(http.peer(), headerValues("x-forwarded-for")),
                  TrustedProxies.usesTls(http.usesTls(), headerValues("x-forwarded-proto")),
                  userAgent)
              : new RequestOrigin(http.peer(), http.usesTls(), userAgent);
    }
    return origin;
  }

  /** Returns the Host header that the client sent, which a proxy may have replaced. */
  String clientHost() {
    var host = isFromTrustedProxy() ? TrustedProxies.host(headerValues("x-forwarded-host")) : null;
    return host != null ? host : Objects.requireNonNullElse(header("host"), "");
  }

  private boolean isFromTrustedProxy() {
    return access.origins().proxies().contains(http.peer());
  }

  /** Returns the response's Access-Control-Allow-Origin, or null if it has none. */
  @Nullable String allowedOrigin() {
    var sent = header("origin");
    return sent == null || corsDisabled ? null : access.allowOrigin(sent, this);
  }

  /** Keeps CORS headers out of the response. */
  void disableCors() {
    corsDisabled = true;
  }

  /** The last value of a header. */
  @Nullable String lastHeader(String name) {
    var values = headers.getAll(name);
    return values.isEmpty() ? null : values.getLast();
  }

  boolean has(String name) {
    return headers.contains(name);
  }

  @Override
  public @Nullable String query(String name) {
    var values = head.target().parameters().get(name);
    return values == null ? null : values.getFirst();
  }

  /** The media type in lower case, without parameters; "" when there is none. */
  String contentType() {
    var value = header("content-type");
    if (value == null || value.equals(JSON_1_0)) {
      return value == null ? "" : JSON_1_0;
    }
    int semicolon = value.indexOf(';');
    return (semicolon < 0 ? value : value.substring(0, semicolon)).trim().toLowerCase(Locale.ROOT);
  }

  boolean isHttp10() {
    return head.http10();
  }

  /** Whether the client wants the connection to be closed after the response. */
  boolean asksToClose() {
    return hasConnectionOption(HttpHeaderValues.CLOSE)
        || (isHttp10() && !hasConnectionOption(HttpHeaderValues.KEEP_ALIVE));
  }

  private boolean hasConnectionOption(CharSequence option) {
    return headers.containsValue(HttpHeaderNames.CONNECTION, option, /* ignoreCase= */ true);
  }

  /** Whether the client waits for 100 Continue, which HTTP/1.0 lacks, before it sends the body. */
  boolean expectsContinue() {
    return !isHttp10()
        && headers.contains(
            HttpHeaderNames.EXPECT, HttpHeaderValues.CONTINUE, /* ignoreCase= */ true);
  }

  boolean isGetOrHead() {
    return method().equals("GET") || asksForHeadersOnly();
  }

  boolean asksForHeadersOnly() {
    return method().equals("HEAD");
  }

  boolean hasBody() {
    return contentLength != 0;
  }

  boolean announcesTooMuch() {
    return contentLength > Limits.REQUEST_BYTES_MAX;
  }

  @Override
  public RequestMemory memory() {
    return memory;
  }

  @Override
  public byte[] body() {
    return BodyReader.decoded(wireBody(), header("content-encoding"), memory);
  }

  @Override
  public byte[] wireBody() {
    if (wireBody == null) {
      wireBody = raw();
    }
    return wireBody;
  }

  /** Drops the body, whose memory is no longer counted while the response is written. */
  void releaseBody() {
    wireBody = null;
  }

  private byte[] raw() {
    if (!hasBody()) {
      return new byte[0];
    }
    connection.enter(ClientConnection.Phase.BODY);
    try {
      return BodyReader.read(content(), contentLength, memory);
    } catch (RequestException e) {
      // Clients send the whole body before they read the response.
      boolean complete = discardBody();
      cutOff = !complete || e.code() == ErrorCode.REQUEST_TOO_LARGE;
      throw e;
    } catch (IOException e) { // broken chunks, or a client that left
      cutOff = true;
      throw new RequestException(ErrorCode.SERIALIZATION, "");
    } finally {
      connection.enter(ClientConnection.Phase.PROCESSING);
    }
  }

  private InputStream content() {
    if (content == null) {
      content = new Content();
      if (expectsContinue()) {
        http.output()
            .send(
                new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
      }
    }
    return content;
  }

  /** Reads the rest of the body without keeping it. Returns whether its end was reached. */
  boolean discardBody() {
    memory.resize(0);
    connection.enter(ClientConnection.Phase.BODY);
    var _ = content();
    try {
      for (long total = 0; total < DISCARDED_BYTES_MAX; ) {
        int count = http.readBody(null, 0, DISCARDED_BYTES_PER_READ);
        if (count < 0) {
          return true;
        }
        total += count;
      }
    } catch (IOException e) {
      // The client has left or sends broken chunks, so the connection ends.
    }
    return false;
  }

  /** Whether there is a body and none of it has been read. */
  boolean isUnread() {
    return content == null && hasBody();
  }

  @Override
  public void dropConnection() {
    dropped = true;
  }

  @Override
  public boolean isClosedByClient() {
    return connection.isClosedByClient();
  }

  boolean isDropped() {
    return dropped;
  }

  /** Whether the body was only partly read, so that the connection cannot be reused. */
  boolean isCutOff() {
    return cutOff;
  }

  private final class Content extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return length == 0 ? 0 : http.readBody(bytes, offset, length);
    }
  }
}
