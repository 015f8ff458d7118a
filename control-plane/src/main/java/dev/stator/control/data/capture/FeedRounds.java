package dev.stator.control.data.capture;

import dev.stator.archive.capture.UploadChanges;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.feed.FeedLostException;
import dev.stator.model.feed.FeedRound;
import dev.stator.model.feed.SkewPeriod;
import dev.stator.proto.node.VersionedResult;
import dev.stator.rpc.feed.FeedConsumers;
import dev.stator.rpc.node.DataTaskClient;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Has the leaders of a table's partitions upload a consumer's changes. Thread-safe; calls block.
 *
 * <p>The cursors are replicated in the partitions. Acknowledge a round only after its list of files
 * is durable where the next leader will look. A round that is not acknowledged is read again.
 */
public final class FeedRounds {
  /**
   * Bounds a round's list after a long outage. The first file of each partition does not count, so
   * that a round without a backlog is always complete.
   */
  private static final int BACKLOG_FILES_MAX = 10_000;

  private final DataServices services;
  private final FeedConsumers consumers;

  public FeedRounds(DataServices services) {
    this.services = services;
    this.consumers = new FeedConsumers(services::image, this::propose);
  }

  private VersionedResult propose(ClusterImage image, PartitionRecord partition, Bytes command) {
    var orders = services.reconcile().orders();
    return services
        .leaders()
        .call(
            image,
            partition,
            node -> orders.proposeForVersion(node, partition.partitionId(), command),
            VersionedResult::order,
            order -> new VersionedResult(order, 0));
  }

  /** Registers and removes the consumers. */
  public FeedConsumers consumers() {
    return consumers;
  }

  /**
   * Runs a round that may be incomplete. Its files can still be stored and acknowledged, so that
   * one unavailable partition does not make the others upload their backlog again and again.
   */
  public Round attempt(Capture capture) throws InterruptedException {
    var feed = new FeedRound(services.image(), capture.subscription());
    var files = new ArrayList<FileRef>();
    var skewPeriods = new ArrayList<SkewPeriod>();
    var failures = new ConcurrentSkipListMap<Long, Exception>();
    try {
      for (var next = feed.pending(); !next.isEmpty(); next = untried(feed, failures.keySet())) {
        for (var uploaded : upload(capture, next, failures)) {
          feed.add(uploaded.report());
          files.addAll(uploaded.files());
          skewPeriods.addAll(uploaded.skewPeriods());
        }
      }
      return failures.isEmpty()
          ? new Round(files, feed.closedVersion(), null, feed, skewPeriods)
          : new Round(files, 0, failures.firstEntry().getValue(), feed, skewPeriods);
    } catch (FeedLostException | IOException e) {
      return new Round(files, 0, e, feed, skewPeriods);
    }
  }

  private static List<PartitionRecord> untried(FeedRound feed, Set<Long> failed) {
    return feed.pending().stream()
        .filter(partition -> !failed.contains(partition.partitionId()))
        .toList();
  }

  private Collection<UploadChanges.Uploaded> upload(
      Capture capture, List<PartitionRecord> partitions, Map<Long, Exception> failures)
      throws IOException, InterruptedException {
    var results = new ConcurrentLinkedQueue<UploadChanges.Uploaded>();
    var backlogFiles = new AtomicInteger();
    var deferred = new IOException("The backlog of changes is too large for one round");
    Parallel.run(
        partitions.size(),
        services.tasks().parallelism(),
        index -> {
          var partition = partitions.get(index);
          if (backlogFiles.get() >= BACKLOG_FILES_MAX) {
            failures.put(partition.partitionId(), deferred);
            return;
          }
          var request =
              new UploadChanges(
                  partition.partitionId(), capture.subscription(), capture.key(), capture.prefix());
          try {
            var uploaded =
                services
                    .tasks()
                    .runOnLeader(
                        partition, UploadChanges.TASK, request, DataTaskClient.Listener.NONE);
            results.add(uploaded);
            backlogFiles.addAndGet(Math.max(0, uploaded.files().size() - 1));
          } catch (IOException | DataJobException e) {
            failures.put(partition.partitionId(), e);
          }
        });
    return results;
  }

  /**
   * Lets the partitions delete a round's changes. Those that miss it return them in the next round.
   */
  public void acknowledge(Round round) throws InterruptedException {
    consumers.acknowledge(round.feed());
  }
}
