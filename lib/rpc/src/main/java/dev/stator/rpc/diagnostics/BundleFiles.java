package dev.stator.rpc.diagnostics;

import com.google.protobuf.ByteString;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.proto.wire.DiagnoseRequest;
import dev.stator.proto.wire.ProcessFactsMessage;
import dev.stator.proto.wire.ProcessFactsMessage.BundleFile;
import dev.stator.runtime.diagnostics.ProcessFiles;
import dev.stator.runtime.diagnostics.ProcessFiles.Source;
import dev.stator.runtime.log.RecentLog;
import dev.stator.runtime.text.FreeText;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;

/**
 * Serves the files that one server adds to a support bundle. Concurrent callers share one copy of a
 * file, so their number changes neither the memory nor the work. Thread-safe.
 */
public final class BundleFiles {
  /** A file is truncated at this size, or at {@link #COMPRESSED_BYTES_MAX}. */
  public static final int TEXT_BYTES_MAX = 32 << 20;

  private static final int COMPRESSED_BYTES_MAX = 4 << 20;
  private static final int CHUNK_BYTES = 64 << 10;
  private static final long WAIT_MINUTES_MAX = 10;

  private final Map<String, Source> own = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<BundleFile>> running = new HashMap<>();

  /**
   * @param peers the addresses of the other servers
   */
  BundleFiles(Supplier<ClusterImage> map, Supplier<List<String>> peers) {
    add(
        "log.txt",
        Source.ofText(() -> RecentLog.SHARED.format(names(map.get(), peers.get())::contains)));
  }

  /** Adds a file, which must contain no item data and no secret. */
  public void add(String name, Source source) {
    own.put(name, source);
  }

  /** Returns the strings that the log may show. */
  private static Set<String> names(ClusterImage map, List<String> peers) {
    var names = new HashSet<>(peers);
    names.add(map.clusterId());
    ControlPlaneMembers.of(map).all().forEach(member -> names.add(member.id()));
    for (var node : map.nodes().values()) {
      names.addAll(List.of(node.nodeId(), node.az(), node.region(), node.raftAddress()));
    }
    for (var table : map.tables().values()) {
      table.schema().indexes().forEach(index -> names.add(index.name()));
      table.schema().vectorIndexes().forEach(index -> names.add(index.name()));
      names.addAll(
          List.of(
              table.name(), ClusterImage.tableKey(table.account(), table.region(), table.name())));
    }
    return names;
  }

  /** Returns the requested file, or the list of files if the name is empty. Blocks. */
  public ProcessFactsMessage answer(DiagnoseRequest request) {
    var sources = new TreeMap<>(ProcessFiles.SHARED.sources());
    sources.putAll(own);
    String name = request.getFile();
    var source = sources.get(name);
    BundleFile file;
    if (name.isEmpty()) {
      file =
          BundleFile.newBuilder()
              .setProcessId(ProcessFiles.SHARED.processId())
              .addAllNames(sources.keySet())
              .build();
    } else {
      file = source == null ? failure("there is no such file") : shared(name, source).join();
    }
    return ProcessFactsMessage.newBuilder().setFile(file).build();
  }

  private synchronized CompletableFuture<BundleFile> shared(String name, Source source) {
    var file = running.get(name);
    if (file == null) {
      // A platform thread, so that a hung disk or a long dump does not occupy a carrier thread.
      file =
          CompletableFuture.supplyAsync(
              () -> read(source), Thread.ofPlatform().name("support-bundle").daemon()::start);
      running.put(name, file);
      file = file.whenComplete((_, _) -> forget(name));
    }
    return file.copy()
        .completeOnTimeout(failure("its source hangs"), WAIT_MINUTES_MAX, TimeUnit.MINUTES);
  }

  private synchronized void forget(String name) {
    running.remove(name);
  }

  private static BundleFile read(Source source) {
    var compressed = ByteString.newOutput();
    boolean truncated;
    try (var gzip = new GZIPOutputStream(compressed)) {
      var limited = new LimitedStream(gzip, compressed);
      source.writeTo(limited);
      truncated = limited.truncated;
    } catch (IOException | RuntimeException | LinkageError e) {
      return failure(FreeText.withhold(e.toString()));
    }
    return BundleFile.newBuilder()
        .setGzip(compressed.toByteString())
        .setTruncated(truncated)
        .build();
  }

  private static BundleFile failure(String error) {
    return BundleFile.newBuilder().setError(error).build();
  }

  /** Discards what exceeds the limits. */
  private static final class LimitedStream extends OutputStream {
    private final OutputStream gzip;
    private final ByteString.Output compressed;
    private int textBytes;
    boolean truncated;

    LimitedStream(OutputStream gzip, ByteString.Output compressed) {
      this.gzip = gzip;
      this.compressed = compressed;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length && !truncated; done += CHUNK_BYTES) {
        int count = Math.min(CHUNK_BYTES, length - done);
        truncated = textBytes + count > TEXT_BYTES_MAX || compressed.size() > COMPRESSED_BYTES_MAX;
        if (!truncated) {
          gzip.write(bytes, offset + done, count);
          textBytes += count;
        }
      }
    }
  }
}
