package dev.stator.admin;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.rpc.node.LeaderSearch;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Deletes stream records before their retention period ends. Calls block. */
public final class StreamAdmin {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);
  private static final long FIRST_TERM = 1;

  private final AdminClient admin;

  public StreamAdmin(AdminClient admin) {
    this.admin = admin;
  }

  /**
   * Trims the current and earlier streams of a table. It asks every partition, because records stay
   * with the parent of a split.
   *
   * @param keep younger records stay; zero deletes all
   * @throws AdminException if a partition is not trimmed within the timeout
   */
  public void trim(int tableId, Duration keep, Duration timeout, Consumer<String> onProgress)
      throws InterruptedException {
    // A merge changes the epoch, and may bring records into a partition that was already trimmed.
    var doneEpochs = new HashMap<Long, Long>();
    var terms = new HashMap<Long, Long>();
    var poll = Poll.of(timeout, RETRY_INTERVAL);
    var obstacles = new TreeMap<Long, OrderResult>();
    do {
      obstacles.clear();
      var image = admin.image();
      for (var partition : image.partitions().values()) {
        if (doneEpochs.getOrDefault(partition.partitionId(), -1L) == partition.rangeEpoch()) {
          continue;
        }
        var result = trim(image, partition, tableId, keep, terms);
        if (result instanceof OrderResult.Done) {
          doneEpochs.put(partition.partitionId(), partition.rangeEpoch());
        } else {
          obstacles.put(partition.partitionId(), result);
        }
        if (poll.isReportDue(REPORT_INTERVAL)) {
          onProgress.accept(
              "Trimmed " + doneEpochs.size() + " of " + image.partitions().size() + " partitions.");
        }
      }
    } while (!obstacles.isEmpty() && poll.pause());
    if (!obstacles.isEmpty()) {
      var first = obstacles.firstEntry();
      String why =
          first.getValue() instanceof OrderResult.Refused(var reason)
              ? reason
              : "no leader of this release answers";
      throw AdminException.unavailable(
          "The stream is not trimmed in %d of the partitions. Partition %d: %s."
              .formatted(obstacles.size(), first.getKey(), why),
          "Check 'stator cluster status' and 'stator upgrade status', and repeat the command.");
    }
  }

  /**
   * @param terms the known term of each partition. A wrong one is refused, and then read from the
   *     leader
   */
  private OrderResult trim(
      ClusterImage image,
      PartitionRecord partition,
      int tableId,
      Duration keep,
      Map<Long, Long> terms) {
    long id = partition.partitionId();
    OrderResult result = new OrderResult.NotLeader(null);
    var search = new LeaderSearch(image, partition.replicas());
    for (var node = search.next(); node != null; node = search.next()) {
      var client = admin.node(node, REPLY_TIMEOUT);
      result = client.trimStream(id, terms.getOrDefault(id, FIRST_TERM), tableId, keep);
      if (result.equals(new OrderResult.NotLeader(node.nodeId())) && readTerms(client, terms)) {
        result = client.trimStream(id, terms.getOrDefault(id, FIRST_TERM), tableId, keep);
      }
      if (result instanceof OrderResult.Impossible(var reason)) {
        throw new AdminException(reason + ".", "Repeat the command without --keep.");
      } else if (result instanceof OrderResult.NotLeader(var leader)) {
        search.hint(leader);
      } else if (!(result instanceof OrderResult.Unreachable)) {
        break;
      }
    }
    return result;
  }

  /** Adds the terms of the partitions that a node leads. Returns false if it does not answer. */
  private static boolean readTerms(NodeClient node, Map<Long, Long> terms) {
    try {
      node.status().replicas().stream()
          .filter(ReplicaReport::serving)
          .forEach(replica -> terms.put(replica.partitionId(), replica.term()));
      return true;
    } catch (NodeUnreachableException e) {
      return false;
    }
  }
}
