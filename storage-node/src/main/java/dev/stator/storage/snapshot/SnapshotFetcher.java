package dev.stator.storage.snapshot;

import dev.stator.proto.node.SnapshotProgress;
import dev.stator.proto.wire.FetchSnapshotRequest;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.SnapshotChunk;
import dev.stator.proto.wire.SnapshotChunk.SnapshotManifest;
import dev.stator.replication.Peer;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.text.Figures;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.partition.environment.SnapshotSource;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches stores from other nodes. Each call is one attempt; the replication layer repeats a failed
 * one, and {@link IncomingSnapshot} lets it resume. Thread-safe.
 */
public final class SnapshotFetcher implements SnapshotSource {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetcher.class);

  private final String nodeId;
  private final Function<String, Channel> channels;
  private final Failpoints failpoints;
  private final BooleanSupplier diskExhausted;
  private final LongSupplier nanoTime;
  private final TransferSlots slots = new TransferSlots(TransferLimits.FETCHES_MAX);

  // All by partition ID. Only the thread that added a partition to inUse touches its folder.
  private final Set<Long> inUse = ConcurrentHashMap.newKeySet();
  private final Map<Long, SnapshotProgress> progress = new ConcurrentHashMap<>();
  private final Map<Long, Long> idleSinceNanos = new ConcurrentHashMap<>();
  private final Map<Long, Long> unrequestedSinceNanos = new ConcurrentHashMap<>();

  /**
   * @param nodeId the node that fetches
   * @param channels returns a channel to a host:port
   * @param diskExhausted whether a transfer must stop before it fills the disk
   */
  public SnapshotFetcher(
      String nodeId,
      Function<String, Channel> channels,
      Failpoints failpoints,
      BooleanSupplier diskExhausted) {
    this(nodeId, channels, failpoints, diskExhausted, System::nanoTime);
  }

  SnapshotFetcher(
      String nodeId,
      Function<String, Channel> channels,
      Failpoints failpoints,
      BooleanSupplier diskExhausted,
      LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.channels = channels;
    this.failpoints = failpoints;
    this.diskExhausted = diskExhausted;
    this.nanoTime = nanoTime;
  }

  @Override
  public SnapshotProgress progress(long partitionId) {
    return progress.getOrDefault(partitionId, SnapshotProgress.NONE);
  }

  @Override
  public void fetch(long partitionId, Peer source, Path folder) throws IOException {
    if (!inUse.add(partitionId)) {
      throw new IOException("an earlier fetch of partition " + partitionId + " has not ended yet");
    }
    try {
      DurableFile.createDirectories(folder, /* fsync= */ true);
      new Attempt(partitionId, source, folder).run();
      progress.remove(partitionId);
    } catch (IOException | StatusException | RuntimeException e) {
      String why =
          "fetching partition %d from %s: %s".formatted(partitionId, source.id(), e.getMessage());
      progress.put(partitionId, progress(partitionId).withFailure(why));
      throw new IOException(why, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("fetching partition " + partitionId + " was interrupted");
    } finally {
      resetTimers(partitionId);
      inUse.remove(partitionId);
    }
  }

  /**
   * Deletes the files of transfers that were not resumed. Call it periodically.
   *
   * @param folders the incoming folder of each replica on this node, by partition ID
   * @param hearsLeader whether a partition's replica runs and receives a leader's requests
   */
  public void removeAbandoned(Map<Long, Path> folders, LongPredicate hearsLeader)
      throws IOException {
    progress.keySet().removeIf(id -> !folders.containsKey(id) && !inUse.contains(id));
    idleSinceNanos.keySet().retainAll(folders.keySet());
    unrequestedSinceNanos.keySet().retainAll(folders.keySet());
    for (var folder : folders.entrySet()) {
      long partitionId = folder.getKey();
      if (Files.exists(folder.getValue()) && inUse.add(partitionId)) {
        try {
          removeIfAbandoned(partitionId, folder.getValue(), hearsLeader.test(partitionId));
        } finally {
          inUse.remove(partitionId);
        }
      }
    }
  }

  private void removeIfAbandoned(long partitionId, Path folder, boolean hearsLeader)
      throws IOException {
    long now = nanoTime.getAsLong();
    long idleNanos = now - idleSinceNanos.computeIfAbsent(partitionId, _ -> now);
    long unrequestedNanos = 0;
    // A leader does not ask while the disk is exhausted, and resumes when space is added.
    if (hearsLeader && !diskExhausted.getAsBoolean()) {
      unrequestedNanos = now - unrequestedSinceNanos.computeIfAbsent(partitionId, _ -> now);
    } else {
      unrequestedSinceNanos.remove(partitionId);
    }
    if (idleNanos >= TransferLimits.PARTIAL_FILES_RETENTION.toNanos()
        || unrequestedNanos >= TransferLimits.UNREQUESTED_FILES_RETENTION.toNanos()) {
      LOG.info("removing an abandoned, incomplete snapshot of partition {}", partitionId);
      DurableFile.delete(folder);
      progress.remove(partitionId);
      resetTimers(partitionId);
    }
  }

  private void resetTimers(long partitionId) {
    idleSinceNanos.remove(partitionId);
    unrequestedSinceNanos.remove(partitionId);
  }

  private final class Attempt {
    private final long partitionId;
    private final Peer source;
    private final Path folder;

    Attempt(long partitionId, Peer source, Path folder) {
      this.partitionId = partitionId;
      this.source = source;
      this.folder = folder;
    }

    void run() throws IOException, StatusException, InterruptedException {
      try (var _ = slots.acquire(this::queued);
          var incoming = new IncomingSnapshot(folder)) {
        progress.put(partitionId, progress(partitionId).withQueued(false));
        var call =
            NodeServiceGrpc.newBlockingV2Stub(channels.apply(source.serviceAddress()))
                .fetchSnapshot(
                    FetchSnapshotRequest.newBuilder()
                        .setPartitionId(partitionId)
                        .setFetcher(nodeId)
                        .addAllHeld(incoming.heldFiles())
                        .build());
        try {
          receive(call, incoming);
        } finally {
          call.cancel("the fetch has ended", null); // frees the sender's slot after a failure
        }
        incoming.finish();
        LOG.info(
            "fetched partition {} from {}: {} ({} bytes, {} of them reused from earlier attempts)",
            partitionId,
            source.id(),
            Figures.size(incoming.receivedBytes()),
            incoming.receivedBytes(),
            incoming.reusedBytes());
      }
    }

    private void queued() throws IOException {
      if (!Files.isDirectory(folder)) {
        throw new IOException("the replica was removed");
      }
      progress.put(partitionId, progress(partitionId).withQueued(true));
    }

    private void receive(BlockingClientCall<?, SnapshotChunk> call, IncomingSnapshot incoming)
        throws IOException, StatusException, InterruptedException {
      var chunk = read(call);
      while (chunk != null && chunk.hasQueued()) {
        queued();
        chunk = read(call);
      }
      if (chunk == null || !chunk.hasManifest()) {
        throw new IOException("the snapshot stream has no manifest");
      }
      var manifest = chunk.getManifest();
      incoming.begin(manifest);
      long totalBytes =
          manifest.getFilesList().stream().mapToLong(SnapshotManifest.File::getLength).sum();
      while ((chunk = read(call)) != null) {
        switch (chunk.getChunkCase()) {
          case FILE_OFFSET -> incoming.startFile(chunk.getFileOffset());
          case DATA -> {
            if (diskExhausted.getAsBoolean()) {
              throw new IOException("the disk of " + folder + " is nearly full");
            }
            incoming.write(chunk.getData());
            failpoints.reached(Failpoint.COPYING);
          }
          case FILE_CHECKSUM -> incoming.endFile(chunk.getFileChecksum());
          case MANIFEST, QUEUED, CHUNK_NOT_SET ->
              throw new IOException(
                  "unexpected " + chunk.getChunkCase() + " in the snapshot stream");
        }
        received(manifest.getSnapshot(), incoming.receivedBytes(), totalBytes);
      }
    }

    /** Reports the most that any attempt has reached, so that repeated work is not progress. */
    private void received(String snapshotId, long bytes, long totalBytes) {
      var before = progress(partitionId);
      boolean further = !before.snapshotId().equals(snapshotId) || bytes > before.receivedBytes();
      progress.put(
          partitionId,
          further
              ? new SnapshotProgress(false, snapshotId, bytes, totalBytes, "")
              : before.withQueued(false));
    }

    /** Returns the next chunk, or null at the end of the stream. */
    private @Nullable SnapshotChunk read(BlockingClientCall<?, SnapshotChunk> call)
        throws IOException, StatusException, InterruptedException {
      long startNanos = nanoTime.getAsLong();
      while (true) {
        try {
          return call.read(TransferLimits.TICK.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          if (nanoTime.getAsLong() - startNanos >= TransferLimits.IDLE_TIMEOUT.toNanos()) {
            throw new IOException(
                "the sender has sent nothing for " + TransferLimits.IDLE_TIMEOUT.toSeconds() + " s",
                e);
          }
        }
      }
    }
  }
}
