package dev.stator.chaos.fuzz.cost;

import dev.stator.runtime.pki.AdminCredentials;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs a POST to {@code /}. DAX needs the string to sign, which the SDK's signer hides. */
record Signer(AdminCredentials credentials) {
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");

  /**
   * @param headers the signed headers without Host, and Authorization
   */
  record Signature(String stringToSign, String hex, Map<String, String> headers) {}

  Signature sign(String service, String host, Map<String, String> headers, byte[] body) {
    var time = TIME.format(ZonedDateTime.now(ZoneOffset.UTC));
    var scope = time.substring(0, 8) + "/us-east-1/" + service + "/aws4_request";
    var signed = new TreeMap<>(headers);
    signed.put("host", host);
    signed.put("x-amz-date", time);
    var names = String.join(";", signed.keySet());
    var canonical = new StringBuilder("POST\n/\n\n");
    signed.forEach((name, value) -> canonical.append(name).append(':').append(value).append('\n'));
    try {
      canonical.append('\n').append(names).append('\n').append(hash(body));
      var text = "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + hash(utf8(canonical));
      byte[] key = utf8("AWS4" + credentials.secret());
      for (var part : scope.split("/")) {
        key = hmac(key, part);
      }
      var hex = HexFormat.of().formatHex(hmac(key, text));
      signed.remove("host");
      signed.put(
          "authorization",
          "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s"
              .formatted(credentials.accessKeyId(), scope, names, hex));
      return new Signature(text, hex, signed);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static byte[] utf8(CharSequence text) {
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static String hash(byte[] bytes) throws GeneralSecurityException {
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
  }

  private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
    var mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac.doFinal(utf8(text));
  }
}
