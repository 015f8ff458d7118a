package dev.stator.admin.advisor;

import static dev.stator.admin.advisor.Finding.Severity.CRITICAL;
import static dev.stator.admin.advisor.Finding.Severity.INFO;
import static dev.stator.admin.advisor.Finding.Severity.WARNING;
import static dev.stator.admin.advisor.MeasurementsFixture.GLOBAL;
import static dev.stator.admin.advisor.MeasurementsFixture.LOCAL;
import static dev.stator.admin.advisor.MeasurementsFixture.gets;
import static dev.stator.admin.advisor.MeasurementsFixture.largestItem;
import static dev.stator.admin.advisor.MeasurementsFixture.scans;
import static dev.stator.admin.advisor.MeasurementsFixture.throttled;
import static dev.stator.admin.advisor.MeasurementsFixture.writes;
import static dev.stator.model.heat.HotKey.Kind.ACCESSED_KEY;
import static dev.stator.model.heat.HotKey.Kind.ACCESSED_PARTITION_KEY;
import static dev.stator.model.heat.HotKey.Kind.THROTTLED_PARTITION_KEY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.definition.BillingMode;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.definition.Throughput;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.history.Throttles;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingsTest {
  private final MeasurementsFixture cluster = new MeasurementsFixture();

  @Test
  void itemAboveThePartitionLimitIsCritical() {
    var table = cluster.table("Posts");
    cluster.hotKey(table, ACCESSED_PARTITION_KEY, 3_600, "a");
    cluster.hotKey(table, ACCESSED_KEY, 3_300, "a", "likes");

    var finding = only(CRITICAL, "Hot item", "one item used 110% of a DynamoDB partition's limit");
    assertEquals(List.of("pk=\"a\", sk=\"likes\""), keys(finding));
    assertEquals(Duration.ofHours(1), finding.period());
  }

  @Test
  void partitionKeyWhoseLoadCanBeSplitIsAWarning() {
    var table = cluster.table("Posts");
    cluster.hotKey(table, ACCESSED_PARTITION_KEY, 3_600, "a");
    cluster.hotKey(table, ACCESSED_PARTITION_KEY, 149, "cold");
    cluster.hotKey(table, ACCESSED_KEY, 1_000, "a", "1");

    assertEquals(List.of("pk=\"a\""), keys(only(WARNING, "Hot partition key", "120%")));
  }

  @Test
  void keyBelowFivePercentOfThePartitionLimitIsSilent() {
    cluster.hotKey(cluster.table("Posts"), ACCESSED_PARTITION_KEY, 149, "a");

    assertEquals(List.of(), cluster.findings());
  }

  @Test
  void scaleMultipliesTheLoadOfKeys() {
    cluster.scale = 100.0;
    cluster.hotKey(cluster.table("Posts"), ACCESSED_PARTITION_KEY, 21, "a");

    assertFalse(only(WARNING, "Hot partition key", "70%").text().evidence().contains("by chance"));
  }

  @Test
  void scaleDefaultsToTheClustersAndAKeyWithFewRequestsIsUncertain() {
    cluster.properties = cluster.properties.with("setting/capacity.scale", "1000");
    cluster.hotKey(cluster.table("Posts"), ACCESSED_PARTITION_KEY, 1.5, "a");

    assertTrue(only(WARNING, "Hot partition key", "50%").text().evidence().contains("by chance"));
  }

  @Test
  void peakAboveTheProvisionedCapacityIsCriticalOnceItExceedsTheBurstCapacity() {
    cluster.period = Duration.ofSeconds(15);
    cluster.definition.billing = BillingMode.PROVISIONED;
    cluster.definition.throughput =
        Throughput.of(BillingMode.PROVISIONED, new ReadWriteUnits(50, 5));
    var table = cluster.table("Orders");

    cluster.recent(table, "", writes(75).withPeaks(50, 5));
    assertEquals(List.of(), cluster.findings());
    cluster.recent(table, "", writes(75).withPeaks(60, 5));
    only(WARNING, "Above the provisioned capacity", "60 read units a second, which is 120%");
    cluster.recent(table, "", writes(5 * 315));
    only(WARNING, "Above the provisioned capacity", "once its burst capacity is used up");
    cluster.recent(table, "", writes(15 * 375).withPeaks(9_000, 375));
    only(
        CRITICAL,
        "Above the provisioned capacity",
        "375 write units a second, which is 75 times its");
  }

  @Test
  void scaledPeakOfAnOnDemandTableIsComparedWithItsWarmThroughputAndMaximum() {
    cluster.scale = 100.0;
    var onDemand = Throughput.of(BillingMode.PAY_PER_REQUEST, ReadWriteUnits.NONE);
    cluster.definition.throughput = onDemand;
    cluster.recent(cluster.table("Orders"), "", writes(1).withPeaks(120, 50));
    only(WARNING, "Above the warm throughput", "5,000 write units a second, which is 125%");
    only(WARNING, "Above the warm throughput", "confirm this at a smaller scale");

    cluster.definition.throughput = onDemand.withCaps(new ReadWriteUnits(10_000, 0));
    cluster.recent(cluster.table("Orders"), "", gets(30).withPeaks(120, 50));
    only(CRITICAL, "Above the on-demand maximum", "120% of its on-demand maximum of 10,000");
  }

  @Test
  void caveatsSayWhatThePeriodLacks() {
    assertEquals(List.of(), cluster.build().caveats());
    cluster.otherLoadShare = 0.4;
    cluster.routerStopped = true;
    cluster.estimated = true;
    String caveats = String.join(" ", cluster.build().caveats());
    for (String part : List.of("40% of the load", "A router stopped", "estimated from sums")) {
      assertTrue(caveats.contains(part), caveats);
    }

    cluster.fromMillis = 1;
    assertTrue(cluster.build().caveats().getFirst().contains("earlier load is missing"));
  }

  @Test
  void indexThatWasNotReadForAWeekIsAWarning() {
    cluster.measured = Duration.ofDays(8);
    var table = cluster.table("Orders", GLOBAL, LOCAL);
    cluster.recent(table, "Global", writes(5_000));
    cluster.earlier(table, "Local", gets(1));
    cluster.sizes.put(GLOBAL.id(), new StoredSizes.Size(3 << 20, 10));

    var finding = only(WARNING, "Unused global index", "in 8 days of measurement");
    assertTrue(finding.text().evidence().endsWith("5,000 write units, and it holds 3 MiB."));
  }

  @Test
  void unusedIndexNeedsAnHourOrABusyTable() {
    cluster.measured = Duration.ofMinutes(10);
    var table = cluster.table("Orders", LOCAL);
    cluster.recent(table, "", writes(99));
    assertEquals(List.of(), cluster.findings());

    cluster.recent(table, "", writes(100));
    only(INFO, "Unused local index", "in 10 minutes of measurement");
  }

  @Test
  void unusedPeriodStartsAfterTheTablesCreationAndAfterDiscardedUsage() {
    cluster.measured = Duration.ofDays(30);
    cluster.tableAge = Duration.ofDays(3);
    cluster.table("Orders", GLOBAL);
    only(INFO, "Unused global index", "in 3 days of measurement");

    cluster.droppedAgo = Duration.ofHours(5);
    only(INFO, "Unused global index", "in 5 hours of measurement");
  }

  @Test
  void indexOfABusyTableIsNotUnusedSoonAfterUsageWasDiscarded() {
    cluster.recent(cluster.table("Orders", GLOBAL), "", writes(1_000));
    cluster.droppedAgo = Duration.ofSeconds(3);

    assertEquals(List.of(), cluster.findings());
  }

  @Test
  void indexThatWasAddedToABusyTableIsReportedOnlyAfterAnHour() {
    var table = cluster.table("Orders", GLOBAL);
    cluster.recent(table, "", writes(1_000));
    cluster.indexAdded(table, "Global", Duration.ofMinutes(59));
    assertEquals(List.of(), cluster.findings());

    cluster.indexAdded(table, "Global", Duration.ofMinutes(60));
    only(INFO, "Unused global index", "in 60 minutes of measurement");
  }

  @Test
  void indexThatIsBeingBuiltIsSilent() {
    cluster.table("Orders", GLOBAL.withBackfilling(true));

    assertEquals(List.of(), cluster.findings());
  }

  @Test
  void scansThatDiscardMostRowsAreAWarning() {
    cluster.recent(cluster.table("Logs"), "", scans(20, 900, 50_000, 1_000).plus(gets(100)));

    only(
        WARNING,
        "Scan-heavy table",
        "20 scan requests used 90% of the table's 1,000 read units."
            + " They read 50,000 items and returned 1,000 (2%).");
  }

  @Test
  void unfilteredScansOfAnIndexAreInfo() {
    cluster.recent(cluster.table("Logs", GLOBAL), "Global", scans(10, 50, 1_000, 1_000));

    assertEquals("Global", only(INFO, "Scan-heavy index", "100%").index());
  }

  @Test
  void fewOrSmallOrMinorScansAreSilent() {
    cluster.recent(cluster.table("Few"), "", scans(9, 900, 50_000, 0));
    cluster.recent(cluster.table("Small"), "", scans(500, 250, 999, 0));
    cluster.recent(cluster.table("Minor"), "", scans(20, 900, 50_000, 0).plus(gets(901)));

    assertEquals(List.of(), cluster.findings());
  }

  @Test
  void severityOfALargeItemFollowsItsSizeAndAge() {
    var table = cluster.table("Files");
    cluster.recent(table, "", largestItem(300 * 1024 - 1));
    assertEquals(List.of(), cluster.findings());

    cluster.recent(table, "", largestItem(300 * 1024));
    only(WARNING, "Item near the 400 KiB limit", "300 KiB, or 75% of the limit");

    cluster.recent(table, "", largestItem(390 * 1024 + 1));
    only(CRITICAL, "Item near the 400 KiB limit", "391 write units");

    cluster.earlier(table, "", largestItem(390 * 1024));
    assertEquals(Duration.ofHours(2), only(INFO, "Item near the 400 KiB limit", "98%").period());
  }

  @Test
  void throttlingNamesTheLimitThePeakAndTheKeys() {
    cluster.definition.billing = BillingMode.PROVISIONED;
    cluster.definition.throughput =
        Throughput.of(BillingMode.PROVISIONED, new ReadWriteUnits(50, 1));
    var table = cluster.table("Orders");
    var usage =
        gets(100_000)
            .plus(writes(3))
            .withPeaks(40, 1.5); // The throttling finding covers this peak.
    cluster.recent(
        table, "", usage.plus(throttled(Throttles.NONE, Throttles.of(Limit.PROVISIONED))));
    cluster.hotKey(table, THROTTLED_PARTITION_KEY, 0.5, "a");

    var finding =
        only(
            CRITICAL,
            "Throttled by provisioned capacity",
            "1 write (25%) was throttled. The table's limit is now 50 read units and 1 write unit"
                + " a second. Peak consumption was 40 read units and 1.5 write units a second.");
    assertEquals(List.of("pk=\"a\""), keys(finding));
  }

  @Test
  void eachCauseOfThrottlingHasItsOwnFinding() {
    var table = cluster.table("Orders");
    cluster.recent(
        table,
        "",
        gets(1_000).plus(throttled(new Throttles(8, 7, 6, 5, 4, 3, 2, 1), Throttles.NONE)));

    var findings = cluster.findings();
    assertEquals(
        List.of(
            "provisioned",
            "on-demand-maximum",
            "key-range",
            "node-busy",
            "index-lag",
            "disk-full",
            "router-memory",
            "router-busy"),
        findings.stream().map(finding -> finding.text().cause()).toList());
    assertTrue(findings.stream().allMatch(finding -> finding.severity() == WARNING));
  }

  @Test
  void throttledIndexIsNamedWithItsEffectOnTheTable() {
    var table = cluster.table("Orders", GLOBAL);
    cluster.recent(
        table, "Global", gets(1).plus(throttled(Throttles.NONE, Throttles.of(Limit.KEY_RANGE))));

    var finding = only(CRITICAL, "Throttled by a partition limit", "throttles its table");
    assertEquals("Global", finding.index());
  }

  @Test
  void throttlingBeforeThePeriodIsSilent() {
    var event = Throttles.of(Limit.PROVISIONED);
    cluster.earlier(cluster.table("Orders"), "", throttled(event, event));

    assertEquals(List.of(), cluster.findings());
  }

  @Test
  void listsOnlyTheMostImportantFindingsOfTenThousandTables() {
    for (int i = 0; i < 10_000; i++) {
      cluster.recent(cluster.table("T" + i, GLOBAL), "", largestItem(300 * 1024 + i));
    }

    var findings = Findings.of(cluster.build(), 2);

    assertEquals(
        List.of("T9999", "T9998"),
        findings.listed().stream().map(finding -> finding.table().name()).toList());
    assertEquals(10_000, findings.count(INFO));
    assertEquals(19_998, findings.omitted());
  }

  @Test
  void jsonEscapesKeysAndOmitsThemWithoutPermission() {
    cluster.hotKey(cluster.table("Posts"), ACCESSED_PARTITION_KEY, 500, "secret\u009b");
    var measurements = cluster.build();
    var findings = Findings.of(measurements, 1);

    String shown = AdvisorJson.format(measurements, findings, null, _ -> true);
    String hidden = AdvisorJson.format(measurements, findings, null, _ -> false);

    assertTrue(shown.contains("\"secret\\u009B\""), shown);
    assertFalse(hidden.contains("secret"), hidden);
    assertTrue(hidden.contains("\"keysHidden\" : true"), hidden);
  }

  /** Asserts that there is exactly one finding, and returns it. */
  private Finding only(Finding.Severity severity, String title, String evidence) {
    var findings = cluster.findings();
    assertEquals(1, findings.size(), findings.toString());
    var finding = findings.getFirst();
    assertEquals(severity, finding.severity());
    assertTrue(finding.text().title().startsWith(title), finding.text().title());
    assertTrue(finding.text().evidence().contains(evidence), finding.text().evidence());
    return finding;
  }

  private static List<String> keys(Finding finding) {
    return finding.keys().stream().map(key -> key.key().text()).toList();
  }
}
