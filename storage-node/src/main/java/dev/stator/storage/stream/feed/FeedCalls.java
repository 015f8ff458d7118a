package dev.stator.storage.stream.feed;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.feed.FeedBacklog;
import dev.stator.model.feed.FeedPage;
import dev.stator.proto.feed.FeedRead;
import dev.stator.proto.feed.FeedReply;
import dev.stator.proto.feed.FeedTarget;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.VersionedResult;
import dev.stator.replication.Reading;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.storage.replica.OrderResults;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.stream.StreamFeature;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the routers' change feed calls for the partitions that this node leads. The calls block,
 * so they run on virtual threads. Thread-safe.
 */
public final class FeedCalls {
  private static final int WAIT_MILLIS_MAX = 10_000;
  private static final int PAGE_BYTES_MAX = 1 << 20;
  private static final long STEP_TIMEOUT_SECONDS = 10;

  private final LongFunction<@Nullable Partition> partitions;
  private final Executor diskReads;
  private final ClosedVersionRefresher closedVersions;

  /** A call that this replica cannot answer now. */
  private static final class FailedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient OrderResult result;

    FailedException(OrderResult result) {
      super(null, null, false, false);
      this.result = result;
    }
  }

  /**
   * @param partitions returns this node's replica of a partition, or null
   * @param diskReads platform threads, because a read in RocksDB would occupy a carrier thread
   */
  public FeedCalls(
      LongFunction<@Nullable Partition> partitions, Executor diskReads, LongSupplier nanos) {
    this.partitions = partitions;
    this.diskReads = diskReads;
    this.closedVersions = new ClosedVersionRefresher(nanos);
  }

  /**
   * Returns the next records. It waits until there is one, the range changes or the time is up.
   *
   * @param reserve reserves memory for the reply, or returns false. Called at most once
   */
  public FeedReply<FeedPage> read(FeedTarget target, FeedRead read, LongPredicate reserve)
      throws InterruptedException {
    try {
      var snapshot = awaitRecords(target, read);
      long unread = snapshot.unreadBytes(read.positions());
      long bytesMax =
          read.waitMillis() > 0 && unread > read.bytesMax()
              ? 0
              : Math.min(unread, Math.min(read.bytesMax(), PAGE_BYTES_MAX));
      if (bytesMax > 0 && !reserve.test(Math.min(unread, bytesMax + FeedRead.RECORD_BYTES_MAX))) {
        return FeedReply.failed(new OrderResult.Refused("The node is short of memory"));
      }
      return reply(snapshot, onDisk(snapshot.partition(), () -> snapshot.page(read, bytesMax)));
    } catch (FailedException e) {
      return FeedReply.failed(e.result);
    }
  }

  private FeedSnapshot awaitRecords(FeedTarget target, FeedRead read)
      throws FailedException, InterruptedException {
    long waitMillis = Math.min(read.waitMillis(), WAIT_MILLIS_MAX);
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    FeedSnapshot previous = null;
    while (true) {
      var partition = leader(target.partitionId());
      var signals = partition.state().features().get(StreamFeature.class).feedSignals();
      var change = signals.nextChange(target.tableId());
      var snapshot = snapshot(partition, target);
      if (snapshot.hasGap()
          || snapshot.unreadBytes(read.positions()) > 0
          || (previous != null && !previous.view().range().equals(snapshot.view().range()))
          || !change.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        return snapshot;
      }
      previous = snapshot;
    }
  }

  /** Describes a consumer's unacknowledged records, and has its closed version refreshed. */
  public FeedReply<FeedBacklog> inspect(FeedTarget target) throws InterruptedException {
    try {
      var partition = leader(target.partitionId());
      var snapshot = snapshot(partition, target);
      if (!snapshot.hasGap()) {
        closedVersions.request(partition, FeedSnapshot.keyOf(target));
      }
      FeedBacklog backlog;
      try {
        backlog = onDisk(partition, snapshot::backlog);
      } catch (FailedException e) {
        // An acknowledgement may just have deleted the oldest record.
        snapshot = snapshot(partition, target);
        backlog = onDisk(partition, snapshot::backlog);
      }
      return reply(snapshot, backlog);
    } catch (FailedException e) {
      return FeedReply.failed(e.result);
    }
  }

  /** Proposes a command of one consumer, and returns the partition's clock after it. */
  public VersionedResult propose(long partitionId, Bytes command) throws InterruptedException {
    var body = CommandCodec.decode(command).body();
    if (!(body instanceof FeedCommand) || body instanceof FeedCommand.Limit) {
      return new VersionedResult(
          new OrderResult.Impossible("This is not a command of a change feed consumer"), 0);
    }
    try {
      var partition = leader(partitionId);
      var proposal =
          await(partition, partition.log().proposeBackground(ANY_TERM, command.toArray()));
      return new VersionedResult(OrderResults.of(proposal), partition.state().applied().clock());
    } catch (FailedException e) {
      return new VersionedResult(e.result, 0);
    }
  }

  private Partition leader(long partitionId) throws FailedException {
    var partition = partitions.apply(partitionId);
    if (partition == null) {
      throw new FailedException(new OrderResult.NotLeader(null));
    }
    if (partition.log().servingTerm() == 0) {
      throw new FailedException(new OrderResult.NotLeader(partition.log().status().leader()));
    }
    return partition;
  }

  /** A gap is confirmed under the lease, because a former leader may lack the registration. */
  private FeedSnapshot snapshot(Partition partition, FeedTarget target)
      throws FailedException, InterruptedException {
    if (!partition.state().reader().isAccessible(target.tableId())) {
      throw new FailedException(new OrderResult.Refused("The table's key is not accessible"));
    }
    var snapshot = onDisk(partition, () -> FeedSnapshot.take(partition, target));
    if (!snapshot.hasGap()) {
      return snapshot;
    }
    if (await(partition, partition.log().read(() -> true))
        instanceof Reading.NotLeader<Boolean>(var leader)) {
      throw new FailedException(new OrderResult.NotLeader(leader));
    }
    return onDisk(partition, () -> FeedSnapshot.take(partition, target));
  }

  private static <T> FeedReply<T> reply(FeedSnapshot snapshot, T content) {
    var partition = snapshot.partition();
    var range = partition.state().range();
    boolean outdated =
        (range != null && range.rangeEpoch() != snapshot.target().rangeEpoch())
            || partition.state().reader().freeze() != null;
    List<PartitionRecord> redirects =
        outdated && partition.reads().moved() instanceof StorageReply.Moved(var known)
            ? known
            : List.of();
    return new FeedReply<>(new OrderResult.Done(), content, redirects);
  }

  private <T> T onDisk(Partition partition, Callable<T> read)
      throws FailedException, InterruptedException {
    var task = new FutureTask<>(read);
    diskReads.execute(task);
    try {
      return await(partition, task);
    } finally {
      task.cancel(false);
    }
  }

  private static <T> T await(Partition partition, Future<T> step)
      throws FailedException, InterruptedException {
    try {
      return step.get(STEP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new FailedException(new OrderResult.Refused("The call timed out"));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StoreException damage) {
        partition.state().damaged(damage);
      }
      UnexpectedExceptions.check("feed-call", e);
      throw new FailedException(new OrderResult.Refused(String.valueOf(e.getCause())));
    }
  }
}
