package dev.stator.rpc.feed;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.feed.FeedRound;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.VersionedResult;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes the feed consumers of a table in its partitions. All methods block, and can be repeated
 * after an {@link IOException}. Thread-safe.
 *
 * <p>Commands for a whole table name each partition's range epoch. Once all partitions of one map
 * have applied such a command, it covers every key, whatever splits and merges follow.
 */
public final class FeedConsumers {
  private static final int CLUSTER_VERSION_MIN = 2;
  private static final int ATTEMPTS_MAX = 10;
  private static final int PARALLEL_COMMANDS_MAX = 256;
  private static final Duration RETRY_DELAY_STEP = Duration.ofMillis(100);

  /** Sends a command to a partition's leader. */
  public interface Proposer {
    VersionedResult propose(ClusterImage image, PartitionRecord partition, Bytes command);
  }

  private record Epoch(long partitionId, long rangeEpoch) {
    Epoch(PartitionRecord partition) {
      this(partition.partitionId(), partition.rangeEpoch());
    }
  }

  private final Supplier<ClusterImage> images;
  private final Proposer proposer;

  /**
   * @param images returns the current cluster map
   */
  public FeedConsumers(Supplier<ClusterImage> images, Proposer proposer) {
    this.images = images;
    this.proposer = proposer;
  }

  /**
   * Starts recording a table's changes. If the consumer is already active, it keeps its cursors.
   *
   * @param table a table whose partitions have its schema
   */
  public FeedSubscription register(TableRecord table, String name, boolean beforeImages)
      throws IOException, InterruptedException {
    if (images.get().clusterVersion() < CLUSTER_VERSION_MIN) {
      throw new IOException(
          "The change feed needs cluster version 2. Run `stator upgrade finalize`.");
    }
    int tableId = table.schema().tableId();
    var ranges = Keyspace.tableRanges(table.schema());
    long version =
        proposeToAll(new FeedCommand.AddConsumer(tableId, name, beforeImages), ranges, ranges);
    // Without this, a partition with a slower clock could give a later write a lower version.
    proposeToAll(new FeedCommand.CloseTime(tableId, name, version), ranges, ranges);
    return new FeedSubscription(tableId, name, ranges, version);
  }

  /**
   * Returns a version at or above that of every write of the table that was acknowledged before the
   * call, and raises all of its partitions' clocks to it.
   *
   * <p>The proposer must report the partition's clock after each command.
   */
  public long currentVersion(FeedSubscription subscription)
      throws IOException, InterruptedException {
    int tableId = subscription.tableId();
    var ranges = subscription.ranges();
    long version =
        proposeToAll(new FeedCommand.CloseTime(tableId, subscription.name(), 0), ranges, ranges);
    proposeToAll(new FeedCommand.CloseTime(tableId, subscription.name(), version), ranges, ranges);
    return version;
  }

  /** Raises the clocks of a table's partitions, so that its feed can be closed at a version. */
  public void raiseClocks(FeedSubscription subscription, long version)
      throws IOException, InterruptedException {
    var ranges = subscription.ranges();
    proposeToAll(
        new FeedCommand.CloseTime(subscription.tableId(), subscription.name(), version),
        ranges,
        ranges);
  }

  /**
   * Removes a consumer only from the partitions that have keys of its table now. The others record
   * nothing, and remove the consumer when the map shows that its backup or PITR archive no longer
   * reads it.
   */
  public void stopRecording(FeedSubscription subscription)
      throws IOException, InterruptedException {
    var ranges = subscription.ranges();
    proposeToAll(
        new FeedCommand.RemoveConsumer(subscription.tableId(), subscription.name()),
        ranges,
        ranges);
  }

  /** Like {@link #stopRecording(FeedSubscription)}, and does nothing if the table was deleted. */
  public void stopRecording(int tableId, String name) throws IOException, InterruptedException {
    stopRecording(new FeedSubscription(tableId, name, currentRanges(tableId), 0));
  }

