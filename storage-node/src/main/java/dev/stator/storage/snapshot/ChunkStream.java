package dev.stator.storage.snapshot;

import dev.stator.proto.wire.SnapshotChunk;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.concurrent.Throttle;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sender's end of one FetchSnapshot call, with flow control, a rate limit and an idle timeout.
 * One thread sends; any thread may call {@link #abort}.
 */
final class ChunkStream {
  private final ServerCallStreamObserver<SnapshotChunk> observer;
  private final Throttle throttle;
  private final BackgroundPacer.Work work;
  private final LongSupplier nanoTime;
  private final Semaphore changed = new Semaphore(0);
  private volatile @Nullable String abortReason;

  /** Must be called before the gRPC service method returns, because it registers handlers. */
  ChunkStream(
      ServerCallStreamObserver<SnapshotChunk> observer,
      long bytesPerSecond,
      BackgroundPacer.Work work,
      LongSupplier nanoTime) {
    this.work = work;
    this.observer = observer;
    this.throttle = new Throttle(() -> bytesPerSecond);
    this.nanoTime = nanoTime;
    observer.setOnReadyHandler(changed::release);
    observer.setOnCancelHandler(() -> abort("the fetcher disconnected"));
  }

  /** Waits until the fetcher has room for more, then sends the chunk. */
  void send(SnapshotChunk.Builder chunk) throws IOException, InterruptedException {
    work.endStep();
    throttle.pass(chunk.getData().size());
    work.awaitDue(() -> abortReason != null);
    long startNanos = nanoTime.getAsLong();
    changed.drainPermits();
    while (abortReason == null && !observer.isReady()) {
      if (nanoTime.getAsLong() - startNanos >= TransferLimits.IDLE_TIMEOUT.toNanos()) {
        throw new IOException(
            "the fetcher has read nothing for " + TransferLimits.IDLE_TIMEOUT.toSeconds() + " s");
      }
      var _ = changed.tryAcquire(TransferLimits.TICK.toMillis(), TimeUnit.MILLISECONDS);
    }
    if (abortReason != null) {
      throw new IOException(abortReason);
    }
    observer.onNext(chunk.build());
  }

  /** Makes the current and all later calls of {@link #send} fail. */
  void abort(String reason) {
    abortReason = reason;
    changed.release();
  }

  void complete() {
    observer.onCompleted();
  }

  void fail(String reason) {
    observer.onError(Status.UNAVAILABLE.withDescription(reason).asRuntimeException());
  }
}
