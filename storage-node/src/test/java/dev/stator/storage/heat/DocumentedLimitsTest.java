package dev.stator.storage.heat;

import static dev.stator.storage.heat.DesignLoad.Kind.CONSISTENT_GET;
import static dev.stator.storage.heat.DesignLoad.Kind.EVENTUAL_GET;
import static dev.stator.storage.heat.DesignLoad.Kind.TRANSACTIONAL_PUT;
import static dev.stator.storage.heat.DesignLoad.ONE;
import static dev.stator.storage.heat.DesignLoad.RANDOM;
import static dev.stator.storage.heat.DesignLoad.RISING;
import static dev.stator.storage.heat.DesignLoad.puts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.settings.CapacitySettings;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cases from DynamoDB's developer guide, each with a load that passes and one that throttles. The
 * expectations follow that text, and were not measured on AWS.
 */
class DocumentedLimitsTest {
  private static final String TABLE_PARTITION = "TableWriteKeyRangeThroughputExceeded";
  private static final String READ_PARTITION = "TableReadKeyRangeThroughputExceeded";
  private static final String INDEX_PARTITION = "IndexWriteKeyRangeThroughputExceeded";
  private static final String PROVISIONED = "TableWriteProvisionedThroughputExceeded";

  private record Case(String name, DesignLoad passes, DesignLoad throttles, String reason) {}

  private static final List<Case> CASES =
      List.of(
          // On-demand capacity mode, warm throughput and quotas.
          new Case("a new table sustains 4,000 writes", puts(3_200), puts(6_000), TABLE_PARTITION),
          new Case(
              "a new table sustains 12,000 reads",
              DesignLoad.of(CONSISTENT_GET, 2_400).itemKb(16),
              DesignLoad.of(CONSISTENT_GET, 4_500).itemKb(16),
              READ_PARTITION),
          new Case(
              "warm throughput adds partitions",
              puts(6_400).warm(8_000),
              puts(6_400),
              TABLE_PARTITION),
          new Case(
              "twice the previous peak",
              puts(6_400).previousPeak(4_000),
              puts(12_000).previousPeak(4_000),
              TABLE_PARTITION),
          new Case(
              "the on-demand maximum",
              puts(800).maximum(1_000),
              puts(1_600).maximum(1_000),
              "TableWriteMaxOnDemandThroughputExceeded"),
          new Case(
              "the account's quota",
              puts(3_200).itemKb(10).previousPeak(60_000),
              puts(6_000).itemKb(10).previousPeak(60_000),
              "TableWriteAccountLimitExceeded"),
          // Provisioned, burst and adaptive capacity.
          new Case(
              "provisioned throughput",
              puts(400).provisioned(500, 1),
              puts(900).provisioned(500, 1),
              PROVISIONED),
          new Case(
              "unused capacity is kept as burst",
              puts(600).provisioned(200, 1).afterIdleSeconds(300),
              puts(600).provisioned(200, 1),
              PROVISIONED),
          new Case(
              "one key gets more than its share, up to 1,000 writes",
              puts(800).provisioned(8_000, 1).keys(ONE, ONE),
              puts(1_500).provisioned(8_000, 1).keys(ONE, ONE),
              TABLE_PARTITION),
          // Partition key design.
          new Case(
              "one item takes 3,000 reads",
              DesignLoad.of(CONSISTENT_GET, 2_400).keys(ONE, ONE),
              DesignLoad.of(CONSISTENT_GET, 4_500).keys(ONE, ONE),
              READ_PARTITION),
          new Case(
              "eventually consistent reads cost half",
              DesignLoad.of(EVENTUAL_GET, 4_500).keys(ONE, ONE),
              DesignLoad.of(EVENTUAL_GET, 9_000).keys(ONE, ONE),
              READ_PARTITION),
          new Case(
              "the item size counts",
              puts(400).itemKb(2).keys(ONE, ONE),
              puts(400).itemKb(5).keys(ONE, ONE),
              TABLE_PARTITION),
          new Case(
              "transactions cost twice",
              puts(800).keys(ONE, ONE),
              DesignLoad.of(TRANSACTIONAL_PUT, 800).keys(ONE, ONE),
              TABLE_PARTITION),
          new Case(
              "write sharding",
              puts(2_000).keys(DocumentedLimitsTest::sharded, RISING),
              puts(2_000).keys(ONE, RISING),
              TABLE_PARTITION),
          // Split for heat.
          new Case(
              "a split divides a collection, but not at once",
              puts(1_400).keys(ONE, RANDOM).afterSplits(),
              puts(1_400).keys(ONE, RANDOM),
              TABLE_PARTITION),
          new Case(
              "a split isolates a hot item",
              puts(3_000).keys(DocumentedLimitsTest::everyFifthIsHot, ONE).afterSplits(),
              puts(3_500).keys(DocumentedLimitsTest::everyFifthIsHot, ONE),
              TABLE_PARTITION),
          new Case(
              "no split helps one item",
              puts(800).keys(ONE, ONE).afterSplits(),
              puts(1_400).keys(ONE, ONE).afterSplits(),
              TABLE_PARTITION),
          new Case(
              "no split helps a rising sort key",
              puts(800).keys(ONE, RISING).afterSplits(),
              puts(1_400).keys(ONE, RISING).afterSplits(),
              TABLE_PARTITION),
          new Case(
              "a local index keeps a collection whole",
              puts(800).keys(ONE, RANDOM).withLocalIndex().afterSplits(),
              puts(1_400).keys(ONE, RANDOM).withLocalIndex().afterSplits(),
              TABLE_PARTITION),
          // Global index backpressure.
          new Case(
              "an index has its own partitions",
              puts(3_200).provisioned(8_000, 4_000).indexedBy(RANDOM),
              puts(3_200).provisioned(8_000, 4_000).indexedBy(ONE),
              INDEX_PARTITION),
          new Case(
              "a low-cardinality index",
              puts(1_600).indexedBy(DocumentedLimitsTest::sharded),
              puts(1_600).indexedBy(DocumentedLimitsTest::twoStatuses).afterSplits(),
              INDEX_PARTITION),
          new Case(
              "an under-provisioned index",
              puts(400).provisioned(1_000, 500).indexedBy(RANDOM),
              puts(400).provisioned(1_000, 200).indexedBy(RANDOM),
              "IndexWriteProvisionedThroughputExceeded"));

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private TestReplica replica;