  /**
   * Removes a consumer and its records, also after its table was deleted. Any partition may once
   * have had keys of the table, so all get the command, but only the table's current partitions
   * must answer. The others record nothing, and eventually remove an unused consumer by themselves.
   */
  public void remove(int tableId, String name) throws IOException, InterruptedException {
    var required = currentRanges(tableId);
    if (images.get().clusterVersion() >= CLUSTER_VERSION_MIN) {
      proposeToAll(new FeedCommand.RemoveConsumer(tableId, name), List.of(KeyRange.ALL), required);
    }
  }

  /** Returns no ranges if the table has been deleted. */
  private List<KeyRange> currentRanges(int tableId) {
    return images.get().tables().values().stream()
        .filter(table -> table.schema().tableId() == tableId)
        .flatMap(table -> Keyspace.tableRanges(table.schema()).stream())
        .toList();
  }

  /**
   * Lets the partitions delete the records of a round, which must be stored durably by now. Returns
   * false if some partition did not confirm it; the next round then reads its records again.
   */
  public boolean acknowledge(FeedRound round) throws InterruptedException {
    var image = images.get();
    var subscription = round.subscription();
    var confirmed =
        callAll(
            List.copyOf(round.acknowledgements().entrySet()),
            each -> {
              var partition = image.partitionOrSurvivor(each.getKey());
              var command =
                  new FeedCommand.Acknowledge(
                      subscription.tableId(), subscription.name(), each.getValue());
              return partition != null
                  && proposer
                          .propose(image, partition, CommandCodec.encode(LogCommand.of(command)))
                          .order()
                      instanceof OrderResult.Done;
            });
    return !confirmed.contains(false);
  }

  /**
   * Proposes a command to the partitions that overlap {@code targets}, until those that overlap
   * {@code required} have applied it. Returns the highest version in the outcomes.
   */
  private long proposeToAll(FeedCommand command, List<KeyRange> targets, List<KeyRange> required)
      throws IOException, InterruptedException {
    var done = new HashSet<Epoch>();
    long version = 0;
    for (int attempt = 1; ; attempt++) {
      var image = images.get();
      var partitions =
          targets.stream()
              .flatMap(range -> image.partitionMap().overlapping(range).stream())
              .distinct()
              .filter(partition -> !done.contains(new Epoch(partition)))
              .toList();
      var results =
          callAll(
              partitions,
              partition ->
                  proposer.propose(
                      image,
                      partition,
                      CommandCodec.encode(
                          new LogCommand(Bytes.EMPTY, 0, partition.rangeEpoch(), command))));
      String failure = null;
      for (int i = 0; i < partitions.size(); i++) {
        var partition = partitions.get(i);
        var result = results.get(i);
        if (result.order() instanceof OrderResult.Done) {
          done.add(new Epoch(partition));
          version = Math.max(version, result.version());
        } else if (overlaps(partition, required)) {
          failure =
              "Partition "
                  + partition.partitionId()
                  + " did not apply a change feed command: "
                  + result.order();
        }
      }
      if (failure == null) {
        return version;
      }
      if (attempt == ATTEMPTS_MAX) {
        throw new IOException(failure);
      }
      Thread.sleep(RETRY_DELAY_STEP.multipliedBy(attempt));
    }
  }

  /** Makes a limited number of calls at once, and returns all results in order. */
  private static <T, R> List<R> callAll(List<T> targets, Function<T, R> call)
      throws InterruptedException {
    var results = new ConcurrentSkipListMap<Integer, R>();
    Parallel.<RuntimeException>run(
        targets.size(), PARALLEL_COMMANDS_MAX, i -> results.put(i, call.apply(targets.get(i))));
    return List.copyOf(results.values());
  }

  private static boolean overlaps(PartitionRecord partition, List<KeyRange> ranges) {
    return ranges.stream().anyMatch(partition.range()::overlaps);
  }
}
