package dev.stator.storage.snapshot;

import com.google.protobuf.ByteString;
import dev.stator.model.key.XxHash64;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.FetchSnapshotRequest.HeldFile;
import dev.stator.proto.wire.SnapshotChunk.SnapshotManifest;
import dev.stator.runtime.file.DiskSpace;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The folder that receives a snapshot, during one attempt. Not thread-safe.
 *
 * <p>A file that matches its checksum is fsynced and then renamed to {@code NAME~CHECKSUM}, so a
 * later attempt can offer it to the sender without reading it. A file under its plain name is
 * unverified, and a later attempt hashes whatever a crash left of it. When all files are verified,
 * they get their plain names back.
 */
final class IncomingSnapshot implements AutoCloseable {
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]*";
  private static final Pattern VALID_NAME = Pattern.compile(NAME);
  private static final Pattern VERIFIED_NAME = Pattern.compile("(" + NAME + ")~([0-9a-f]{16})");

  /** One large fsync would delay the fsyncs of Raft logs on the same disk. */
  private static final long UNSYNCED_BYTES_MAX = 16 << 20;

  private record LocalFile(Path path, long length, long checksum, boolean verified) {}

  private final Path folder;
  private final Map<String, LocalFile> files = new HashMap<>();
  private final Queue<SnapshotManifest.File> missing = new ArrayDeque<>();
  private long receivedBytes;
  private long reusedBytes;

  // The file that is being received. There is no channel if a verified file is reused whole.
  private SnapshotManifest.@Nullable File current;
  private @Nullable FileChannel channel;
  private XxHash64 hash = new XxHash64(0);
  private long unsyncedBytes;

  /** Reads what earlier attempts left in {@code folder}. */
  IncomingSnapshot(Path folder) throws IOException {
    this.folder = folder;
    try (var entries = Files.list(folder)) {
      for (Path path : entries.toList()) {
        load(path);
      }
    }
  }

  private void load(Path path) throws IOException {
    var verified = VERIFIED_NAME.matcher(path.getFileName().toString());
    boolean isVerified = verified.matches();
    String name = isVerified ? verified.group(1) : path.getFileName().toString();
    if (!Files.isRegularFile(path) || files.containsKey(name)) {
      DurableFile.delete(path);
      return;
    }
    long length = Files.size(path);
    long checksum =
        isVerified
            ? HexFormat.fromHexDigitsToLong(verified.group(2))
            : FileDigest.ofPrefix(path, length).value();
    files.put(name, new LocalFile(path, length, checksum, isVerified));
  }

  List<HeldFile> heldFiles() {
    return files.entrySet().stream()
        .map(file ->
            HeldFile.newBuilder()
                .setName(file.getKey())
                .setLength(file.getValue().length)
                .setChecksum(file.getValue().checksum)
                .build())
        .toList();
  }

  /** Deletes the files that are not in the manifest, and checks that the others will fit. */
  void begin(SnapshotManifest manifest) throws IOException {
    requireSupported(manifest);
    long neededBytes = 0;
    for (var file : manifest.getFilesList()) {
      if (!VALID_NAME.matcher(file.getName()).matches()) {
        throw new IOException("invalid file name in the snapshot: " + file.getName());
      }
      var local = files.get(file.getName());
      neededBytes += file.getLength() - (local == null ? 0 : local.length);
    }
    missing.addAll(manifest.getFilesList());
    var names = missing.stream().map(SnapshotManifest.File::getName).collect(Collectors.toSet());
    for (var file : files.entrySet()) {
      if (!names.contains(file.getKey())) {
        Files.delete(file.getValue().path);
      }
    }
    files.keySet().retainAll(names);
    long freeBytes = DiskSpace.measure(folder).usableBytes();
    if (neededBytes > freeBytes) {
      throw new IOException(
          "the snapshot needs %d more bytes, but the disk of %s has %d free"
              .formatted(neededBytes, folder, freeBytes));
    }
  }

  /** Format 1 was only sent by da4f928, which never runs in one cluster with a later release. */
  private static void requireSupported(SnapshotManifest manifest) throws IOException {
    try {
      if (manifest.getFormat() > SnapshotSender.FORMAT.newest()) {
        throw new UnsupportedVersionException(
            "The snapshot", "it has format " + manifest.getFormat());
      }
      ClusterVersion.supported()
          .require("The snapshot", VersionCodec.decode(manifest.getSemanticsVersion()));
    } catch (UnsupportedVersionException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (!SnapshotSender.FORMAT.accepts(manifest.getFormat())) {
      throw new IOException(
          "the snapshot has format %d, which is no longer supported; upgrade the node that sent it"
              .formatted(manifest.getFormat()));
    }
  }

  /** Starts the next file of the manifest and keeps its first {@code offset} bytes. */
  void startFile(long offset) throws IOException {
    var file = missing.peek();
    var local = file == null ? null : files.get(file.getName());
    if (file == null
        || current != null
        || (offset != 0 && (local == null || offset != local.length))) {
      throw new IOException("unexpected start of a file in the snapshot stream");
    }
    current = file;
    receivedBytes += offset;
    reusedBytes += offset;
    if (local != null && local.verified && offset == local.length && offset == file.getLength()) {
      return;
    }
    var path = folder.resolve(file.getName());
    if (local != null && local.verified) {
      // Durably: after a crash, changed contents must not appear under the verified name.
      DurableFile.rename(local.path, path);
    }
    channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    channel.truncate(offset).position(offset);
    hash = FileDigest.ofPrefix(path, offset);
  }

  void write(ByteString data) throws IOException {
    if (current == null
        || channel == null
        || channel.position() + data.size() > current.getLength()) {
      throw new IOException("unexpected data in the snapshot stream");
    }
    byte[] bytes = data.toByteArray();
    hash.update(bytes, 0, bytes.length);
    for (var buffer = ByteBuffer.wrap(bytes); buffer.hasRemaining(); ) {
      channel.write(buffer);
    }
    receivedBytes += bytes.length;
    unsyncedBytes += bytes.length;
    if (unsyncedBytes >= UNSYNCED_BYTES_MAX) {
      force(channel, current.getName());
    }
  }

  /** Verifies the current file. A corrupt file is deleted, so the next attempt fetches it again. */
  void endFile(long checksum) throws IOException {
    var file = current;
    if (file == null) {
      throw new IOException("unexpected end of a file in the snapshot stream");
    }
    var local = channel == null ? files.get(file.getName()) : sync(channel, file.getName());
    close();
    if (local == null || local.length != file.getLength() || local.checksum != checksum) {
      if (local != null) {
        Files.delete(local.path);
      }
      throw new IOException(file.getName() + " does not match the sender's length and checksum");
    }
    var verified = folder.resolve(file.getName() + "~" + HexFormat.of().toHexDigits(checksum));
    Files.move(local.path, verified, StandardCopyOption.ATOMIC_MOVE);
    files.put(file.getName(), new LocalFile(verified, local.length, checksum, true));
    missing.remove();
    current = null;
  }

  private LocalFile sync(FileChannel written, String name) throws IOException {
    force(written, name);
    return new LocalFile(folder.resolve(name), written.size(), hash.value(), false);
  }

  /** After a failed fsync, the page cache can hold bytes that will never reach the disk. */
  private void force(FileChannel written, String name) throws IOException {
    try {
      DurableFile.fsync(written, folder.resolve(name));
      unsyncedBytes = 0;
    } catch (IOException e) {
      Files.deleteIfExists(folder.resolve(name));
      throw e;
    }
  }

  /** Makes the folder a complete, durable store. */
  void finish() throws IOException {
    if (!missing.isEmpty()) {
      throw new IOException("the snapshot stream ended before " + missing.element().getName());
    }
    for (var file : files.entrySet()) {
      Files.move(
          file.getValue().path, folder.resolve(file.getKey()), StandardCopyOption.ATOMIC_MOVE);
    }
    DurableFile.fsync(folder);
  }

  /** Returns the bytes of the snapshot that are here so far, including {@link #reusedBytes}. */
  long receivedBytes() {
    return receivedBytes;
  }

  /** Returns the bytes that came from earlier attempts. */
  long reusedBytes() {
    return reusedBytes;
  }

  @Override
  public void close() throws IOException {
    var open = channel;
    channel = null;
    if (open != null) {
      open.close();
    }
  }
}
