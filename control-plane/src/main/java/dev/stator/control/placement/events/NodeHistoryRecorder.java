package dev.stator.control.placement.events;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.placement.history.LoadHistory;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.heat.NodeProcess;
import dev.stator.model.history.ClusterEvent;
import dev.stator.model.history.ClusterEvent.Category;
import dev.stator.model.history.ClusterEvent.Level;
import dev.stator.model.history.HistoryRecord.NodeStatus;
import dev.stator.proto.node.LatencyReport;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records what only the leader observes: its election, the load of storage nodes, and when they
 * stop, return, restart or change their release. It compares with the statuses in the history,
 * which a new leader has copied. Used by one thread.
 */
public final class NodeHistoryRecorder {
  private final String memberId;
  private final LoadHistory history;
  private final Predicate<String> alive;
  private final InstantSource clock;
  private final LongFunction<Duration> listened;
  private long recordedTerm = -1;

  /**
   * @param alive tests whether a node has sent a heartbeat within {@link NodeReports#SILENCE_MAX}
   * @param listened see {@link NodeReports#listened}
   */
  public NodeHistoryRecorder(
      String memberId,
      LoadHistory history,
      Predicate<String> alive,
      InstantSource clock,
      LongFunction<Duration> listened) {
    this.memberId = memberId;
    this.history = history;
    this.alive = alive;
    this.clock = clock;
    this.listened = listened;
  }

  /** Call this about every two seconds while the member leads. */
  public void runRound(
      long term, ClusterImage image, ClusterHeat heat, Function<String, LatencyReport> latencies) {
    long now = clock.millis();
    if (term != recordedTerm) {
      recordedTerm = term;
      String text =
          "Member %s became the leader of the control plane in term %d.".formatted(memberId, term);
      history.recordEvents(List.of(ClusterEvent.info(Category.CONTROL_PLANE, text).at(now, 0)));
    }
    boolean listenedLongEnough = listened.apply(term).compareTo(NodeReports.SILENCE_MAX) >= 0;
    history.recordNodeLoad(heat, latencies);
    for (var node : image.nodes().values()) {
      String nodeId = node.nodeId();
      var known =
          Objects.requireNonNullElse(history.nodeStatus(nodeId), new NodeStatus(nodeId, 0, null));
      if (alive.test(nodeId)) {
        var load = heat.nodes().get(nodeId);
        recordUp(known, load == null ? known.process() : load.process(), now);
      } else if (listenedLongEnough && known.downSinceMillis() == 0 && node.replacedBy() == null) {
        recordDown(known, now);
      }
    }
  }

  private void recordDown(NodeStatus known, long nowMillis) {
    var silence = NodeReports.SILENCE_MAX;
    String text =
        "Node %s is down. It has sent no heartbeat for %d seconds."
            .formatted(known.nodeId(), silence.toSeconds());
    record(
        new NodeStatus(known.nodeId(), nowMillis, known.process()),
        List.of(ClusterEvent.of(Category.NODES, Level.ERROR, text)),
        nowMillis);
  }

  private void recordUp(NodeStatus known, @Nullable NodeProcess process, long nowMillis) {
    String nodeId = known.nodeId();
    var events = new ArrayList<ClusterEvent>();
    if (known.downSinceMillis() != 0) {
      events.add(ClusterEvent.info(Category.NODES, "Node " + nodeId + " is up again."));
    }
    var earlier = known.process();
    if (earlier != null && process != null) {
      if (!earlier.release().equals(process.release())) {
        events.add(
            ClusterEvent.info(
                Category.UPGRADES,
                "Node %s changed from release %s to %s."
                    .formatted(nodeId, earlier.release(), process.release())));
      } else if (earlier.startedMillis() != process.startedMillis()) {
        events.add(
            ClusterEvent.of(Category.NODES, Level.WARNING, "Node " + nodeId + " restarted."));
      }
    }
    record(new NodeStatus(nodeId, 0, process), events, nowMillis);
  }

  private void record(NodeStatus status, List<ClusterEvent> events, long nowMillis) {
    history.recordNodeStatus(
        status,
        events.stream()
            .map(event -> event.withNodes(List.of(status.nodeId())).at(nowMillis, 0))
            .toList());
  }
}
