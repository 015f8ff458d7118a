package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.partition.HybridClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes confirm their clocks with each other, and report a partition clock that leads. */
class NodeClockTest extends StorageNodesFixture {
  @Test
  void twoNodesServeALeadingPartitionWithoutTheControlPlane() throws Exception {
    rejectHeartbeats();
    assertFalse(client("na").status().clock().trusted(), "it knows no other node");
    createPartition();
    propose(new LogCommand.RaiseSemanticsVersion(2));
    propose(new LogCommand.SetTable(Commands.TABLE));
    long inAYear = System.currentTimeMillis() + Duration.ofDays(365).toMillis();
    propose(new FeedCommand.CloseTime(0, "none", HybridClock.next(0, inAYear)));
    List.of("na", "nb", "nc").forEach(this::stopNode);
    startNode("A");
    startNode("B");
    put("x", 1);
    var clock =
        await(() -> {
          var report = client(leader()).status().clock();
          return report.trusted() ? report : null;
        });
    assertEquals(1, clock.leadingPartitionId());
    assertEquals(364, Duration.ofMillis(clock.partitionLeadMillis()).toDays());
  }
}
