package dev.stator.client.experiment.application;

import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.support.http.ResponseParser;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Collects the bytes of one HTTP request until it can be classified. Not thread-safe. */
final class RequestCapture {
  private static final int HEAD_BYTES_MAX = 16 << 10;

  /** Some SDKs write the table's name after the item. */
  private static final int BYTES_MAX = 1 << 20;

  private static final Pattern INVOCATION_ID =
      Pattern.compile("(?i)\r\namz-sdk-invocation-id: *([^\r]{1,100})\r\n");
  private static final Pattern OPERATION =
      Pattern.compile("(?i)\r\nx-amz-target: *\\w+\\.(\\w{1,100}) *\r\n");

  private final long startNanos = System.nanoTime();
  private final StringBuilder head = new StringBuilder();
  private final ResponseParser message = ResponseParser.forRequest();
  private int received;

  /** Returns true when no more bytes are needed. */
  boolean feed(byte[] bytes, int length) {
    head.append(
        new String(
            bytes,
            0,
            Math.min(length, HEAD_BYTES_MAX - head.length()),
            StandardCharsets.ISO_8859_1));
    received += length;
    try {
      return message.feed(ByteBuffer.wrap(bytes, 0, length)) || received >= BYTES_MAX;
    } catch (ResponseParser.MalformedResponseException e) {
      return true; // The router rejects the request.
    }
  }

  /** Classifies the bytes so far. */
  RequestMeter.Attempt attempt() {
    var call =
        ApiCallReader.read(header(OPERATION, ApiCall.UNKNOWN), HttpBodies.text(message.body()));
    return new RequestMeter.Attempt(call, header(INVOCATION_ID, ""), startNanos);
  }

  private String header(Pattern pattern, String otherwise) {
    var header = pattern.matcher(head);
    return header.find() ? header.group(1) : otherwise;
  }
}
