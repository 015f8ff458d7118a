package dev.stator.control.service.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.service.Leadership;
import dev.stator.replication.GroupStatus;
import dev.stator.replication.Reading;
import dev.stator.replication.ReplicatedLog;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The term that a member which believes that it leads in term 5 gives to a node's fence. */
class HeartbeatTermTest {
  private int confirmations;

  @ParameterizedTest
  @CsvSource({"0, false, 5, 0", "5, false, 5, 0", "6, true, 0, 1", "2000007, false, 5, 1"})
  void onlyAConfirmedLeaderLowersIt(
      long nodeTerm, boolean deposed, long replyTerm, int expectedConfirmations)
      throws InterruptedException {
    var leadership = new Leadership(_ -> false, () -> Metadata.EMPTY);
    leadership.join(log(deposed));
    var handler =
        new NodeHandler(
            leadership,
            List::of,
            new MapHistory(),
            new NodeReports(() -> 0, () -> 0),
            null,
            () -> {});

    assertEquals(replyTerm, handler.fencingTerm(nodeTerm));
    assertEquals(expectedConfirmations, confirmations);
  }

  @SuppressWarnings("unchecked")
  private ReplicatedLog<MetadataResult> log(boolean deposed) {
    return (ReplicatedLog<MetadataResult>)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReplicatedLog.class},
            (_, method, _) ->
                switch (method.getName()) {
                  case "servingTerm" -> 5L;
                  case "status" ->
                      new GroupStatus("LEADER", "c1", true, 5, 0, 0, List.of("c1"), 0, true, "");
                  case "read" -> {
                    confirmations++;
                    yield CompletableFuture.completedFuture(
                        deposed ? new Reading.NotLeader<>(null) : new Reading.Value<>(true));
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }
}
