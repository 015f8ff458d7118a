package dev.stator.router;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.rpc.relay.PeerRoutes;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a router is cut off: it reaches neither a majority of the control plane nor a
 * majority of any partition. An outage of only the control plane, or of only the storage nodes,
 * affects all routers alike, so it takes none out of service. Thread-safe.
 *
 * <p>The links' own pings also time out under overload. A suspicion therefore counts only if the
 * same servers leave a ping unanswered for much longer.
 */
final class IsolationMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IsolationMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(4);
  private static final String REASON =
      "it reaches neither a majority of the control plane nor a majority of any partition";

  /** The links to the servers of one role. See {@link PeerRoutes#silent}. */
  record Links(Supplier<Set<String>> silent, Confirmation confirmation) {
    static Links of(PeerRoutes routes) {
      return new Links(routes::silent, addresses -> routes.ping(addresses, CONFIRM_TIMEOUT));
    }
  }

  interface Confirmation {
    /** Starts to ping the addresses. The result blocks, and returns those that did not answer. */
    Supplier<Set<String>> start(Set<String> addresses);
  }

  private final Supplier<ClusterImage> map;
  private final Supplier<List<String>> memberAddresses;
  private final Links members;
  private final Links nodes;
  private final Runnable closeClients;
  private final BackgroundLoop loop = BackgroundLoop.virtual("isolation", this::runRound);
  private volatile boolean isolated;

  /**
   * @param closeClients runs repeatedly while the router is cut off
   */
  IsolationMonitor(
      Supplier<ClusterImage> map,
      Supplier<List<String>> memberAddresses,
      Links members,
      Links nodes,
      Runnable closeClients) {
    this.map = map;
    this.memberAddresses = memberAddresses;
    this.members = members;
    this.nodes = nodes;
    this.closeClients = closeClients;
  }

  void start() {
    loop.startAfter(INTERVAL);
  }

  @Nullable String notReadyBecause() {
    return isolated ? REASON : null;
  }

  Duration runRound() {
    var silentMembers = members.silent().get();
    var silentNodes = nodes.silent().get();
    boolean now = isCutOff(silentMembers, silentNodes);
    if (now && !isolated) {
      var memberPings = members.confirmation().start(silentMembers);
      var nodePings = nodes.confirmation().start(silentNodes);
      now = isCutOff(memberPings.get(), nodePings.get());
    }
    if (now && !isolated) {
      LOG.warn("This router is not ready: {}. Check its network and the other servers.", REASON);
    } else if (isolated && !now) {
      LOG.info("This router reaches the cluster again");
    }
    isolated = now;
    if (now) {
      closeClients.run();
    }
    return INTERVAL;
  }

  private boolean isCutOff(Set<String> silentMembers, Set<String> silentNodes) {
    if (hasMajority(memberAddresses.get(), address -> !silentMembers.contains(address))) {
      return false;
    }
    var image = map.get();
    return !image.partitions().isEmpty()
        && image.partitions().values().stream()
            .noneMatch(partition -> reachesMajority(image, partition, silentNodes));
  }

  private static boolean reachesMajority(
      ClusterImage image, PartitionRecord partition, Set<String> silentNodes) {
    return hasMajority(
        partition.replicas(),
        nodeId -> {
          var node = image.nodes().get(nodeId);
          return node != null
              && node.replacedBy() == null
              && !silentNodes.contains(node.serviceAddress());
        });
  }

  private static boolean hasMajority(List<String> servers, Predicate<String> reached) {
    return 2 * servers.stream().filter(reached).count() > servers.size();
  }

  @Override
  public void close() {
    loop.close();
  }
}
