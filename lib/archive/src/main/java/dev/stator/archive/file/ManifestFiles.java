package dev.stator.archive.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.runtime.security.AesGcm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stores records as versioned, checksummed JSON documents.
 *
 * <p>The checksum also covers the object's name, so a document under another name is corrupt. A
 * document that contains row keys, for example in a {@link FileRef}, should be written with the
 * archive's key. The document that contains the {@link ArchiveKey} cannot be.
 */
public final class ManifestFiles {
  private static final int FORMAT_MAX = 2;
  private static final int BYTES_MAX = 64 << 20;
  private static final int HEADER_BYTES_MAX = 200;
  private static final String END = "}\n";
  private static final Pattern START = Pattern.compile("\\{\"format\":(\\d{1,9}),");

  /** Releases up to cluster version 3 wrote the format number in the digits of their locale. */
  private static final Pattern HEADER =
      Pattern.compile(
          "\\{\"format\":(\\p{Nd}),\"encrypted\":(true|false),\"sha256\":\"([0-9a-f]{64})\",\"document\":\n");

  private ManifestFiles() {}

  /** A document that can need a later format than 1, which earlier releases refuse to read. */
  public interface Versioned {
    int format();
  }

  private static int formatOf(Object document) {
    return document instanceof Versioned versioned ? versioned.format() : 1;
  }

  /** Writes or replaces a document that is not encrypted. */
  public static void write(ObjectStore store, String name, Object document) throws IOException {
    write(store, name, document, FileKey.NONE);
  }

  public static void write(ObjectStore store, String name, Object document, FileKey key)
      throws IOException {
    store.put(name, encode(name, document, key));
  }

  /** Returns false if the name exists; see {@link ObjectStore#putIfAbsent}. */
  public static boolean writeIfAbsent(ObjectStore store, String name, Object document)
      throws IOException {
    return writeIfAbsent(store, name, document, FileKey.NONE);
  }

  public static boolean writeIfAbsent(ObjectStore store, String name, Object document, FileKey key)
      throws IOException {
    return store.putIfAbsent(name, encode(name, document, key));
  }

  /** Returns null if the document does not exist. */
  public static <T> @Nullable T find(ObjectStore store, String name, Class<T> type)
      throws IOException {
    return find(store, name, type, FileKey.NONE);
  }

  public static <T> @Nullable T find(ObjectStore store, String name, Class<T> type, FileKey key)
      throws IOException {
    try {
      return read(store, name, type, key);
    } catch (MissingObjectException e) {
      return null;
    }
  }

  public static <T> T read(ObjectStore store, String name, Class<T> type) throws IOException {
    return read(store, name, type, FileKey.NONE);
  }

  /**
   * @param key the key that the document was written with
   * @throws MissingObjectException if the document does not exist
   * @throws CorruptObjectException if it fails a check
   */
  public static <T> T read(ObjectStore store, String name, Class<T> type, FileKey key)
      throws IOException {
    String object = store.describe(name);
    int formatMax = Versioned.class.isAssignableFrom(type) ? FORMAT_MAX : 1;
    byte[] body =
        verifiedBody(object, name, store.read(name, BYTES_MAX), key.encrypted(), formatMax);
    try {
      var secret = key.forFile(name);
      if (secret != null) {
        body =
            AesGcm.decrypt(secret, name, ArchiveJson.read(body, String.class))
                .orElseThrow(() -> new CorruptObjectException(object, "its key cannot decrypt it"));
      }
      return ArchiveJson.read(body, type);
    } catch (IllegalArgumentException e) {
      throw new CorruptObjectException(object, "it is not a valid " + type.getSimpleName());
    }
  }

  /**
   * Returns a value as text, encrypted if there is a key, for a field of the plain document {@code
   * name}.
   */
  public static String seal(String name, Object value, FileKey key) {
    byte[] json = ArchiveJson.write(value);
    var secret = key.forFile(name);
    return secret == null ? new String(json, UTF_8) : AesGcm.encrypt(secret, name, json);
  }

  /** Reverses {@link #seal}. */
  public static <T> T unseal(String name, String text, Class<T> type, FileKey key)
      throws CorruptObjectException {
    var secret = key.forFile(name);
    byte[] json =
        secret == null
            ? text.getBytes(UTF_8)
            : AesGcm.decrypt(secret, name, text)
                .orElseThrow(() -> new CorruptObjectException(name, "its key cannot decrypt it"));
    try {
      return ArchiveJson.read(json, type);
    } catch (IllegalArgumentException e) {
      throw new CorruptObjectException(name, "it has no valid " + type.getSimpleName());
    }
  }

  private static byte[] encode(String name, Object document, FileKey key)
      throws ObjectStoreException {
    byte[] body = ArchiveJson.write(document);
    var secret = key.forFile(name);
    if (secret != null) {
      body = ArchiveJson.write(AesGcm.encrypt(secret, name, body));
    }
    if (body.length > BYTES_MAX - HEADER_BYTES_MAX) {
      throw new ObjectStoreException(
          ObjectStoreException.TOO_LARGE, "The manifest " + name + " would exceed 64 MiB.");
    }
    var file = new ByteArrayOutputStream(body.length + HEADER_BYTES_MAX);
    file.writeBytes(
        String.format(
                Locale.ROOT,
                "{\"format\":%d,\"encrypted\":%b,\"sha256\":\"%s\",\"document\":\n",
                formatOf(document),
                key.encrypted(),
                checksum(name, body))
            .getBytes(UTF_8));
    file.writeBytes(body);
    file.writeBytes(END.getBytes(UTF_8));
    return file.toByteArray();
  }

  private static byte[] verifiedBody(
      String object, String name, byte[] file, boolean encrypted, int formatMax)
      throws ObjectStoreException {
    String text = new String(file, 0, Math.min(file.length, HEADER_BYTES_MAX), UTF_8);
    var start = START.matcher(text);
    if (start.lookingAt() && Integer.parseInt(start.group(1)) > formatMax) {
      throw new ObjectStoreException(
          ObjectStoreException.NEWER_FORMAT,
          "The object %s has format %s, which needs a newer release of Stator."
              .formatted(object, start.group(1)));
    }
    var header = HEADER.matcher(text);
    int bodyStart = header.lookingAt() ? header.group().getBytes(UTF_8).length : -1;
    int end = file.length - END.length();
    int format = bodyStart < 0 ? 0 : Character.digit(header.group(1).codePointAt(0), 10);
    if (format < 1
        || format > formatMax
        || end < bodyStart
        || !new String(file, end, END.length(), ISO_8859_1).equals(END)) {
      throw new CorruptObjectException(object, "it is truncated or is not a manifest");
    }
    byte[] body = Arrays.copyOfRange(file, bodyStart, end);
    if (!checksum(name, body).equals(header.group(3))) {
      throw new CorruptObjectException(object, "its checksum does not match");
    }
    if (Boolean.parseBoolean(header.group(2)) != encrypted) {
      throw new CorruptObjectException(
          object, encrypted ? "it should be encrypted" : "it should not be encrypted");
    }
    return body;
  }

  private static String checksum(String name, byte[] body) {
    var sha256 = BlockFormat.newSha256();
    sha256.update((name + "\n").getBytes(UTF_8));
    return HexFormat.of().formatHex(sha256.digest(body));
  }
}
