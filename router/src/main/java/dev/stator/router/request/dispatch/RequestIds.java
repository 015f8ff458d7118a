package dev.stator.router.request.dispatch;

import dev.stator.model.Bytes;
import dev.stator.router.request.pipeline.WriteId;
import dev.stator.router.security.auth.Principal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes the ID under which a partition deduplicates a write. An SDK repeats its invocation ID in
 * each retry, so an ID derived from it identifies the write through any router. Without an
 * invocation ID the ID is random, and only this router's own retries are deduplicated.
 */
final class RequestIds {

  private RequestIds() {}

  /**
   * @param headers returns a request header by its lower-case name, or null
   */
  static WriteId of(
      Principal principal, Function<String, @Nullable String> headers, byte[] body, int length) {
    var invocationId = SdkHeaders.invocationId(headers);
    return invocationId == null
        ? WriteId.random()
        : new WriteId(derived(principal, invocationId, body, length), SdkHeaders.attempt(headers));
  }

  /** Returns an ID that no other attempt has, so that an SDK's retry is applied again. */
  static WriteId ofAttempt(Function<String, @Nullable String> headers) {
    var id = WriteId.random();
    return SdkHeaders.invocationId(headers) == null
        ? id
        : new WriteId(id.requestId(), SdkHeaders.attempt(headers), true);
  }

  /** Whether a command such as {@code sql} or {@code bench} sent the request. */
  static boolean isFromStatorCommand(Function<String, @Nullable String> headers) {
    return "stator-cli".equals(headers.apply("user-agent"));
  }

  /** An SDK can renew temporary credentials between two attempts, which changes the access key. */
  private static String caller(Principal principal) {
    return principal.identity() == null ? principal.accessKeyId() : principal.tokenNamespace();
  }

  private static Bytes derived(Principal principal, String invocationId, byte[] body, int length) {
    try {
      var digest = MessageDigest.getInstance("SHA-256");
      digest.update(caller(principal).getBytes(StandardCharsets.UTF_8));
      digest.update((byte) 0);
      digest.update(invocationId.getBytes(StandardCharsets.UTF_8));
      digest.update((byte) 0);
      digest.update(body, 0, length);
      return Bytes.wrap(Arrays.copyOf(digest.digest(), WriteId.BYTES));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
