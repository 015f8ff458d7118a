package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The path and the query of a request.
 *
 * @param path decoded, and without dot segments, repeated slashes and path parameters
 */
record RequestTarget(
    String rawPath, String path, String rawQuery, Map<String, List<String>> parameters) {
  private static final RequestTarget ROOT = new RequestTarget("/", "/", "", Map.of());

  static RequestTarget parse(String target) throws MalformedRequestException {
    if (target.equals("/")) {
      return ROOT;
    }
    URI uri;
    try {
      // Without an authority, the first segment of "//a/b" would be taken for one.
      uri = new URI(target.startsWith("/") ? "//host" + target : target);
    } catch (URISyntaxException e) {
      throw new MalformedRequestException(e);
    }
    if (uri.isOpaque() || target.chars().anyMatch(c -> c > '~')) {
      throw new MalformedRequestException("The request target is invalid");
    }
    if (uri.getRawPath().isEmpty()) {
      uri = uri.resolve(uri.getRawQuery() == null ? "/" : "/?" + uri.getRawQuery());
    }
    var query = Objects.requireNonNullElse(uri.getRawQuery(), "");
    var decoder =
        new QueryStringDecoder(
            query,
            UTF_8,
            /* hasPath= */ false,
            /* maxParams= */ Integer.MAX_VALUE,
            /* semicolonIsNormalChar= */ true);
    return new RequestTarget(
        uri.getRawPath(),
        uri.normalize().getPath().replaceAll(";[^/]*", ""),
        query,
        decoder.parameters());
  }
}
