package dev.stator.control;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.history.ClusterEvent;
import dev.stator.replication.Peer;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The timeline of three members, over real Raft and gRPC. */
@Slow
class TimelineRestartTest {
  @TempDir Path folder;

  @Test
  void findingsAndTheEventsOfFollowersAreRecordedUnaskedAndSurviveAFullRestart() throws Exception {
    try (var control = new TestControlPlane(folder, 3)) {
      var ids = control.members.stream().map(Peer::id).toList();
      for (String id : ids) {
        control.start(id);
      }
      var own = new ArrayList<ClusterEvent>();
      for (String id : ids) {
        own.add(
            ClusterEvent.info(ClusterEvent.Category.NODES, "Only on " + id)
                .at(System.currentTimeMillis(), 0));
        control.member(id).loadHistory().recordEvents(List.of(own.getLast()));
      }
      Supplier<List<ClusterEvent>> events =
          () -> control.member(ids.getFirst()).loadHistory().events("", 0);
      Await.until("the events are merged", () -> events.get().containsAll(own));
      Await.until(
          "a finding is recorded",
          () -> events.get().stream().anyMatch(each -> each.text().contains("no partitions yet")));
      var before = events.get();

      for (String id : ids) {
        control.stop(id);
      }
      control.start(ids.getFirst());
      assertTrue(events.get().containsAll(before));
    }
  }
}
