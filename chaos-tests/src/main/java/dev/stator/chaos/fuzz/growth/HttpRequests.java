package dev.stator.chaos.fuzz.growth;

import dev.stator.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;

/** Grows the parts of HTTP: targets, headers and encodings, on the API and metrics ports. */
final class HttpRequests {
  private static final int HEAD_BYTES_MAX = 600_000;
  private static final String AUTHORIZATION =
      "AWS4-HMAC-SHA256 Credential=a/20260101/us-east-1/dynamodb/aws4_request, Signature=a, SignedHeaders=host";

  /** The headers that the server parses, each with the start and the repeated part of a value. */
  private static final List<List<String>> HEADERS =
      List.of(
          List.of("Accept", "", "text/html;q=0.1,"),
          List.of("Accept-Encoding", "", "gzip;q=0.1,"),
          List.of("Authorization", AUTHORIZATION, ";a"),
          List.of("Content-Encoding", "", "gzip,"),
          List.of("Cookie", "", "a=b; "),
          List.of("Origin", "", "a."),
          List.of("traceparent", "00-", "0"),
          List.of("User-Agent", "", "a/1 "),
          List.of("X-Amz-Security-Token", "", "A"),
          List.of("X-Amz-Target", "DynamoDB_20120810.", "a"),
          List.of("amz-sdk-request", "", "attempt=1; "));

  private HttpRequests() {}

  static List<GrowingRequest> all() {
    var all = new ArrayList<GrowingRequest>();
    for (var path : List.of("/", "/console/", "/console/api/session", "/ready", "/metrics")) {
      all.addAll(heads(false, path));
    }
    for (var path : List.of("/ready", "/metrics")) {
      all.addAll(heads(true, path));
    }
    all.add(gzip("members", HttpRequests::emptyMembers));
    all.add(gzip("spaces", size -> compress("{" + size.repeat(" ") + "}")));
    all.add(chunked("chunks", size -> "1\r\n{\r\n" + size.repeat("1\r\n \r\n") + "1\r\n}\r\n"));
    all.add(chunked("extension", size -> "2;" + size.letters() + "\r\n{}\r\n"));
    return all;
  }

  private static List<GrowingRequest> heads(boolean metricsPort, String path) {
    var operation = (metricsPort ? "metrics:" : "http:") + path;
    var method = path.equals("/") || path.contains("/api/") ? "POST" : "GET";
    var all = new ArrayList<GrowingRequest>();
    for (var target :
        List.of(
            new Growth("path", size -> path + size.repeat("a/")),
            new Growth("escapes", size -> path + size.repeat("%2e")),
            new Growth("query", size -> path + "?" + size.join("&", i -> size.name(i) + "=a")),
            new Growth("filters", size -> path + "?" + size.join("&", i -> "name%5B%5D=a" + i)))) {
      all.add(
          target
              .upTo(HEAD_BYTES_MAX)
              .in(operation, text -> new Request.Http(metricsPort, method, text, List.of())));
    }
    var headers = new ArrayList<Growth>();
    headers.add(new Growth("headers", size -> size.join("\r\n", i -> size.name(i) + ": a")));
    headers.add(new Growth("repeated-header", size -> size.join("\r\n", _ -> "Accept: a")));
    for (var header : HEADERS) {
      var name = header.getFirst();
      headers.add(
          new Growth(name, size -> name + ": " + header.get(1) + size.repeat(header.get(2)) + "a"));
    }
    for (var lines : headers) {
      all.add(
          lines
              .upTo(HEAD_BYTES_MAX)
              .in(operation, text -> new Request.Http(metricsPort, method, path, List.of(text))));
    }
    return all;
  }

  private static GrowingRequest chunked(String name, Function<Size, String> chunks) {
    return new Growth(name, chunks)
        .in(
            "http:chunked",
            text ->
                new Request.Encoded(
                    "Transfer-Encoding", "chunked", Bytes.utf8(text + "0\r\n\r\n")));
  }

  private static GrowingRequest gzip(String name, Function<Size, byte[]> body) {
    return new GrowingRequest(
        "http:gzip",
        name,
        GrowingRequest.BYTES_MAX,
        size -> new Request.Encoded("Content-Encoding", "gzip", Bytes.wrap(body.apply(size))));
  }

  private static byte[] emptyMembers(Size size) {
    var body = new ByteArrayOutputStream();
    byte[] empty = compress("");
    for (int i = size.count(empty.length); i > 0; i--) {
      body.writeBytes(empty);
    }
    body.writeBytes(compress("{}"));
    return body.toByteArray();
  }

  private static byte[] compress(String text) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(Bytes.utf8(text).toArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
