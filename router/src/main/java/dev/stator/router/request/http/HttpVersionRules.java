package dev.stator.router.request.http;

import io.helidon.common.uri.UriValidator;
import io.helidon.http.BadRequestException;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Headers;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http1.Http1ConnectionListener;

/**
 * Applies the header rules that differ between HTTP/1.0 and HTTP/1.1 before a request is routed.
 */
final class HttpVersionRules implements Http1ConnectionListener {
  /** Added to a request that arrived as HTTP/1.0, because its request line no longer says so. */
  static final Header HTTP_1_0_MARKER = HeaderValues.createCached("x-stator-http-version", "1.0");

  /** Nearly all requests have the same Host header, so it is validated only when it changes. */
  private volatile String validAuthority = "";

  @Override
  public void headers(ConnectionContext context, Headers headers) {
    var reader = (Http10Reader) context.dataReader();
    reader.endHeaders();
    boolean http10 = reader.isHttp10();
    if (headers.contains(HeaderNames.HOST)) {
      validateHost(headers.get(HeaderNames.HOST));
    } else if (!http10) {
      throw new BadRequestException("HTTP/1.1 requires a Host header");
    }
    if (http10) {
      translateToHttp11((WritableHeaders<?>) headers);
    }
  }

  private static void translateToHttp11(WritableHeaders<?> headers) {
    if (headers.contains(HeaderNames.TRANSFER_ENCODING)) {
      throw new BadRequestException("HTTP/1.0 has no Transfer-Encoding");
    }
    if (!headers.containsToken(HeaderValues.CONNECTION_KEEP_ALIVE)) {
      headers.set(HeaderValues.CONNECTION_CLOSE);
    }
    headers.remove(HeaderNames.EXPECT); // an HTTP/1.0 client cannot read 100 Continue
    headers.set(HTTP_1_0_MARKER);
  }

  /** Helidon has already validated the port. */
  private void validateHost(Header header) {
    var authority = header.get();
    if (header.valueCount() > 1 || authority.isEmpty()) {
      throw new BadRequestException("The Host header is empty or repeated");
    }
    if (authority.equals(validAuthority)) {
      return;
    }
    int colon = authority.endsWith("]") ? -1 : authority.lastIndexOf(':');
    try {
      UriValidator.validateHost(colon < 0 ? authority : authority.substring(0, colon));
    } catch (IllegalArgumentException e) {
      throw new BadRequestException("The Host header is invalid", e);
    }
    validAuthority = authority;
  }
}
