package dev.stator.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partition 1 is on n1, n2 and n3, and partition 2 on n2, n3 and n4. */
class IsolationMonitorTest {
  private static final Set<String> ALL = Set.of("c1", "c2", "c3", "n1", "n2", "n3", "n4");

  private final AtomicInteger closings = new AtomicInteger();
  private Set<String> silent = Set.of();
  private Set<String> lost = Set.of();
  private String replaced = "";
  private final IsolationMonitor.Links links =
      new IsolationMonitor.Links(() -> silent, _ -> () -> lost);
  private final IsolationMonitor monitor =
      new IsolationMonitor(
          this::map, () -> List.of("c1", "c2", "c3"), links, links, closings::incrementAndGet);

  @ParameterizedTest
  @CsvSource({
    "c1 c2 c3, false",
    "n1 n2 n3 n4, false",
    "c1 n1 n2 n3 n4, false",
    "c1 c2 c3 n1 n2, false",
    "c2 c3 n2 n3, true",
    "c1 c2 c3 n1 n2 n3 n4, true"
  })
  void aRouterIsCutOffOnlyWithoutAnyMajority(String unreachable, boolean cutOff) {
    cut(Set.of(unreachable.split(" ", -1)));
    assertEquals(cutOff, monitor.notReadyBecause() != null);
    assertEquals(cutOff ? 1 : 0, closings.get());
  }

  @Test
  void aReplacedNodeDoesNotCountThroughItsSuccessor() {
    replaced = "n4";
    cut(Set.of("c1", "c2", "n1", "n2"));
    assertNotNull(monitor.notReadyBecause());
  }

  @Test
  void serversThatOnlyAnswerLateDoNotCutItOff() {
    silent = ALL;
    monitor.runRound();
    assertNull(monitor.notReadyBecause());
  }

  @Test
  void itClosesConnectionsUntilALinkReturns() {
    cut(ALL);
    monitor.runRound();
    silent = Set.of("c1", "c2", "c3", "n1");
    monitor.runRound();
    assertNull(monitor.notReadyBecause());
    assertEquals(2, closings.get());
  }

  private void cut(Set<String> addresses) {
    silent = addresses;
    lost = addresses;
    monitor.runRound();
  }

  private ClusterImage map() {
    var nodes = new HashMap<String, NodeRecord>();
    for (String id : List.of("n1", "n2", "n3", "n4")) {
      String successor = id.equals(replaced) ? "n5" : null;
      nodes.put(id, new NodeRecord(id, "r", "az", id, id, id, id, successor, false));
    }
    var middle = Bytes.utf8("m");
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    partitions.put(
        Bytes.EMPTY,
        new PartitionRecord(1, Bytes.EMPTY, middle, 1, List.of("n1", "n2", "n3"), "n1", true));
    partitions.put(
        middle, new PartitionRecord(2, middle, null, 1, List.of("n2", "n3", "n4"), "n2", true));
    return new ClusterImage("test", 1, nodes, partitions, Map.of());
  }
}
