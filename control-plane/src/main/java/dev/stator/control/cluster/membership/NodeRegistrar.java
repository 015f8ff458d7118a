package dev.stator.control.cluster.membership;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.AdmitNode;
import dev.stator.control.core.metadata.MetadataCommand.ReadmitNode;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.Registration;
import dev.stator.proto.upgrade.MemberVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader whether a registering node may take the place of another one. Thread-safe.
 *
 * <p>An empty directory at a known address can mean a lost disk, a disk that is not mounted, or a
 * copied config file on another machine. The node replaces the old one only if both of these hold:
 *
 * <ul>
 *   <li>The new process is the one that answers at the address, and the old node is silent.
 *   <li>Every partition of the old node has a leader and a running majority without it. {@code
 *       --replaces} skips this check.
 * </ul>
 *
 * <p>A replacement is never final. A replaced node that returns with its directory is readmitted,
 * and its successor at the same address is then the replaced one.
 */
public final class NodeRegistrar {
  /** A node that has missed this many heartbeats is silent, and its report is not used. */
  private static final int HEARTBEATS_MISSED_MAX = 3;

  /** Longer than the pause between a node's attempts, and than the start of an empty node. */
  private static final long ATTEMPT_GAP_NANOS_MAX = Duration.ofSeconds(15).toNanos();

  private static final int PARTITIONS_NAMED_MAX = 5;

  /** The answer to one attempt to register. */
  public sealed interface Decision {
    /** Applying the command can still refuse the node. */
    record Propose(MetadataCommand command) implements Decision {}

    /** The node tries again. */
    record Wait(String reason) implements Decision {}

    /** The node exits. */
    record Refuse(String reason) implements Decision {}
  }

  /** Asks the control plane's members for their versions. */
  public interface Members {
    List<MemberVersion> versions() throws InterruptedException;
  }

  /** The first and the latest attempt to take a node's place. */
  private record Attempts(long firstNanos, long lastNanos) {}

  private final Supplier<Metadata> metadata;
  private final NodeReports reports;
  private final Function<String, @Nullable String> nodeAt;
  private final Members members;
  private final LongSupplier nanoTime;
  private final Map<String, Attempts> attemptsByOldNode = new ConcurrentHashMap<>();
  private volatile long lossAcceptedUntilNanos;

  /**
   * @param nodeAt returns the ID of the node that answers at a service address: empty if it has
   *     none yet, and null if none answers
   */
  public NodeRegistrar(
      Supplier<Metadata> metadata,
      NodeReports reports,
      Function<String, @Nullable String> nodeAt,
      Members members,
      LongSupplier nanoTime) {
    this.metadata = metadata;
    this.reports = reports;
    this.nodeAt = nodeAt;
    this.members = members;
    this.nanoTime = nanoTime;
    this.lossAcceptedUntilNanos = nanoTime.getAsLong();
  }

  /** Blocks while it calls the node's address. */
  public Decision decide(Bytes requestId, Registration node) throws InterruptedException {
    var current = metadata.get();
    var image = current.image();
    var admit = new Decision.Propose(new AdmitNode(node));
    if (current.remembered().containsKey(requestId)) {
      return admit;
    }
    var occupant = node.otherAtItsAddress(image.nodes().values());
    if (node.nodeId().isEmpty()) {
      var obstacle = obstacleToNewNode(current, node, occupant);
      return obstacle == null ? admit : obstacle;
    }
    var known = image.nodes().get(node.nodeId());
    if (!node.clusterId().equals(image.clusterId())
        || known == null
        || known.replacedBy() == null) {
      return admit;
    }
    var obstacle =
        occupant == null || !node.hasAddressesOf(known)
            ? null
            : obstacleToReturn(current, node, occupant);
    obstacle = obstacle == null ? olderMember(current, node) : obstacle;
    return obstacle == null ? new Decision.Propose(new ReadmitNode(node)) : obstacle;
  }

