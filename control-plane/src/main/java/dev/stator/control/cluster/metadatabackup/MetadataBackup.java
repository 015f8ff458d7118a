package dev.stator.control.cluster.metadatabackup;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataStateCodec;
import dev.stator.control.core.metadata.PlacedMetadata;
import dev.stator.model.version.Format;
import dev.stator.model.version.UnsupportedVersionException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * A backup of the control plane's metadata. The file is {@code magic format(4) createdMillis(8)
 * offline(1) state sha256(32)}, big endian. The state has the format of a member's snapshot, and
 * the checksum covers all bytes before it.
 *
 * @param offline whether the state was read from a data directory, and so may lack the latest
 *     changes
 */
public record MetadataBackup(long createdMillis, boolean offline, PlacedMetadata state) {
  /** The version of the file format. */
  public static final Format FORMAT = Format.only(1);

  private static final byte[] MAGIC =
      "stator metadata backup\n".getBytes(StandardCharsets.US_ASCII);
  private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES + 1;
  private static final int CHECKSUM_BYTES = 32;

  /** Decodes the state that a member has sent or stored. */
  public static MetadataBackup ofState(long createdMillis, boolean offline, byte[] state)
      throws IOException {
    return new MetadataBackup(
        createdMillis, offline, MetadataStateCodec.read(new ByteArrayInputStream(state)));
  }

  /** Decodes the state in a cluster backup, and dates it by its last log entry. */
  public static MetadataBackup ofSavedState(byte[] state) throws IOException {
    var placed = MetadataStateCodec.read(new ByteArrayInputStream(state));
    return new MetadataBackup(placed.metadata().millis(), /* offline= */ false, placed);
  }

  public Metadata metadata() {
    return state.metadata();
  }

  /** Returns the content of the file. */
  public byte[] encode() throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.write(MAGIC);
    out.writeInt(FORMAT.number());
    out.writeLong(createdMillis);
    out.writeBoolean(offline);
    MetadataStateCodec.write(state, out);
    out.write(sha256().digest(bytes.toByteArray()));
    return bytes.toByteArray();
  }

  /**
   * Reads and verifies a file.
   *
   * @param name names the file in error messages
   */
  public static MetadataBackup read(InputStream in, String name) throws IOException {
    byte[] magic = in.readNBytes(MAGIC.length);
    if (!Arrays.equals(magic, MAGIC)) {
      throw new IOException(name + " " + whyNotABackup(magic));
    }
    byte[] rest = in.readAllBytes();
    int checked = rest.length - CHECKSUM_BYTES;
    if (checked < HEADER_BYTES || !hasChecksum(rest, checked)) {
      throw new IOException(
          name + " is truncated or altered: it does not match its checksum. Use another copy.");
    }
    var header = ByteBuffer.wrap(rest);
    int format = header.getInt();
    try {
      if (!FORMAT.accepts(format)) {
        throw new UnsupportedVersionException(name, "it has format " + format);
      }
      var state =
          MetadataStateCodec.read(
              new ByteArrayInputStream(rest, HEADER_BYTES, checked - HEADER_BYTES));
      return new MetadataBackup(header.getLong(), header.get() != 0, state);
    } catch (UnsupportedVersionException e) {
      throw new IOException(e.about(name).getMessage(), e);
    }
  }

  private static String whyNotABackup(byte[] start) {
    int last = MAGIC.length - 1;
    if (start.length == 0) {
      return "is empty.";
    }
    if (start.length == MAGIC.length
        && Arrays.equals(start, 0, last, MAGIC, 0, last)
        && start[last] == '\r') {
      return "was altered by a conversion of line endings. Copy it as binary data, and run 'kubectl exec' without -t.";
    }
    return "is not a metadata backup. If it is compressed or encoded, unpack it first.";
  }

  private static boolean hasChecksum(byte[] afterMagic, int length) {
    var digest = sha256();
    digest.update(MAGIC);
    digest.update(afterMagic, 0, length);
    return Arrays.equals(digest.digest(), 0, CHECKSUM_BYTES, afterMagic, length, afterMagic.length);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java runtime has SHA-256", e);
    }
  }
}
