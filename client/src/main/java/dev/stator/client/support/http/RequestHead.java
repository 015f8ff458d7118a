package dev.stator.client.support.http;

import dev.stator.client.HostPort;
import dev.stator.client.NamespaceVariable;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.http.SdkHttpMethod;

/** The header lines that an AWS SDK sends with an operation. */
public final class RequestHead {
  private static final DateTimeFormatter AMZ_DATE =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private RequestHead() {}

  /** Returns the X-Amz-Target of an operation of DynamoDB or DynamoDB Streams. */
  public static String target(String operation) {
    return switch (operation) {
      case "ListStreams", "DescribeStream", "GetShardIterator", "GetRecords" ->
          "DynamoDBStreams_20120810." + operation;
      default -> "DynamoDB_20120810." + operation;
    };
  }

  /**
   * Returns everything before the body, with a placeholder signature that only open routers accept.
   *
   * @param operation for example PutItem
   * @param invocationId the SDK's ID of the operation, the same in every attempt
   */
  public static String of(String host, String operation, String invocationId, int bodyBytes) {
    return text(host, withPlaceholder(common(target(operation), invocationId)), bodyBytes);
  }

  /** Returns the headers other than Host and Content-Length, signed if the endpoint needs it. */
  static Map<String, String> headers(
      ClientSecurity security, HostPort endpoint, String target, String invocationId, byte[] body) {
    var headers = common(target, invocationId);
    return security.signs(endpoint)
        ? RequestSigner.sign(security, endpoint, SdkHttpMethod.POST, "/", headers, body)
        : withPlaceholder(headers);
  }

  private static Map<String, String> common(String target, String invocationId) {
    var headers = new LinkedHashMap<String, String>();
    headers.put("Content-Type", "application/x-amz-json-1.0");
    headers.put("X-Amz-Target", target);
    headers.put("User-Agent", "stator-cli");
    headers.put("amz-sdk-invocation-id", invocationId);
    return headers;
  }

  private static Map<String, String> withPlaceholder(Map<String, String> headers) {
    String date = AMZ_DATE.format(Instant.now());
    headers.put("X-Amz-Date", date);
    headers.put(
        "Authorization",
        "AWS4-HMAC-SHA256 Credential="
            + NamespaceVariable.accessKey()
            + "/"
            + date.substring(0, 8)
            + "/us-east-1/dynamodb/aws4_request, SignedHeaders=content-type;host;x-amz-date;x-amz-target,"
            + " Signature="
            + "5f0c".repeat(16));
    return headers;
  }

  private static String text(String host, Map<String, String> headers, int bodyBytes) {
    var head = new StringBuilder("POST / HTTP/1.1\r\nHost: ").append(host);
    headers.forEach((name, value) -> head.append("\r\n").append(name).append(": ").append(value));
    return head.append("\r\nContent-Length: ").append(bodyBytes).append("\r\n\r\n").toString();
  }
}