  private @Nullable Decision obstacleToNewNode(
      Metadata current, Registration node, @Nullable NodeRecord occupant) {
    var named = current.image().nodes().get(node.replaces());
    if (named != null
        && (reports.alive(named.nodeId())
            || named.nodeId().equals(nodeAt.apply(named.serviceAddress())))) {
      return new Decision.Refuse(
          "Node " + named.nodeId() + " is alive: stop it before you replace it.");
    }
    if (occupant == null) {
      return null;
    }
    var obstacle = addressInUse(node, occupant);
    if (obstacle != null || occupant.equals(named)) {
      return obstacle;
    }
    if (named != null && named.replacedBy() == null) {
      return new Decision.Refuse(
          "This node has the address of %s, so it cannot replace %s. Correct --replaces or --host."
              .formatted(occupant.nodeId(), named.nodeId()));
    }
    if (!node.replaces().isEmpty()) {
      return null; // apply says why it cannot be replaced
    }
    var needed = partitionsThatNeed(current, occupant);
    if (isRecent(current, reports.sinceLastContact(occupant.nodeId()))) {
      return new Decision.Wait(
          "node %s, which has this address, has just sent a heartbeat. If it runs elsewhere, stop it or change --host here"
              .formatted(occupant.nodeId()));
    }
    return needed.isEmpty()
        ? null
        : new Decision.Wait(
            "this data directory is empty, but %s without node %s, which had this address. Stop this process, mount that node's disk and start it again, or start the other nodes. If the disk is lost for good, add --replaces %2$s or see docs/operate/recovery/partition.md"
                .formatted(lackMajority(needed), occupant.nodeId()));
  }

  /** A directory that no partition needs has no more right to the address than an empty one. */
  private @Nullable Decision obstacleToReturn(
      Metadata current, Registration node, NodeRecord occupant) {
    var obstacle = addressInUse(node, occupant);
    if (obstacle != null || !current.replicas().on(node.nodeId()).partitions().isEmpty()) {
      return obstacle;
    }
    var needed = partitionsThatNeed(current, occupant);
    return needed.isEmpty()
        ? null
        : new Decision.Wait(
            "this is the directory of node %s, but node %s has since run at this address with another one, and %s without it. Start the other nodes, or restart this process with the directory of %2$s, which may be hidden under this disk's mount point"
                .formatted(node.nodeId(), occupant.nodeId(), lackMajority(needed)));
  }

  /** Returns null if the registering process answers at its address, and the occupant does not. */
  private @Nullable Decision addressInUse(Registration node, NodeRecord occupant) {
    String atOwn = nodeAt.apply(node.serviceAddress());
    boolean same = occupant.serviceAddress().equals(node.serviceAddress());
    if (occupant.nodeId().equals(same ? atOwn : nodeAt.apply(occupant.serviceAddress()))) {
      return new Decision.Refuse(
          "Node %s is running at %s. Each node needs its own --host and ports. If this config file was copied from another machine, correct them."
              .formatted(
                  occupant.nodeId(), same ? occupant.serviceAddress() : occupant.raftAddress()));
    }
    return node.nodeId().equals(atOwn)
        ? null
        : new Decision.Wait(
            "the control plane does not reach this process at %s, the address of node %s. Check that --host names this machine"
                .formatted(node.serviceAddress(), occupant.nodeId()));
  }

  /**
   * Returns the partitions that are not known to work without the node. Only heartbeats after the
   * first attempt count, because the other nodes may have stopped together with this one.
   */
  private List<Long> partitionsThatNeed(Metadata current, NodeRecord node) {
    long now = nanoTime.getAsLong();
    forgetEndedAttempts(now);
    var attempts =
        attemptsByOldNode.compute(
            node.nodeId(), (_, old) -> new Attempts(old == null ? now : old.firstNanos(), now));
    if (now - lossAcceptedUntilNanos < 0) {
      return List.of();
    }
    var waited = Duration.ofNanos(now - attempts.firstNanos());
    return current.replicas().on(node.nodeId()).partitions().stream()
        .filter(each -> each.active() && !worksWithout(current, each, node.nodeId(), waited))
        .map(PartitionRecord::partitionId)
        .sorted()
        .toList();
  }