  private static String twoStatuses(long request) {
    return request % 10 == 0 ? "closed" : "open";
  }

  private static String sharded(long request) {
    return "open#" + request % 200;
  }

  private static String everyFifthIsHot(long request) {
    return request % 5 == 0 ? "hot" : RANDOM.apply(request);
  }

  @BeforeEach
  void open() throws IOException {
    replica = TestReplica.make(root, resources, TestReplica.EVERYTHING);
    SimulatedLimits.prepare(replica);
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  @TestFactory
  Stream<DynamicTest> atFullScale() {
    return cases(/* scale= */ 1, /* partitions= */ 3, /* seconds= */ 5);
  }

  @TestFactory
  Stream<DynamicTest> atAHundredthInOnePartition() {
    return cases(/* scale= */ 100, /* partitions= */ 1, /* seconds= */ 60);
  }

  @TestFactory
  Stream<DynamicTest> atAHundredthInSevenPartitions() {
    return cases(/* scale= */ 100, /* partitions= */ 7, /* seconds= */ 60);
  }

  private Stream<DynamicTest> cases(int scale, int partitions, int seconds) {
    return CASES.stream()
        .map(each ->
            DynamicTest.dynamicTest(
                each.name,
                () -> {
                  assertEquals(
                      Set.of(), reasons(each.passes, scale, partitions, seconds), each.name);
                  assertEquals(
                      Set.of(each.reason),
                      reasons(each.throttles, scale, partitions, seconds),
                      each.name);
                }));
  }

  private Set<String> reasons(DesignLoad load, int scale, int partitions, int seconds) {
    var limits = new SimulatedLimits(replica, load, scale, partitions, seconds + "s");
    if (load.afterSplits) {
      limits.run(3 * seconds);
    }
    return limits.run(seconds).keySet();
  }

  private SimulatedLimits atAHundredth(DesignLoad load) {
    return new SimulatedLimits(replica, load, 100, 1, "10m");
  }

  @Test
  void physicalPartitionsEachHaveTheLimit() {
    var load = puts(2_000).with(CapacitySettings.PHYSICAL_PARTITIONS.set("true"));
    assertEquals(Set.of(TABLE_PARTITION), reasons(load.afterSplits(), 100, 1, 20));
    assertEquals(Set.of(), reasons(load, 100, 4, 20));
  }

  @Test
  void anIndexOfATableWithoutEnforcementHasNoLimit() {
    var load = puts(2_000).indexedBy(ONE).with(CapacitySettings.ENFORCE.set("false"));
    assertEquals(Map.of(), atAHundredth(load).run(20));
  }

  @Test
  void aScaledHotKeyThrottlesWithinSeconds() {
    assertNotEquals(Map.of(), atAHundredth(puts(2_000).keys(ONE, ONE)).run(8));
    assertNotEquals(Map.of(), atAHundredth(puts(2_000).indexedBy(ONE)).run(8));
  }

  @Test
  void largeItemsDoNotThrottleAScaledLoadThatFits() {
    for (var load : List.of(puts(1_500).indexedBy(RANDOM), puts(500).provisioned(1_000, 1))) {
      var limits = atAHundredth(load);
      for (int i = 0; i < 5; i++) {
        assertNull(limits.send(400));
        assertEquals(Map.of(), limits.run(120));
      }
    }
  }

  @Test
  void largeItemsStillCountAtScale() {
    assertEquals(
        Set.of(TABLE_PARTITION),
        atAHundredth(puts(10).itemKb(400).keys(ONE, ONE)).run(300).keySet());
  }

  @Test
  void aScaledLimitAdmitsItsRate() {
    var limits = atAHundredth(puts(3_000).keys(ONE, ONE));
    assertEquals(20 * 500, limits.run(500).get(TABLE_PARTITION), 600);
    limits = atAHundredth(puts(900).provisioned(300, 1));
    assertEquals(6 * 1_000, limits.run(1_000).get(PROVISIONED), 500);
  }
}
