package dev.stator.model.transaction;

import dev.stator.model.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * One attempt at a transaction.
 *
 * @param ledgerKey the key of the ledger row that decides the attempt. It is the key of the
 *     client's token, or that key after the prefix of an item's key
 * @param attempt a random number that no other attempt with this token has
 */
public record TransactionId(Bytes ledgerKey, long attempt) {
  private static final int KEY_BYTES = 20;

  /** Returns the ledger key of a token. Keys are spread evenly over the keyspace. */
  public static Bytes ledgerKey(String account, String region, String token) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256")
              .digest((account + "/" + region + "/" + token).getBytes(StandardCharsets.UTF_8));
      hash[0] = (byte) (1 + Byte.toUnsignedInt(hash[0]) % 0xfe);
      return Bytes.wrap(Arrays.copyOf(hash, KEY_BYTES));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns this attempt with the key of its token's row. */
  public TransactionId withoutPrefix() {
    return new TransactionId(tokenKey(), attempt);
  }

  /** Returns this attempt with a ledger key that starts with a prefix, and so lies next to it. */
  public TransactionId withPrefix(Bytes prefix) {
    var key = ByteBuffer.allocate(prefix.length() + ledgerKey.length());
    return new TransactionId(
        Bytes.wrap(key.put(prefix.buffer()).put(ledgerKey.buffer()).array()), attempt);
  }

  /** Whether the ledger key lies next to an item, instead of being the token's own key. */
  public boolean hasPrefix() {
    return ledgerKey.length() > KEY_BYTES;
  }

  /** Returns the ledger key without a prefix. All attempts with one token share it. */
  public Bytes tokenKey() {
    return hasPrefix() ? ledgerKey.slice(ledgerKey.length() - KEY_BYTES, KEY_BYTES) : ledgerKey;
  }
}
