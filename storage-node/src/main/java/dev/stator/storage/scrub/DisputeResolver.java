package dev.stator.storage.scrub;

import dev.stator.model.settings.ScrubSettings;
import dev.stator.proto.node.RunningDigest;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.replica.ReplicaStoppedException;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.serving.Partition;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares each disputed replica of this node with the partition's voters (INV-7). It needs neither
 * a leader nor the control plane.
 *
 * <p>A replica that differs from a majority stops, and is rebuilt. Any other replica disputes the
 * digests that differ from its own, which is how a leader learns that it has diverged. It serves
 * again once a majority agrees with it. In a tie both sides wait. A copy of another replica has no
 * vote until a majority has agreed with its digest.
 */
public final class DisputeResolver implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(DisputeResolver.class);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  /** A voter's digest and this replica's, at the same entry. */
  private record Comparison(String voter, RunningDigest own, long other) {
    boolean agrees() {
      return own.digest() == other;
    }
  }

  private final String nodeId;
  private final Replicas replicas;
  private final Function<String, Channel> channels;
  private final BackgroundLoop loop = new BackgroundLoop("digest-disputes", this::resolveAll);

  public DisputeResolver(String nodeId, Replicas replicas, Function<String, Channel> channels) {
    this.nodeId = nodeId;
    this.replicas = replicas;
    this.channels = channels;
  }

  /** Call this before the replica applies its first entry. */
  public void attach(PartitionStateMachine state) {
    state.digests().onDispute(loop::wake);
  }

  @Override
  public void start() {
    loop.start();
  }

  private Duration resolveAll() {
    for (var replica : replicas.all()) {
      var partition = replica.partition();
      try {
        if (replica.state().digests().isDisputed() && partition.log().status().alive()) {
          resolve(partition);
        }
      } catch (IOException e) {
        partition.log().stop(e);
      }
    }
    return RETRY_DELAY;
  }

  private void resolve(Partition partition) throws IOException {
    var voters = partition.log().status().voters();
    int majority = voters.size() / 2 + 1;
    var comparisons = voters.stream().flatMap(voter -> compare(partition, voter).stream()).toList();
    var differing = comparisons.stream().filter(each -> !each.agrees()).toList();
    if (differing.size() >= majority) {
      partition
          .log()
          .stop(
              new ReplicaStoppedException(
                  "its digest differs from the majority "
                      + differing.stream().map(Comparison::voter).toList()));
      return;
    }
    differing.forEach(each -> call(partition, each.voter, each.own, /* dispute= */ true));
    var confirmed = newestAgreed(comparisons, majority);
    if (confirmed.isPresent() && partition.state().digests().confirm(confirmed.get())) {
      LOG.info(
          "Partition {}: a majority has confirmed this replica's digest", partition.partitionId());
      partition.log().renew(); // A leader that was elected meanwhile has no lease yet.
    }
  }

  /**
   * Returns whether a replica may be copied, and disputes it if a voter differs at an entry where
   * no majority agrees with it. Otherwise the replica and its copy would outvote that voter.
   */
  public boolean checkBeforeCopy(Partition partition) {
    var history = partition.state().digests();
    if (partition.state().semanticsVersion() >= ScrubSettings.SINCE_VERSION) {
      var voters = partition.log().status().voters();
      var comparisons =
          voters.stream().flatMap(voter -> compare(partition, voter).stream()).toList();
      var agreed = newestAgreed(comparisons, voters.size() / 2 + 1).orElse(RunningDigest.UNKNOWN);
      for (var each : comparisons) {
        if (!each.agrees() && each.own.index() > agreed.index()) {
          history.dispute(new RunningDigest(each.own.index(), each.other), each.voter + "'s");
        }
      }
    }
    return !history.isDisputed();
  }

  /** Whether a majority of the voters has this replica's digest at some entry. */
  boolean agreesWithMajority(Partition partition) {
    var voters = partition.log().status().voters();
    var comparisons = voters.stream().flatMap(voter -> compare(partition, voter).stream()).toList();
    return newestAgreed(comparisons, voters.size() / 2 + 1).isPresent();
  }

  /** Returns the newest digest that this replica shares with a majority. */
  private static Optional<RunningDigest> newestAgreed(List<Comparison> comparisons, int majority) {
    return comparisons.stream()
        .filter(Comparison::agrees)
        .map(Comparison::own)
        .sorted(Comparator.comparingLong(RunningDigest::index).reversed())
        .skip(majority - 1L)
        .findFirst();
  }

  /** Returns nothing if the voter is unreachable, or no entry is in both histories. */
  private Optional<Comparison> compare(Partition partition, String voter) {
    var history = partition.state().digests();
    var newest = history.upTo(Long.MAX_VALUE);
    var other =
        voter.equals(nodeId)
            ? partition.state().independentDigest(newest.index())
            : call(partition, voter, newest, /* dispute= */ false);
    var own = history.upTo(other.index());
    return own.index() >= 0 && own.index() == other.index()
        ? Optional.of(new Comparison(voter, own, other.digest()))
        : Optional.empty();
  }

  private RunningDigest call(
      Partition partition, String voter, RunningDigest own, boolean dispute) {
    var address = replicas.address(voter, partition.partitionId());
    try {
      return address == null
          ? RunningDigest.UNKNOWN
          : new NodeClient(channels.apply(address.serviceAddress()), CALL_TIMEOUT)
              .compareDigest(partition.partitionId(), own, dispute);
    } catch (NodeUnreachableException e) {
      return RunningDigest.UNKNOWN;
    }
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    metrics.node(
        "stator_node_replicas_disputed",
        "Replicas that serve nothing because their digest differs from another replica's",
        (double)
            replicas.all().stream().filter(each -> each.state().digests().isDisputed()).count());
  }

  @Override
  public void close() {
    loop.close();
  }
}
