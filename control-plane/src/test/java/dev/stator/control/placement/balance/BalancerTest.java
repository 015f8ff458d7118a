package dev.stator.control.placement.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyPattern;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.BalancerState;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.proto.balancer.BalancerCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BalancerTest extends BalancerFixture {
  private static final int TABLE_ID = 0x10000000;
  private static final Bytes MEDIAN = Bytes.ofHex("100000001080");
  private static final HeatRates HOT = new HeatRates(0, 5_000, 0, 0);

  @Test
  void aDeadNodeIsRebuiltAndGetsItsShareWhenItReturns() throws InterruptedException {
    start("az3");
    nodes.stop("n3", true);

    run(15);
    assertEquals(List.of(), jobs("REBUILD"));
    assertEquals(1, metric("stator_balancer_findings", "NODE_SILENT"));

    runUntil("n3 is replaced", () -> replicasOn("n3") == 0);
    run(1);
    assertEquals(3, replicasOn("n4"));
    assertTrue(jobs("REBUILD").getFirst().reason().startsWith("n3 has been silent"));
    assertEquals(3, metric("stator_balancer_jobs_total", "REBUILD", "done"));
    assertEquals(0, metric("stator_balancer_findings"));

    nodes.stop("n3", false);
    runUntil("n3 has its share", () -> replicasOn("n3") > 0);
    run(2);
    for (long id = 1; id <= 3; id++) {
      assertWell(id, Set.copyOf(partition(id).replicas()), "no stray replica is left");
    }
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aNewLeaderCountsSilenceFromItsElection() throws InterruptedException {
    start("az3");
    nodes.stop("n3", true);
    run(15);

    term++;
    run(15);
    assertEquals(List.of(), jobs("REBUILD"));

    runUntil("n3 is replaced", () -> replicasOn("n3") == 0);
  }

  @Test
  void timeDuringWhichTheLeaderWasSuspendedIsNotSilence() throws InterruptedException {
    start("az3");
    run(5);
    nodes.stop("n3", true);

    control.pass(Duration.ofHours(1));
    run(10);

    assertEquals(List.of(), jobs("REBUILD"));
  }

  @Test
  void slowPlanningDoesNotRestartTheNodeTimeout() throws InterruptedException {
    start("az3");
    planningSeconds = 6;
    nodes.stop("n3", true);

    runUntil("the rebuild starts", () -> !jobs("REBUILD").isEmpty());
  }

  @Test
  void aLongRoundDoesNotRestartTheNodeTimeout() throws InterruptedException {
    start("az3");
    proposalTime = Duration.ofSeconds(3);
    nodes.stop("n3", true);
    runUntil("the rebuild starts", () -> !jobs("REBUILD").isEmpty());
    assertEquals(2, jobs("REBUILD").size());
    run(3);
    assertEquals(3, jobs("REBUILD").size());
  }

  @Test
  void replicasAreRebuiltWhenAReplacementNodeDiesToo() throws InterruptedException {
    start("az3", "az3");
    nodes.wipe("n3");
    register("n6", "h3", "az3");
    nodes.stop("n6", true);

    runUntil("n3 is replaced", () -> replicasOn("n3") == 0);

    assertEquals(3, replicasOn("n4") + replicasOn("n5"));
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aHotPartitionIsSplitAtItsMedianAndMergedWhenItIsCold() throws InterruptedException {
    startHot();
    long operatorSplit = submit(new JobSpec.Split(2, null, 0));

    runUntil("a split", () -> image().partitions().containsKey(MEDIAN));
    assertTrue(jobs("SPLIT_HEAT").getFirst().reason().contains("Music"));
    load.clear();
    runUntil("a merge", () -> !image().partitions().containsKey(MEDIAN));
    run(200);

    assertEquals(JobRecord.State.DONE, job(operatorSplit).state());
    assertEquals(4, image().partitions().size(), "the other boundaries stay");
    assertEquals(0, metric("stator_balancer_jobs_total", "refused"));
  }

  @Test
  void aMergeWaitsForABulkPutIntoItsRightPartition() throws InterruptedException {
    start();
    create("Music", TABLE_ID);
    control.settle();
    submitAutomatic(new JobSpec.Split(1, MEDIAN, 0));
    submitAutomatic(new JobSpec.Split(3, null, 0));
    control.settle();
    var table = table("Music");
    var job =
        DataJob.start(DataJob.Kind.BULK_PUT, table.account(), table.region(), "Music", 0, Map.of());
    control.commit(new MetadataCommand.ChangeProperties(List.of(job.creation())));

    run(200);
    assertTrue(image().partitions().containsKey(MEDIAN));
    assertEquals(1, jobs("MERGE").size(), "other partitions are merged");

    control.commit(
        new MetadataCommand.ChangeProperties(List.of(job.end(null, 1).replacing(image()))));
    runUntil("a merge", () -> !image().partitions().containsKey(MEDIAN));
  }

  @Test
  void aBoundaryThatATableNeedsForItsThroughputIsNotMerged() throws InterruptedException {
    start();
    submitAutomatic(new JobSpec.Split(1, Keyspace.tableEnd(TABLE_ID), 0));
    control.settle();
    create("Music", TABLE_ID, 2);
    control.settle();
    submitAutomatic(new JobSpec.Split(3, null, 0));
    control.settle();

    run(200);

    assertEquals(1, jobs("MERGE").size(), "only the split of partition 3 is undone");
    assertTrue(image().partitions().containsKey(Keyspace.tableEnd(TABLE_ID)));
  }

  @Test
  void aPausedOrDisabledBalancerPlansButSubmitsNothing() throws InterruptedException {
    startHot();
    set("balancer.paused", "true");
    assertOnlyPlans(BalancerState.PAUSED);

    set("balancer.paused", "false");
    set("balancer.enabled", "false");
    assertOnlyPlans(BalancerState.DISABLED);

    set("balancer.enabled", "true");
    run(1);
    assertEquals(1, jobs("SPLIT_HEAT").size());
    assertEquals(jobs("SPLIT_HEAT"), balancer.status().jobs());
    assertEquals(1, metric("stator_balancer_active"));
  }

  private void assertOnlyPlans(BalancerState state) throws InterruptedException {
    run(20);
    var status = balancer.status();
    assertEquals(state, status.state());
    assertEquals(new JobSpec.Split(1, MEDIAN, 0), status.plan().getFirst().job());
    assertEquals(5_000, status.nodes().getFirst().writeUnits());
    assertEquals(status, BalancerCodec.decode(BalancerCodec.encode(status)));
    assertEquals(Map.of(), metadata().jobs());
  }

  @Test
  void aFollowerSubmitsNothing() throws InterruptedException {
    startHot();
    term = -1;

    run(30);

    assertEquals(Map.of(), metadata().jobs());
    assertEquals(0, metric("stator_balancer_active"));
  }

  @Test
  void theBalancerWaitsForTheUpgradeToBeFinalized() {
    assertEquals(
        BalancerState.AWAITING_UPGRADE, BalancerState.of(ClusterImage.EMPTY.withClusterVersion(1)));
    assertEquals(BalancerState.ACTIVE, BalancerState.of(ClusterImage.EMPTY.withClusterVersion(2)));
  }

  @Test
  void automaticSplitsAndMergesWaitForVersionThree() throws InterruptedException {
    begin(Integer.MAX_VALUE, false);
    control.commit(new MetadataCommand.FormCluster("cluster", 2));
    grow(3);
    startBalancer();
    set("balancer.split-requires-gain", "false");
    submitAutomatic(new JobSpec.Split(3, null, 0));
    create("Music", TABLE_ID);
    create("Large", 0x60000000, 4);
    control.settle();
    load.put(1L, new TableHeat(TABLE_ID, 0, HOT, 1_000, SplitAdvice.spread(MEDIAN, 0.5)));

    run(200);
    assertEquals(List.of(), jobs("SPLIT_HEAT"));
    assertEquals(List.of(), jobs("MERGE"));
    assertEquals(4, image().partitions().size(), "the new table is not split");
    assertEquals("ACTIVE", table("Large").status().name());
    assertEquals(1, metric("stator_balancer_findings", "SPLITS_SUSPENDED"));

    control.commit(new MetadataCommand.RaiseClusterVersion(3));
    runUntil("both resume", () -> !jobs("SPLIT_HEAT").isEmpty() && !jobs("MERGE").isEmpty());
    assertEquals(0, metric("stator_balancer_findings", "SPLITS_SUSPENDED"));
  }

  @Test
  void aHotKeyIsNamedAndNotSplit() throws InterruptedException {
    startHot();
    var item = new ItemWriter().beginItem().name("pk").string("Arno").endItem().take();
    var rowKey = Keyspace.baseRow(table("Music").schema(), item);
    var key = new HotKey(TABLE_ID, 0, HotKey.Kind.ACCESSED_KEY, rowKey, HOT.load());
    load.put(
        1L,
        new TableHeat(
            TABLE_ID, 0, HOT, 1_000, new SplitAdvice(KeyPattern.SINGLE_KEY, null, 0, key, 1)));

    run(30);

    var finding = balancer.status().findings().getFirst();
    assertEquals("HOT_KEY", finding.kind());
    assertTrue(finding.text().contains("pk=\"Arno\""), finding.text());
    assertEquals(List.of(), jobs("SPLIT_HEAT"));
  }

  @Test
  void searchesNeitherCauseNorPreventASplit() throws InterruptedException {
    startHot();
    var searches = HeatRates.ofSearches(1_000_000);
    var advice = SplitAdvice.spread(MEDIAN, 0.5);
    load.put(1L, new TableHeat(TABLE_ID, 0, searches, 1_000, advice));
    run(30);
    assertEquals(List.of(), jobs("SPLIT_HEAT"));
    assertEquals(List.of(), balancer.status().findings());

    var throttled = searches.plus(new HeatRates(0, 100, 0, 100));
    load.put(1L, new TableHeat(TABLE_ID, 0, throttled, 1_000, advice));
    run(30);
    assertEquals(List.of(), jobs("SPLIT_HEAT"), "a split does not change DynamoDB's partitions");

    control.commit(
        new MetadataCommand.ChangeProperties(
            List.of(CapacitySettings.PHYSICAL_PARTITIONS.set("true"))));
    runUntil("the partition is split", () -> !jobs("SPLIT_HEAT").isEmpty());
  }

  @Test
  void onlyASaturatedMachineIsAHealthFinding() throws InterruptedException {
    startHot();
    set("balancer.split-requires-gain", "true");
    run(30);
    assertEquals(1, metric("stator_balancer_findings", "NO_SPARE_NODE"));
    assertEquals(List.of(), LoadFindings.ofCpu(balancer));

    // These nodes have used up their guaranteed cores, but their machines have idle ones.
    image()
        .nodes()
        .keySet()
        .forEach(id -> machines.put(id, new NodeHeat(id, 1, 0.3, 0, 0, Map.of())));
    run(30);
    assertEquals(List.of(), LoadFindings.ofCpu(balancer));

    for (var id : image().nodes().keySet()) {
      machines.put(id, new NodeHeat(id, id.equals("n1") ? 0.4 : 0.1, 0.95, 0, 0, Map.of()));
    }
    run(30);
    assertEquals(List.of("partition 1"), LoadFindings.ofCpu(balancer).getFirst().subjects());
    assertEquals(List.of(), jobs("SPLIT_HEAT"));

    load.clear();
    run(30);
    assertEquals(List.of(), LoadFindings.ofCpu(balancer));
  }

  @Test
  void aNodeNearItsReplicaLimitIsAHealthFinding() throws InterruptedException {
    start();
    assertEquals(List.of(), LoadFindings.ofReplicas(metadata(), control.reports()));

    nodes.limitReplicas("n2", 4);
    run(1);

    assertEquals(
        List.of(List.of("n2")),
        LoadFindings.ofReplicas(metadata(), control.reports()).stream()
            .map(finding -> finding.subjects())
            .toList());
  }

  private void startHot() throws InterruptedException {
    start();
    set("balancer.split-requires-gain", "false");
    create("Music", TABLE_ID);
    control.settle();
    load.put(1L, new TableHeat(TABLE_ID, 0, HOT, 1_000, SplitAdvice.spread(MEDIAN, 0.5)));
  }
}