  /** Attempts end with a pause, and when the old node is heard from again. */
  private void forgetEndedAttempts(long now) {
    attemptsByOldNode
        .entrySet()
        .removeIf(each -> {
          var silence = reports.sinceLastContact(each.getKey());
          return now - each.getValue().lastNanos() > ATTEMPT_GAP_NANOS_MAX
              || (silence != null && silence.toNanos() < now - each.getValue().firstNanos());
        });
  }

  private boolean worksWithout(
      Metadata current, PartitionRecord partition, String absent, Duration waited) {
    long id = partition.partitionId();
    for (String candidate : partition.replicas()) {
      var leading = reports.replica(candidate, id);
      if (leading == null || !leading.serving()) {
        continue;
      }
      var running =
          leading.allVoters().stream()
              .filter(voter -> !voter.equals(absent) && runs(current, voter, id, waited))
              .toList();
      if (running.contains(candidate)
          && leading.transition().hasMajority(leading.voters(), running::contains)) {
        return true;
      }
    }
    return false;
  }

  private boolean runs(Metadata current, String nodeId, long partitionId, Duration waited) {
    var silence = reports.sinceLastContact(nodeId);
    var replica = reports.replica(nodeId, partitionId);
    return silence != null
        && silence.compareTo(waited) < 0
        && isRecent(current, silence)
        && replica != null
        && replica.alive();
  }

  private static boolean isRecent(Metadata current, @Nullable Duration silence) {
    var interval = NodeReport.interval(current.image().nodes().size());
    return silence != null && silence.compareTo(interval.multipliedBy(HEARTBEATS_MISSED_MAX)) < 0;
  }

  private static String lackMajority(List<Long> partitionIds) {
    String named =
        partitionIds.stream()
            .limit(PARTITIONS_NAMED_MAX)
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    int more = partitionIds.size() - PARTITIONS_NAMED_MAX;
    return partitionIds.size() == 1
        ? "partition " + named + " has no working majority"
        : "partitions %s%s have no working majority"
            .formatted(named, more > 0 ? " and " + more + " more" : "");
  }

  /**
   * Finalization needs every node, so a readmission cannot wait for it. See {@link ReadmitNode}.
   */
  private @Nullable Decision olderMember(Metadata current, Registration node)
      throws InterruptedException {
    if (current.image().clusterVersion() >= ReadmitNode.SINCE_VERSION) {
      return null;
    }
    var older =
        members.versions().stream()
            .filter(member -> !member.supports(ReadmitNode.SINCE_VERSION))
            .map(MemberVersion::name)
            .toList();
    return older.isEmpty()
        ? null
        : new Decision.Wait(
            "node %s was replaced, and can return once every control plane member runs release 0.5.0 or later. Start or upgrade %s"
                .formatted(node.nodeId(), String.join(", ", older)));
  }

  /**
   * Lets the nodes that are waiting take their places: an operator says that the disks are lost.
   */
  public void acceptLoss() {
    if (hasPendingAttempt()) {
      lossAcceptedUntilNanos = nanoTime.getAsLong() + ATTEMPT_GAP_NANOS_MAX;
    }
  }

  /** Whether a node that {@link #acceptLoss} lets in has not sent its first report yet. */
  public boolean isAdmittingAfterLoss() {
    return nanoTime.getAsLong() - lossAcceptedUntilNanos < 0 && hasPendingAttempt();
  }

  private boolean hasPendingAttempt() {
    forgetEndedAttempts(nanoTime.getAsLong());
    var nodes = metadata.get().image().nodes();
    return attemptsByOldNode.keySet().stream()
        .map(nodes::get)
        .anyMatch(old ->
            old != null && (old.replacedBy() == null || reports.latest(old.replacedBy()) == null));
  }
}
