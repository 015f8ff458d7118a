package dev.stator.control.placement.events;

import dev.stator.control.core.metadata.AppliedEntry;
import dev.stator.control.placement.history.LoadHistory;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.history.ClusterEvent;
import dev.stator.model.history.ClusterEvent.Category;
import dev.stator.model.history.ClusterEvent.Level;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives events from the entries of the control plane's log. Every member does this, and gets
 * equal events with the log's times. So a failover neither loses nor repeats one, and a replay
 * after a restart gives them their original times. Thread-safe.
 */
public final class LogEventRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(LogEventRecorder.class);

  /** An event's size is limited, so this also limits the memory. */
  private static final int PENDING_MAX = 2_048;

  private final LoadHistory history;

  /** The apply thread must not wait for the history's lock. */
  private final ArrayBlockingQueue<ClusterEvent> pending = new ArrayBlockingQueue<>(PENDING_MAX);

  public LogEventRecorder(LoadHistory history) {
    this.history = history;
  }

  /** Queues the events of an entry. If the queue is full, it drops the oldest ones. */
  public void applied(AppliedEntry entry) {
    try {
      for (var event : eventsOf(entry)) {
        while (!pending.offer(event.at(entry.after().millis(), entry.index()))) {
          pending.poll();
        }
      }
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("timeline", e);
      // A malformed property, for example, must not stop the member.
      LOG.warn("The timeline omits the events of log entry {}", entry.index(), e);
    }
  }

  /** Moves the queued events to the history. */
  public void flush() {
    var events = new ArrayList<ClusterEvent>();
    pending.drainTo(events);
    history.recordEvents(events);
  }

  private static List<ClusterEvent> eventsOf(AppliedEntry entry) {
    var before = entry.before().image();
    var after = entry.after().image();
    var events = new ArrayList<ClusterEvent>();
    if (before.clusterId().isEmpty() && !after.clusterId().isEmpty()) {
      events.add(
          ClusterEvent.info(
              Category.CONTROL_PLANE,
              "Created the cluster with cluster version " + after.clusterVersion() + "."));
    } else if (before.clusterVersion() != after.clusterVersion()) {
      events.add(
          ClusterEvent.info(
              Category.UPGRADES,
              "Finalized the upgrade from cluster version %d to %d."
                  .formatted(before.clusterVersion(), after.clusterVersion())));
    }
    var delta = entry.delta();
    if (delta != null) {
      delta.nodes().forEach(node -> addNodeChange(before.nodes().get(node.nodeId()), node, events));
      delta
          .removedNodes()
          .forEach(nodeId -> events.add(nodeEvent(nodeId, "Removed node " + nodeId + ".")));
      events.addAll(TableEvents.of(before, delta));
      events.addAll(PropertyEvents.of(before, after, delta.properties()));
    }
    events.addAll(JobEvents.of(entry.before().jobs(), entry.after().jobs()));
    return events;
  }

  private static void addNodeChange(
      @Nullable NodeRecord before, NodeRecord node, List<ClusterEvent> events) {
    String id = node.nodeId();
    if (before == null) {
      events.add(nodeEvent(id, "Node %s joined in zone %s.".formatted(id, node.az())));
      return;
    }
    String successor = node.replacedBy();
    if (successor != null && before.replacedBy() == null) {
      String text =
          "Node %s lacks its data directory, and node %s replaces it.".formatted(id, successor);
      events.add(
          ClusterEvent.of(Category.NODES, Level.WARNING, text).withNodes(List.of(id, successor)));
    }
    if (successor == null && before.replacedBy() != null) {
      events.add(nodeEvent(id, "Node " + id + " has returned with its data directory."));
    }
    if (!node.serviceAddress().equals(before.serviceAddress())) {
      events.add(
          nodeEvent(id, "Node %s has the new address %s.".formatted(id, node.serviceAddress())));
    }
    if (node.draining() && !before.draining()) {
      events.add(nodeEvent(id, "Started to drain node " + id + "."));
    }
  }

  private static ClusterEvent nodeEvent(String nodeId, String text) {
    return ClusterEvent.info(Category.NODES, text).withNodes(List.of(nodeId));
  }
}
