package dev.stator.storage.vector.index;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/** AES-256-GCM for the blocks of one file. A block's number is its nonce. Thread-safe. */
final class BlockCipher {
  static final int TAG_BYTES = 16;

  private static final int NONCE_BYTES = 12;

  private final SecretKey key;
  private final Queue<Cipher> idle = new ConcurrentLinkedQueue<>();

  BlockCipher(SecretKey key) {
    this.key = key;
  }

  /** Returns an equal cipher that does not contend with this one. */
  BlockCipher copy() {
    return new BlockCipher(key);
  }

  /**
   * Returns the length of the output. After a failure, the output must not be used.
   *
   * @param mode {@link Cipher#ENCRYPT_MODE} or {@link Cipher#DECRYPT_MODE}
   */
  int apply(int mode, long number, byte[] input, int length, byte[] output, int outputOffset)
      throws IOException {
    try {
      var cipher = idle.poll();
      if (cipher == null) {
        cipher = Cipher.getInstance("AES/GCM/NoPadding");
      }
      byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(number).array();
      cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
      int written = cipher.doFinal(input, 0, length, output, outputOffset);
      idle.add(cipher);
      return written;
    } catch (GeneralSecurityException e) {
      throw new IOException("block " + number + " of an encrypted file is damaged", e);
    }
  }
}
