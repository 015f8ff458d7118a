package dev.stator.storage.vector.index;

import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.ValueCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys of one index's encrypted files. Thread-safe.
 *
 * <p>Each file has a random key, which its header holds under the table's key: {@code length(1)
 * envelope padding}. A file never changes, so a rotation rewrites only the headers.
 */
public final class FileKeys {
  static final int HEADER_BYTES = 128;

  private static final int KEY_BYTES = 32;
  private static final byte[] LABEL = "\0\0vector file".getBytes(StandardCharsets.US_ASCII);
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ValueCodec codec;
  private final int tableId;
  private final byte[] context;
  private final BlockCache cache;

  public FileKeys(ValueCodec codec, int tableId, long indexId, BlockCache cache) {
    this.codec = codec;
    this.tableId = tableId;
    this.context =
        ByteBuffer.allocate(LABEL.length + Integer.BYTES + Long.BYTES)
            .put(LABEL)
            .putInt(tableId)
            .putLong(indexId)
            .array();
    this.cache = cache;
  }

  BlockCache cache() {
    return cache;
  }

  /**
   * Returns the monitor under which headers are read and written and files are renamed. It is the
   * node's, because the two sides of a split share files.
   */
  Object headerLock() {
    return cache;
  }

  static SecretKey newKey() {
    var key = new byte[KEY_BYTES];
    RANDOM.nextBytes(key);
    return new SecretKeySpec(key, "AES");
  }

  byte[] header(SecretKey key) throws IOException {
    boolean hadKey = codec.hasKeyOf(tableId);
    byte[] envelope = codec.encode(CoreFamilies.TABLE, tableId, context, key.getEncoded());
    if (!hadKey || !codec.hasKeyOf(tableId)) { // The codec may have used the cluster key instead.
      throw new IOException("the key of the table is not available");
    }
    return ByteBuffer.allocate(HEADER_BYTES).put((byte) envelope.length).put(envelope).array();
  }

  SecretKey key(byte[] header) throws IOException {
    if (keyId(header) == ValueCodec.NO_KEY) {
      throw new IOException("a file has no valid encryption header");
    }
    try {
      return new SecretKeySpec(codec.decode(context, envelope(header)), "AES");
    } catch (StoreException e) {
      throw new IOException("the encryption header of a file is damaged", e);
    }
  }

  private int keyId(byte[] header) {
    return codec.keyId(ByteBuffer.wrap(envelope(header)));
  }

  private static byte[] envelope(byte[] header) {
    return Arrays.copyOfRange(header, 1, 1 + (header[0] & 0x7f));
  }

  /** Returns the ID of the data key that new files use. */
  public int currentKeyId() throws IOException {
    return keyId(header(new SecretKeySpec(new byte[KEY_BYTES], "AES")));
  }

  /** Reads the IDs of the data keys of the files in a directory, which may be changing. */
  public static Set<Integer> keyIds(Path directory, ValueCodec codec) throws IOException {
    var ids = new HashSet<Integer>();
    try (var files = Files.newDirectoryStream(directory)) {
      for (var file : files) {
        try (var input = Files.newInputStream(file)) {
          byte[] header = input.readNBytes(HEADER_BYTES);
          if (header.length == HEADER_BYTES) {
            ids.add(codec.keyId(ByteBuffer.wrap(envelope(header))));
          }
        } catch (NoSuchFileException merged) {
          // Its successor has the current key.
        }
      }
    } catch (NoSuchFileException dropped) {
      // The index has just been deleted.
    }
    ids.remove(ValueCodec.NO_KEY); // No key opens a damaged header.
    return ids;
  }

  /** Durably moves the files in a directory to the current data key. The index may be open. */
  public void rotate(Path directory) throws IOException {
    int current = currentKeyId();
    var rewritten = new ArrayList<Path>();
    synchronized (headerLock()) {
      try (var files = Files.newDirectoryStream(directory)) {
        for (var file : files) {
          if (rewriteHeader(file, current)) {
            rewritten.add(file);
          }
        }
      }
    }
    for (var file : rewritten) {
      try {
        DurableFile.fsync(file);
      } catch (NoSuchFileException merged) {
        // Its successor has the current key.
      }
    }
  }

  private boolean rewriteHeader(Path file, int current) throws IOException {
    try (var channel =
        Files.newByteChannel(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      var header = ByteBuffer.allocate(HEADER_BYTES);
      if (channel.read(header) < HEADER_BYTES || keyId(header.array()) == current) {
        return false;
      }
      channel.position(0).write(ByteBuffer.wrap(header(key(header.array()))));
      return true;
    } catch (NoSuchFileException merged) {
      return false;
    }
  }
}
