package dev.stator.control.placement.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand.DeleteTable;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.key.Keyspace;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deleted table leaves no partitions. */
class LeftoverMergesTest extends BalancerFixture {
  private static final int TABLE_ID = 0x10000000;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheBoundariesOfADeletedTableAreRemoved(boolean enabled) throws InterruptedException {
    start();
    set("balancer.enabled", Boolean.toString(enabled));
    submit(new JobSpec.Split(1, Bytes.ofHex("30"), 0));
    create("Neighbour", TABLE_ID + 5);
    createSplit("Kept", 0x70000000, 3);
    var before = boundaries();
    createSplit("Load", TABLE_ID, 4);
    run(40);
    assertEquals(before.size() + 5, boundaries().size());

    delete("Load");
    if (!enabled) {
      run(15);
      assertEquals(List.of(), jobs("MERGE"), "balancer.merge-after has not passed");
    }
    runUntil("the partitions are merged", () -> boundaries().equals(before));
    run(40);

    assertEquals(before, boundaries());
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aDisabledBalancerMergesNoBusyPartitionAndNoPartOfATable() throws InterruptedException {
    startDisabled();
    create("Neighbour", TABLE_ID + 5);
    create("Divided", 0x70000000);
    control.settle();
    var inTable = Bytes.ofHex("700000001080");
    submitAutomatic(new JobSpec.Split(image().partitionOf(inTable).partitionId(), inTable, 0));
    control.settle();
    var before = boundaries();
    createSplit("Load", TABLE_ID, 2);
    var end = Keyspace.tableStart(TABLE_ID + 1);
    load.put(
        image().partitionOf(end).partitionId(),
        new TableHeat(TABLE_ID + 5, 0, new HeatRates(0, 500, 0, 0), 1_000, SplitAdvice.NONE));

    delete("Load");
    run(60);
    assertTrue(boundaries().containsAll(before) && boundaries().contains(end));
    assertEquals(before.size() + 1, boundaries().size());

    load.clear();
    runUntil("the cold partition is merged", () -> boundaries().equals(before));
  }

  @Test
  void aDisabledBalancerKeepsTheBoundaryAtTheStartOfATable() throws InterruptedException {
    startDisabled();
    create("Left", TABLE_ID);
    create("Right", TABLE_ID + 5);
    control.settle();
    var start = Keyspace.tableStart(TABLE_ID + 5);
    submitAutomatic(new JobSpec.Split(image().partitionOf(start).partitionId(), start, 0));
    control.settle();

    run(60);
    assertTrue(boundaries().contains(start));

    delete("Right");
    runUntil("the partitions are merged", () -> !boundaries().contains(start));
  }

  @Test
  void aPauseAndASilentNodeDelayTheMerges() throws InterruptedException {
    startDisabled();
    createSplit("Load", TABLE_ID, 2);
    set("balancer.paused", "true");
    delete("Load");
    run(40);
    nodes.stop("n3", true);
    set("balancer.paused", "false");
    run(40);
    assertEquals(List.of(), jobs("MERGE"));

    nodes.stop("n3", false);
    runUntil("the partitions are merged", () -> boundaries().size() == 3);
  }

  @Test
  void aRepeatedLoadTestAlwaysGetsItsPartitions() throws InterruptedException {
    startDisabled();
    set("balancer.merge-after", "1h");
    List.of("n1", "n2", "n3").forEach(node -> nodes.limitReplicas(node, 40));
    for (int i = 0; i < 8; i++) {
      run(15);
      int before = boundaries().size();
      createSplit("Load", TABLE_ID + 16 * i, 4);
      assertEquals(before + 5, boundaries().size(), "table " + i);
      delete("Load");
    }
  }

  @Test
  void aSkippedPresplitIsAHealthFinding() throws InterruptedException {
    startDisabled();
    List.of("n1", "n2", "n3").forEach(node -> nodes.limitReplicas(node, 12));
    run(1);
    createSplit("First", TABLE_ID, 2);
    assertEquals(List.of(), LoadFindings.ofPresplits(metadata(), control.reports()));

    createSplit("Second", 0x70000000, 2);

    assertFalse(boundaries().contains(Keyspace.tableStart(0x70000000)));
    assertEquals(
        List.of("table Second"),
        LoadFindings.ofPresplits(metadata(), control.reports()).getFirst().subjects());
  }

  private void startDisabled() throws InterruptedException {
    start();
    set("balancer.enabled", "false");
  }

  private void createSplit(String name, int tableId, int partitions) throws InterruptedException {
    create(name, tableId, partitions);
    control.settle();
  }

  private void delete(String name) throws InterruptedException {
    control.commit(new DeleteTable(key(name), table(name).revision()));
    control.settle();
    assertFalse(image().tables().containsKey(key(name)));
  }

  private Set<Bytes> boundaries() {
    return Set.copyOf(image().partitions().keySet());
  }
}
