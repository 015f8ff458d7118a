package dev.stator.model.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Maps access keys to accounts on a server that runs with {@code --namespaces}. */
public final class NamespaceAccounts {
  /**
   * The key of the server's own account. Stator's commands use it unless they are given another.
   */
  public static final String DEFAULT_KEY = "stator";

  private static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");
  private static final long ACCOUNTS = 1_000_000_000_000L;

  private NamespaceAccounts() {}

  /**
   * A key of twelve digits is its own account. Any other is hashed, the same way in each release.
   */
  public static String of(String accessKeyId) {
    if (ACCOUNT.matcher(accessKeyId).matches()) {
      return accessKeyId;
    }
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(accessKeyId.getBytes(UTF_8));
      long number = Long.remainderUnsigned(ByteBuffer.wrap(hash).getLong(), ACCOUNTS);
      return String.format(Locale.ROOT, "%012d", number);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
