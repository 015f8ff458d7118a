package dev.stator.storage.split;

import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.PeerAddress;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.Replicas;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes splits on this node. It bootstraps each child from its base, makes the parent's leader
 * campaign in the child, and proposes SplitDone once the child has committed an entry. The next
 * step follows from the replicas' state and is idempotent, so the work resumes after a crash.
 */
final class ChildReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ChildReconciler.class);
  private static final long POLL_MILLIS = 500;

  /**
   * A child's first entry wakes the reconciler, but nothing signals that the parent's leader has
   * begun to serve.
   */
  private static final long FAST_POLL_MILLIS = 50;

  /** A closed child gets no new base, so its directory is checked only this rarely. */
  private static final int ROUNDS_PER_RECHECK = 120;

  private final Set<Long> closedWithoutBase = new HashSet<>();
  private long rounds;
  private final String nodeId;
  private final Replicas replicas;
  private final ChildReplicas children;
  private final Failpoints failpoints;

  ChildReconciler(NodeContext node, ChildReplicas children) {
    this.nodeId = node.nodeId();
    this.replicas = node.replicas();
    this.failpoints = node.failpoints();
    this.children = children;
  }

  /** Takes the next step for every child. Returns the delay until the next run. */
  Duration reconcile() {
    if (++rounds % ROUNDS_PER_RECHECK == 0) {
      closedWithoutBase.clear();
    }
    boolean soon = false;
    for (var parent : replicas.all()) {
      for (var child : parent.state().reader().children()) {
        soon |= reconcile(parent, child);
      }
    }
    return Duration.ofMillis(soon ? FAST_POLL_MILLIS : POLL_MILLIS);
  }

  private boolean reconcile(OpenReplica parent, StoredChild child) {
    long term = parent.partition().log().servingTerm();
    boolean leads = term != 0;
    if (child.open() || !closedWithoutBase.contains(child.childId())) {
      if (parent.folder().hasBase(child.childId())) {
        bootstrap(parent, child, leads);
      } else if (!child.open()) {
        closedWithoutBase.add(child.childId());
      }
    }
    boolean committed = hasCommitted(child);
    if (committed) {
      replicas.awaited().release(child.childId());
    }
    if (!leads || !child.open()) {
      return false;
    }
    if (!committed) {
      return child.voters().contains(nodeId) || !transferToChildVoter(term, parent, child);
    }
    failpoints.reached(Failpoint.CHILD_LIVES);
    var done = CommandCodec.encode(LogCommand.of(new LogCommand.SplitDone(child.childId())));
    parent.partition().log().propose(term, done.toArray());
    return false;
  }

  private void bootstrap(OpenReplica parent, StoredChild child, boolean campaign) {
    var peers = peers(parent, child);
    if (peers == null) {
      LOG.info(
          "Partition {} cannot be bootstrapped until the addresses of its voters are known",
          child.childId());
      return;
    }
    try {
      synchronized (replicas.lifecycleLock()) {
        // A replica that joined the parent after the split also finds the split in its log.
        if (child.voters().contains(nodeId) && !children.existsOrExisted(child.childId())) {
          var record = child.record(nodeId);
          if (replicas.creationRefusal(record) == null) {
            children.bootstrap(child, parent, peers, campaign);
          } else if (!replicas.isReplaced(record)) {
            return; // keeps the base until the map is current
          }
        }
      }
      if (!child.open()) {
        children.deleteBase(parent, child.childId());
      }
    } catch (IOException | RuntimeException e) {
      UnexpectedExceptions.check("child-reconciler", e);
      LOG.error(
          "Bootstrapping partition {} from its base failed and will be retried",
          child.childId(),
          e);
    }
  }

  /**
   * Whether a majority of the child's voters holds its base or a later state. That is so if this
   * node has applied an entry of the child's own log, or if its replica has since been moved or
   * merged away.
   */
  private boolean hasCommitted(StoredChild child) {
    var replica = replicas.get(child.childId());
    if (replica != null) {
      return replica.state().applied().index() > child.baseIndex();
    }
    var entry = replicas.catalog().get(child.childId());
    return entry != null ? entry.isTombstone() : replicas.isReplaced(child.record(nodeId));
  }

  /**
   * Transfers the parent's leadership to a voter of the child. This node is not one, because the
   * parent's voters changed during the split, so it cannot observe the child.
   */
  private boolean transferToChildVoter(long term, OpenReplica parent, StoredChild child) {
    var voters = parent.state().voters();
    if (voters == null) {
      return false;
    }
    var log = parent.partition().log();
    var successor =
        voters.nodeIds().stream()
            .filter(child.voters()::contains)
            .max(Comparator.comparing(log::isFitToLead));
    successor.ifPresent(voter -> log.transferLeadership(term, voter));
    return successor.isPresent();
  }

  private @Nullable List<PeerAddress> peers(OpenReplica parent, StoredChild child) {
    var peers = new ArrayList<PeerAddress>();
    for (String voter : child.voters()) {
      var address = replicas.address(voter, parent.partition().partitionId());
      if (address == null) {
        return null;
      }
      peers.add(address);
    }
    return peers;
  }
}
