package dev.stator.router.request.http;

import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.dispatch.ApiRequest;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.origin.TrustedProxies;
import dev.stator.router.support.memory.RequestMemory;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.webserver.http.ServerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Wraps the web server's request. Not thread-safe. */
final class HttpRequest implements ApiRequest {
  static final String JSON_1_0 = "application/x-amz-json-1.0";
  static final String JSON_1_1 = "application/x-amz-json-1.1";
  static final String JSON = "application/json";
  static final String FORM = "application/x-www-form-urlencoded";

  /** The headers that are asked for, by lower-case name. */
  private static final Map<String, HeaderName> NAMES =
      Stream.of(
              "amz-sdk-invocation-id",
              "amz-sdk-request",
              "authorization",
              "content-length",
              "content-type",
              "date",
              "host",
              "traceparent",
              "tracestate",
              "x-amz-content-sha256",
              "x-amz-date",
              "x-amz-security-token",
              "x-amz-target",
              "x-forwarded-for",
              "x-forwarded-host",
              "x-forwarded-proto")
          .collect(Collectors.toUnmodifiableMap(name -> name, HeaderNames::createFromLowercase));

  /** The limit on reading a rejected body, which lets the client receive the error. */
  private static final long DISCARDED_BYTES_MAX = 128L << 20;

  private final ServerRequest request;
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
      ServerRequest request, ClientConnection connection, RequestMemory memory, HttpAccess access) {
    this.access = access;
    this.request = request;
    this.connection = connection;
    this.memory = memory;
    this.contentLength = request.headers().contentLength().orElse(-1);
  }

  ClientConnection connection() {
    return connection;
  }

  @Override
  public @Nullable String header(String name) {
    return header(headerName(name));
  }

  private static HeaderName headerName(String lowerCase) {
    var known = NAMES.get(lowerCase);
    return known == null ? HeaderNames.create(lowerCase, lowerCase) : known;
  }

  @Override
  public List<String> headerValues(String name) {
    if (name.equals("host")) {
      return List.of(clientHost());
    }
    var headers = request.headers();
    var header = headerName(name);
    return headers.contains(header) ? headers.get(header).allValues() : List.of();
  }

  @Override
  public String method() {
    return request.prologue().method().text();
  }

  @Override
  public String rawPath() {
    return request.prologue().uriPath().rawPath();
  }

  @Override
  public String rawQuery() {
    return request.query().rawValue();
  }

  @Override
  public String requestId() {
    return requestId;
  }

  @Override
  public RequestOrigin origin() {
    if (origin == null) {
      var userAgent = header(HeaderNames.USER_AGENT);
      origin =
          isFromTrustedProxy()
              ? new RequestOrigin(
                  access.origins().proxies().client(peer(), headerValues("x-forwarded-for")),
                  TrustedProxies.usesTls(request.isSecure(), headerValues("x-forwarded-proto")),
                  userAgent)
              : new RequestOrigin(peer(), request.isSecure(), userAgent);
    }
    return origin;
  }

  /** Returns the Host header that the client sent, which a proxy may have replaced. */
  String clientHost() {
    var host = isFromTrustedProxy() ? TrustedProxies.host(headerValues("x-forwarded-host")) : null;
    return host != null ? host : Objects.requireNonNullElse(header(HeaderNames.HOST), "");
  }

  private boolean isFromTrustedProxy() {
    return access.origins().proxies().contains(peer());
  }

  private InetAddress peer() {
    if (request.remotePeer().address() instanceof InetSocketAddress address) {
      return address.getAddress();
    }
    throw new UncheckedIOException(new ClosedChannelException());
  }

  /** Returns the response's Access-Control-Allow-Origin, or null if it has none. */
  @Nullable String allowedOrigin() {
    var sent = header(HeaderNames.ORIGIN);
    return sent == null || corsDisabled ? null : access.allowOrigin(sent, this);
  }

  /** Keeps CORS headers out of the response. */
  void disableCors() {
    corsDisabled = true;
  }

  /** The first value of a header. */
  @Nullable String header(HeaderName name) {
    var headers = request.headers();
    return headers.contains(name) ? headers.get(name).get() : null;
  }

  /** The last value of a header. */
  @Nullable String lastHeader(HeaderName name) {
    var headers = request.headers();
    return headers.contains(name) ? headers.get(name).allValues().getLast() : null;
  }

  boolean has(HeaderName name) {
    return request.headers().contains(name);
  }

  @Override
  public @Nullable String query(String name) {
    var query = request.query();
    if (!query.contains(name)) {
      return null;
    }
    var values = query.all(name);
    return values.isEmpty() ? "" : values.getFirst();
  }

  /** The media type in lower case, without parameters; "" when there is none. */
  String contentType() {
    var value = header(HeaderNames.CONTENT_TYPE);
    if (value == null || value.equals(JSON_1_0)) {
      return value == null ? "" : JSON_1_0;
    }
    int semicolon = value.indexOf(';');
    return (semicolon < 0 ? value : value.substring(0, semicolon)).trim().toLowerCase(Locale.ROOT);
  }

  boolean isHttp10() {
    return has(HttpVersionRules.HTTP_1_0_MARKER.headerName());
  }

  /** Whether the client wants the connection to be closed after the response. */
  boolean asksToClose() {
    return request.headers().containsToken(HeaderValues.CONNECTION_CLOSE);
  }

  boolean isGetOrHead() {
    return request.prologue().method().equals(Method.GET) || asksForHeadersOnly();
  }

  boolean asksForHeadersOnly() {
    return request.prologue().method().equals(Method.HEAD);
  }

  boolean hasBody() {
    return contentLength != 0 && request.content().hasEntity();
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
    return BodyReader.decoded(wireBody(), header(HeaderNames.CONTENT_ENCODING), memory);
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
    } catch (IOException | RuntimeException e) { // broken chunks, or a client that left
      cutOff = true;
      throw new RequestException(ErrorCode.SERIALIZATION, "");
    } finally {
      connection.enter(ClientConnection.Phase.PROCESSING);
    }
  }

  private InputStream content() {
    if (content == null) {
      content = request.content().inputStream();
    }
    return content;
  }

  /** Reads the rest of the body without keeping it. Returns whether its end was reached. */
  boolean discardBody() {
    memory.resize(0);
    connection.discardBody();
    connection.enter(ClientConnection.Phase.BODY);
    byte[] buffer = new byte[8 << 10];
    try {
      for (long total = 0; total < DISCARDED_BYTES_MAX; ) {
        int count = content().read(buffer);
        if (count < 0) {
          return true;
        }
        total += count;
      }
    } catch (IOException | RuntimeException e) {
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
}
