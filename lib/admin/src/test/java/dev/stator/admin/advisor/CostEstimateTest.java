package dev.stator.admin.advisor;

import static dev.stator.admin.advisor.MeasurementsFixture.GLOBAL;
import static dev.stator.admin.advisor.MeasurementsFixture.LOCAL;
import static dev.stator.admin.advisor.MeasurementsFixture.gets;
import static dev.stator.admin.advisor.MeasurementsFixture.writes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.admin.advisor.StoredSizes.Size;
import dev.stator.admin.advisor.cost.MonthlyCost;
import dev.stator.admin.advisor.cost.Prices;
import dev.stator.admin.heat.HeatView;
import dev.stator.admin.heat.TableLoad;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.pitr.PitrSettings;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The prices are round numbers. A month has 730 hours, or 2.628 million seconds. */
class CostEstimateTest {
  private static final long GB = 1L << 30;
  private static final double EXACT = 1e-6;
  private static final Prices PRICES =
      new Prices(
          LocalDate.of(2025, 1, 1),
          "us-east-1",
          "USD",
          new Prices.TableClass(1, 10, 0.001, 0.01, 3),
          new Prices.TableClass(2, 20, 0.002, 0.02, 1),
          5,
          50);

  private final MeasurementsFixture cluster = new MeasurementsFixture();

  @Test
  void globalIndexesAddTheirCostAndLocalIndexesAreInTheTablesUnits() {
    var table = cluster.table("Orders", GLOBAL, LOCAL);
    cluster.recent(table, "", gets(36_000).plus(writes(3_600)).withPeaks(100, 2));
    cluster.recent(table, "Local", gets(18_000));
    cluster.recent(table, "Global", writes(7_200).withPeaks(0, 4));
    cluster.sizes.put(table.schema().tableId(), new Size(2 * GB, 0));
    cluster.sizes.put(GLOBAL.id(), new Size(GB, 0));
    cluster.properties = cluster.properties.with(PitrSettings.key(table), "archive 35");

    var cost = total();

    // 10 reads and 1 + 2 writes a second
    assertEquals(2.628 * (10 + 3 * 10), cost.onDemand(), EXACT);
    // At 50%, the table has 20 and 2 units, and the index 1 and 4.
    assertEquals(730 * (0.021 + 0.06), cost.autoScaled(), EXACT);
    // The table has 100 and 2 units, and the index 1 and 4.
    assertEquals(730 * (0.101 + 0.06), cost.provisionedForPeak(), EXACT);
    assertEquals(3 * 3, cost.storage(), EXACT);
    assertEquals(2 * 5, cost.pitr(), EXACT);
  }

  @Test
  void unitsAreAveragedOverThePeriodAtThePricesOfTheTablesClass() {
    cluster.period = Duration.ofSeconds(15);
    cluster.definition.tableClass = "STANDARD_INFREQUENT_ACCESS";
    cluster.recent(cluster.table("Archive"), "", gets(15));

    assertEquals(2.628 * 2, total().onDemand(), EXACT);
  }

  @Test
  void scaleMultipliesRatesAndPeaksButNotStorage() {
    cluster.scale = 100.0;
    var table = cluster.table("Orders");
    cluster.recent(table, "", gets(3_600).withPeaks(3, 0));
    cluster.sizes.put(table.schema().tableId(), new Size(GB, 0));

    assertEquals(2.628 * 100, total().onDemand(), EXACT);
    assertEquals(730 * (0.3 + 0.01), total().provisionedForPeak(), EXACT);
    assertEquals(3, total().storage(), EXACT);
  }

  @Test
  void singleRequestCountsAsOneASecond() {
    cluster.period = Duration.ofMillis(1);
    cluster.recent(cluster.table("Orders"), "", gets(1));

    assertEquals(2.628, total().onDemand(), EXACT);
  }

  @Test
  void totalIncludesTablesThatAreNotListedAndStorageOfUnknownTables() {
    for (int i = 0; i < 10_000; i++) {
      cluster.recent(cluster.table("T" + i), "", gets(i == 7 ? 7_200 : 3_600));
    }
    cluster.unattributed = new Size(GB, 0);

    var estimate = CostEstimate.of(cluster.build(), PRICES, 1);

    assertEquals(List.of("T7"), estimate.listed().stream().map(row -> row.table().name()).toList());
    assertNull(estimate.listed().getFirst().bytes());
    assertEquals(10_000, estimate.tableCount());
    assertEquals(2.628 * 10_001 + 3, estimate.total().onDemandTotal(), EXACT);
  }

  @Test
  void estimateOfOneTableExcludesEverythingElse() {
    cluster.only = cluster.table("Idle");
    cluster.recent(cluster.table("Busy"), "", gets(3_600));
    cluster.unattributed = new Size(GB, 0);

    assertEquals(0, total().onDemandTotal());
  }

  @Test
  void sizesComeFromPartitionsAndFromTheSumsByTable() {
    var table = cluster.table("Orders");
    int id = table.schema().tableId();
    var image = cluster.build().image();
    var listed = new TableHeat(id, 0, HeatRates.ZERO, 600, SplitAdvice.NONE);
    var partitions =
        List.of(partition(1_000, 10, List.of(listed)), partition(1_000, 90, List.of()));
    var sums = List.of(new TableLoad(table, null, HeatRates.ZERO, 1_600));

    var sizes =
        StoredSizes.of(
            new HeatView(image, List.of(), partitions, sums, List.of(), TableLookup.of(image)));

    // 600 bytes at the first partition's 100 bytes a row, and 1,000 at the cluster's 20
    assertEquals(Map.of(id, new Size(1_600, 6 + 50)), sizes.byId());
    assertEquals(new Size(400, 44), sizes.unattributed());
  }

  private static PartitionHeat partition(long bytes, long items, List<TableHeat> tables) {
    return new PartitionHeat(
        1, 1, "n1", HeatRates.ZERO, bytes, items, 0, 0, SplitAdvice.NONE, tables);
  }

  private MonthlyCost total() {
    return CostEstimate.of(cluster.build(), PRICES, 10).total();
  }
}
