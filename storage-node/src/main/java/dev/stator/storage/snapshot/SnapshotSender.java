package dev.stator.storage.snapshot;

import dev.stator.model.version.Format;
import dev.stator.proto.wire.FetchSnapshotRequest;
import dev.stator.proto.wire.SnapshotChunk;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.text.Figures;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.file.ReplicaFolder;
import dev.stator.storage.store.file.StoreFiles;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends checkpoints of this node's stores. Thread-safe.
 *
 * <p>Each request is one {@link Attempt} on its own thread, which owns the checkpoint. A new
 * request for the same partition and fetcher ends the previous attempt and takes its checkpoint
 * over. If none arrives soon after an attempt fails, the attempt deletes the checkpoint.
 */
public final class SnapshotSender {
  public static final Format FORMAT = Format.only(2);

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

  /**
   * A replica that can be copied.
   *
   * @param logContinuesAfter whether a snapshot at a given index can still catch up from the log
   * @param agreesWithVoters compares digests with the other replicas, after the checkpoint is made
   */
  public record Source(
      PartitionStateMachine state,
      ReplicaFolder folder,
      LongPredicate logContinuesAfter,
      BooleanSupplier agreesWithVoters) {}

  /** How much of a checkpoint the fetcher has, including what it held already. */
  public record Progress(long sentBytes, long bytes) {
    @Override
    public String toString() {
      return Figures.size(sentBytes) + " of " + Figures.size(bytes);
    }
  }

  private record Key(long partitionId, String fetcher) {}

  private final long bytesPerSecond;
  private final BackgroundPacer pacer;
  private final LongSupplier nanoTime;
  private final Map<Key, Attempt> attempts = new ConcurrentHashMap<>();
  private final TransferSlots slots = new TransferSlots(TransferLimits.SENDS_MAX);

  /**
   * @param bytesPerSecond the rate limit of each transfer
   */
  public SnapshotSender(long bytesPerSecond, BackgroundPacer pacer) {
    this(bytesPerSecond, pacer, System::nanoTime);
  }

  SnapshotSender(long bytesPerSecond, BackgroundPacer pacer, LongSupplier nanoTime) {
    this.pacer = pacer;
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
  }

  /** Returns how far a transfer is, or null if there is no checkpoint for that fetcher. */
  public @Nullable Progress progress(long partitionId, String fetcher) {
    var attempt = attempts.get(new Key(partitionId, fetcher));
    var snapshot = attempt == null ? null : attempt.snapshot;
    return snapshot == null ? null : snapshot.progress();
  }

  /** Answers a FetchSnapshot call in the background. */
  public void send(
      FetchSnapshotRequest request, Source source, ServerCallStreamObserver<SnapshotChunk> to) {
    var key = new Key(request.getPartitionId(), request.getFetcher());
    var attempt =
        new Attempt(key, new ChunkStream(to, bytesPerSecond, pacer.startUrgent(), nanoTime));
    var previous = attempts.put(key, attempt);
    Thread.ofVirtual()
        .name("snapshot-" + key.partitionId)
        .start(() -> attempt.run(request, source, previous));
  }

  private final class Attempt {
    private final Key key;
    private final ChunkStream stream;
    private final CountDownLatch superseded = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable OutgoingSnapshot snapshot;

    Attempt(Key key, ChunkStream stream) {
      this.key = key;
      this.stream = stream;
    }

    void run(FetchSnapshotRequest request, Source source, @Nullable Attempt previous) {
      try {
        snapshot = previous == null ? null : previous.handOver();
        if (trySend(request, source) || !awaitSuccessor()) {
          replaceSnapshot(null);
        }
      } catch (IOException | InterruptedException | RuntimeException e) {
        UnexpectedExceptions.check("snapshot-sender", e);
        LOG.warn("a checkpoint of partition {} could not be removed", key.partitionId, e);
      } finally {
        attempts.remove(key, this);
        ended.countDown();
      }
    }

    /** Ends this attempt and returns its checkpoint, if it still has one. */
    private @Nullable OutgoingSnapshot handOver() throws InterruptedException {
      stream.abort("the fetcher sent a new request");
      superseded.countDown();
      ended.await();
      return snapshot;
    }

    private boolean trySend(FetchSnapshotRequest request, Source source)
        throws InterruptedException {
      try (var _ = slots.acquire(() -> stream.send(SnapshotChunk.newBuilder().setQueued(true)))) {
        var usable = usableSnapshot(source);
        if (!source.agreesWithVoters.getAsBoolean()) {
          throw new IOException("the replicas differ, and no majority has confirmed this one yet");
        }
        LOG.info(
            "sending snapshot {} of partition {} to {}", usable.id(), key.partitionId, key.fetcher);
        usable.send(request.getHeldList(), source.logContinuesAfter, stream);
        stream.complete();
        return true;
      } catch (IOException | RuntimeException e) {
        UnexpectedExceptions.check("snapshot-sender", e);
        LOG.warn(
            "sending partition {} to {} failed: {}", key.partitionId, key.fetcher, e.toString());
        if (StoreFiles.isDamage(e)) {
          source.state.damaged(new StoreException("a snapshot found a damaged file", e));
        }
        stream.fail(String.valueOf(e.getMessage()));
        return false;
      }
    }

    private OutgoingSnapshot usableSnapshot(Source source) throws IOException {
      var kept = snapshot;
      if (kept != null && kept.isUsable(source.logContinuesAfter)) {
        return kept;
      }
      var fresh = OutgoingSnapshot.create(source.state, source.folder);
      replaceSnapshot(fresh);
      return fresh;
    }

    private void replaceSnapshot(@Nullable OutgoingSnapshot fresh) throws IOException {
      var old = snapshot;
      snapshot = fresh;
      if (old != null) {
        try {
          if (fresh != null) {
            fresh.inheritChecksums(old);
          }
        } finally {
          old.delete();
        }
      }
    }

    /** Returns false if the fetcher does not ask again in time. */
    private boolean awaitSuccessor() throws InterruptedException {
      long startNanos = nanoTime.getAsLong();
      while (snapshot != null
          && nanoTime.getAsLong() - startNanos < TransferLimits.CHECKPOINT_RETENTION.toNanos()) {
        if (superseded.await(TransferLimits.TICK.toMillis(), TimeUnit.MILLISECONDS)) {
          return true;
        }
      }
      return false;
    }
  }
}
