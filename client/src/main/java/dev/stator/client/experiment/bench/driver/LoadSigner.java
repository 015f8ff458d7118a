package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.RequestHead;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/**
 * Signs the load generator's requests with Signature Version 4. The SDK's signer would use more CPU
 * than a router does for the whole request, and slow down servers on the same machine. This one
 * resolves credentials and derives the key once a second. Not thread-safe.
 */
final class LoadSigner {
  private static final DateTimeFormatter AMZ_DATE =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final String HMAC = "HmacSHA256";
  private static final HexFormat HEX = HexFormat.of();

  private final Supplier<AwsCredentials> provider;
  private final String service;
  private final MessageDigest sha256;
  private final Mac mac;
  private long second = -1;
  private String date = "";
  private String scope = "";
  private String accessKeyId = "";
  private @Nullable String sessionToken;

  LoadSigner(Supplier<AwsCredentials> provider, String service) {
    this.provider = provider;
    this.service = service;
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
      mac = Mac.getInstance(HMAC);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }

  /** Returns the whole request. It signs the same headers as the AWS SDK for Java. */
  ByteBuffer request(HostPort router, String operation, String invocationId, ByteBuffer body) {
    refresh();
    sha256.update(body.duplicate());
    String bodyHash = HEX.formatHex(sha256.digest());
    String token = sessionToken == null ? "" : "x-amz-security-token:" + sessionToken + "\n";
    String headers =
        "amz-sdk-invocation-id:"
            + invocationId
            + "\ncontent-length:"
            + body.remaining()
            + "\ncontent-type:application/x-amz-json-1.0\nhost:"
            + router.hostHeader()
            + "\nx-amz-content-sha256:"
            + bodyHash
            + "\nx-amz-date:"
            + date
            + "\n"
            + token
            + "x-amz-target:"
            + RequestHead.target(operation)
            + "\n";
    String names =
        "amz-sdk-invocation-id;content-length;content-type;host;x-amz-content-sha256;x-amz-date;"
            + (token.isEmpty() ? "x-amz-target" : "x-amz-security-token;x-amz-target");
    byte[] hash = sha256.digest(bytes("POST\n/\n\n" + headers + "\n" + names + "\n" + bodyHash));
    byte[] signature =
        mac.doFinal(bytes(ALGORITHM + "\n" + date + "\n" + scope + "\n" + HEX.formatHex(hash)));
    byte[] head =
        bytes(
            "POST / HTTP/1.1\r\n"
                + headers.replace("\n", "\r\n")
                + "Authorization: "
                + ALGORITHM
                + " Credential="
                + accessKeyId
                + "/"
                + scope
                + ", SignedHeaders="
                + names
                + ", Signature="
                + HEX.formatHex(signature)
                + "\r\nUser-Agent: stator-cli\r\n\r\n");
    return ByteBuffer.allocate(head.length + body.remaining()).put(head).put(body).flip();
  }

  /** The arguments with which a DAX client authorizes a connection. */
  record ConnectionSignature(
      String accessKeyId, String signature, String stringToSign, @Nullable String sessionToken) {}

  /** Signs the fixed, empty request that stands for a DAX connection. */
  ConnectionSignature connection() {
    refresh();
    String request =
        "POST\n/\n\nhost:dax.amazonaws.com\nx-amz-date:%s\n\nhost;x-amz-date\n%s"
            .formatted(date, HEX.formatHex(sha256.digest()));
    String text =
        String.join("\n", ALGORITHM, date, scope, HEX.formatHex(sha256.digest(bytes(request))));
    return new ConnectionSignature(
        accessKeyId, HEX.formatHex(mac.doFinal(bytes(text))), text, sessionToken);
  }

  private void refresh() {
    long now = System.currentTimeMillis() / 1_000;
    if (now == second) {
      return;
    }
    second = now;
    var credentials = provider.get();
    accessKeyId = credentials.accessKeyId();
    sessionToken =
        credentials instanceof AwsSessionCredentials session ? session.sessionToken() : null;
    date = AMZ_DATE.format(Instant.ofEpochSecond(now));
    var parts = List.of(date.substring(0, 8), "us-east-1", service, "aws4_request");
    scope = String.join("/", parts);
    useKey(bytes("AWS4" + credentials.secretAccessKey()));
    parts.forEach(part -> useKey(mac.doFinal(bytes(part))));
  }

  private void useKey(byte[] key) {
    try {
      mac.init(new SecretKeySpec(key, HMAC));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HMAC accepts every key", e);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
