package dev.stator.storage.stream.feed;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.feed.FeedCursor;
import dev.stator.model.feed.FeedRecord;
import dev.stator.model.feed.FeedReport;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.settings.FeedSettings;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OrderResults;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.store.StoreClosedException;
import dev.stator.storage.stream.FeedRecordCodec;
import dev.stator.storage.stream.FeedView;
import dev.stator.storage.stream.ShardCursor;
import dev.stator.storage.stream.StoredConsumer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the unacknowledged records that a partition holds for a consumer, up to the state that the
 * partition had when the reader was opened. It keeps one page in memory and needs no closing. Used
 * by one thread, which it may block.
 *
 * <p>An {@link IOException} means that the read should be repeated. A gap in the feed is part of
 * the {@link #report}.
 */
public final class FeedReader {
  private static final int PAGE_BYTES = 512 << 10;

  /** A larger backlog takes several rounds, so that a failure repeats only a part of it. */
  private static final long READ_BYTES_MAX = 128 << 20;

  private static final long PROPOSAL_TIMEOUT_SECONDS = 10;

  private final long partitionId;
  private final PartitionStateMachine state;
  private final StoredConsumer.Key key;
  private final FeedView view;
  private final @Nullable String lost;
  private final Deque<FeedView.Unread> remaining = new ArrayDeque<>();
  private final Deque<FeedRecord> page = new ArrayDeque<>();
  private long bytesLeft;
  private int recordsLeft;

  /** Creates a reader for the records of a view. */
  FeedReader(
      Partition partition,
      StoredConsumer.Key key,
      FeedView view,
      long subscriptionVersion,
      long bytesMax,
      int recordsMax) {
    this.bytesLeft = bytesMax;
    this.recordsLeft = recordsMax;
    this.partitionId = partition.partitionId();
    this.state = partition.state();
    this.key = key;
    this.view = view;
    this.lost = whyLost(view, key, subscriptionVersion);
    if (lost == null) {
      view.shards().stream().filter(FeedReader::hasRecords).forEach(remaining::add);
    }
  }

  /** Closes time through the log, which only the partition's leader can do, and opens a reader. */
  public static FeedReader open(Partition partition, FeedSubscription subscription)
      throws IOException, InterruptedException {
    return open(partition, subscription, READ_BYTES_MAX);
  }

  static FeedReader open(Partition partition, FeedSubscription subscription, long bytesMax)
      throws IOException, InterruptedException {
    var close = new FeedCommand.CloseTime(subscription.tableId(), subscription.name(), 0);
    var failure = "Partition " + partition.partitionId() + " cannot serve its change feed now: ";
    try {
      var proposal =
          partition
              .log()
              .propose(ANY_TERM, CommandCodec.encode(LogCommand.of(close)).toArray())
              .get(PROPOSAL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      var result = OrderResults.of(proposal);
      if (!(result instanceof OrderResult.Done)) {
        throw new IOException(failure + result);
      }
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(failure + e, e);
    }
    var key = new StoredConsumer.Key(subscription.tableId(), subscription.name());
    try {
      var view = FeedView.read(partition.state().reader().store(), key);
      return new FeedReader(
          partition, key, view, subscription.version(), bytesMax, Integer.MAX_VALUE);
    } catch (StoreClosedException | ReplicaEmptyException e) {
      throw unreadable(partition.partitionId(), e);
    }
  }

  /** Returns why a subscription has missed changes, or null if it has not. */
  static @Nullable String whyLost(FeedView view, StoredConsumer.Key key, long subscriptionVersion) {
    var consumer = view.consumer();
    if (consumer == null) {
      return FeedReport.notRegistered(key.name());
    }
    return switch (consumer.state()) {
      case ACTIVE ->
          consumer.since() <= subscriptionVersion ? null : "the consumer was registered again";
      case OVERFLOWED ->
          "a disk was nearly full, or unread changes exceeded " + FeedSettings.BACKLOG_LIMIT.name();
      case EXPIRED -> "its changes were not read for " + FeedLimiter.IDLE_MAX.toDays() + " days";
      case RECOVERED -> "the partition was recovered and may have lost writes";
      case INCOMPLETE -> "it was merged with a partition that did not have the consumer";
    };
  }

  private static boolean hasRecords(FeedView.Unread unread) {
    return unread.bytes() > 0;
  }

  /** Returns the next record, or null at the end. Each key's changes are in order. */
  public @Nullable FeedRecord next() throws IOException {
    while (page.isEmpty() && hasNextPage()) {
      try {
        readPage(remaining.getFirst());
      } catch (StoreClosedException | ReplicaEmptyException | KeyUnavailableException e) {
        page.clear();
        throw unreadable(partitionId, e);
      }
    }
    return page.poll();
  }

  /** Moves to the end without reading. */
  void skipAll() {
    page.clear();
    remaining.clear();
  }

  /** Returns the size of the records that the limits have left unread. */
  long unreadBytes() {
    return remaining.stream().mapToLong(FeedView.Unread::bytes).sum();
  }

  private boolean hasNextPage() {
    return !remaining.isEmpty() && bytesLeft > 0 && recordsLeft > 0;
  }

  private void readPage(FeedView.Unread unread) throws IOException {
    var id = unread.shard().id();
    boolean beforeImages = Objects.requireNonNull(view.consumer()).beforeImages();
    try (var cursor = new ShardCursor(state.reader().store(), id)) {
      var acknowledged = cursor.cursorOf(key);
      if (acknowledged == null
          || acknowledged.next().compareTo(unread.from().next()) > 0
          || cursor.applied().compareTo(view.applied()) < 0) {
        throw new IOException("Records of " + id + " were deleted while they were being read.");
      }
      long bytes = 0;
      boolean found = cursor.seek(unread.from().next());
      for (; found && cursor.at().compareTo(unread.to().next()) < 0; found = cursor.next()) {
        if (bytes >= PAGE_BYTES || bytesLeft <= 0 || recordsLeft <= 0) {
          var from = new FeedCursor(id, cursor.at(), unread.from().bytes() + bytes);
          remaining.removeFirst();
          remaining.addFirst(new FeedView.Unread(unread.shard(), from, unread.to()));
          return;
        }
        byte[] value = cursor.feedRecord();
        bytes += value.length;
        bytesLeft -= value.length;
        recordsLeft--;
        page.add(FeedRecordCodec.decode(value, beforeImages));
      }
      if (unread.from().bytes() + bytes != unread.to().bytes()) {
        page.clear();
        throw new IOException("The records of " + id + " do not have the size that was written.");
      }
      remaining.removeFirst();
    }
  }

  private static IOException unreadable(long partitionId, RuntimeException cause) {
    return new IOException(
        "The change feed of partition "
            + partitionId
            + " cannot be read now: "
            + cause.getMessage(),
        cause);
  }

  /**
   * Returns the result for {@link dev.stator.model.feed.FeedRound#add}, after all records have been
   * read.
   */
  public FeedReport report() {
    if (!page.isEmpty() || hasNextPage()) {
      throw new IllegalStateException("Not all records have been read");
    }
    var stoppedAt = new HashMap<ShardId, FeedCursor>();
    remaining.forEach(unread -> stoppedAt.put(unread.shard().id(), unread.from()));
    var read = new ArrayList<FeedCursor>();
    var elsewhere = new ArrayList<FeedCursor>();
    for (var unread : view.shards()) {
      if (!unread.shard().held()) {
        elsewhere.add(unread.to());
      } else if (hasRecords(unread) || !unread.shard().open()) {
        read.add(stoppedAt.getOrDefault(unread.shard().id(), unread.to()));
      }
    }
    var consumer = view.consumer();
    long closed = consumer == null || lost != null ? 0 : consumer.closedVersion();
    return new FeedReport(
        partitionId,
        view.range(),
        lost,
        closed,
        view.applied(),
        read,
        elsewhere,
        !remaining.isEmpty());
  }
}
