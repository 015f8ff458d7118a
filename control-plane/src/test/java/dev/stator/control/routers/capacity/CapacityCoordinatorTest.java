package dev.stator.control.routers.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.OrderClient;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.BillingMode;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.definition.Throughput;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.throughput.CapacityKey;
import dev.stator.model.throughput.CapacityShare;
import dev.stator.model.throughput.UsageReport;
import dev.stator.proto.definition.TableDefinitionCodec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CapacityCoordinatorTest {
  private static final int TABLE_ID = 0x02000000;
  private static final CapacityKey WRITES =
      new CapacityKey("000000000000/us-east-1/Songs", TABLE_ID, true);

  private final List<Double> usage = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private long seconds = 1_000;
  private long term = 1;
  private long revision;
  private CapacityCoordinator coordinator = coordinator();

  private CapacityCoordinator coordinator() {
    var created =
        new CapacityCoordinator(
            () -> image,
            () -> term,
            () -> TimeUnit.SECONDS.toNanos(seconds),
            () -> Instant.ofEpochSecond(seconds));
    created.listen((_, _, _, consumed, _) -> usage.add(consumed));
    return created;
  }

  private void define(BillingMode billing, Throughput throughput) {
    var key = new KeyAttribute("pk", KeyType.S);
    var definition =
        new TableDefinition(
            List.of(key),
            billing,
            0,
            throughput,
            List.of(),
            List.of(),
            null,
            null,
            null,
            "",
            0,
            0,
            false,
            new TreeMap<>(),
            new TreeMap<>(),
            null,
            List.of());
    var table =
        new TableRecord(
            "000000000000",
            "us-east-1",
            new TableSchema(TABLE_ID, 1, "Songs", key, null),
            TableRecord.Status.ACTIVE,
            0,
            "uuid",
            TableDefinitionCodec.encode(definition),
            ++revision,
            "",
            1);
    image =
        new ClusterImage("test", revision, Map.of(), new TreeMap<>(), Map.of(WRITES.table(), table))
            .withProperties(image.propertySet());
  }

  private void provision(long units) {
    define(
        BillingMode.PROVISIONED,
        Throughput.of(BillingMode.PROVISIONED, new ReadWriteUnits(units, units)));
  }

  private static Throughput onDemand() {
    return Throughput.of(BillingMode.PAY_PER_REQUEST, ReadWriteUnits.NONE);
  }

  private CapacityShare report(long period, double consumed, boolean enforced) {
    var report =
        new UsageReport(
            WRITES, period, 1, consumed, 0, consumed, 0, enforced, UsageReport.State.STARTING);
    return coordinator.report("router", List.of(report)).shares().getFirst();
  }

  /** Consumes units every second, stores any peaks, and returns the last limit. */
  private double sustain(double unitsPerSecond, int duration) throws InterruptedException {
    double limit = 0;
    for (int i = 0; i < duration; i++) {
      limit = report(++seconds, unitsPerSecond, true).limit();
      for (var work : coordinator.peakReconciler().due(Metadata.EMPTY)) {
        work.step().run(new PropertyWriter());
      }
    }
    return limit;
  }

  private final class PropertyWriter implements ReconcileContext {
    @Override
    public long term() {
      return 1;
    }

    @Override
    public OrderClient orders() {
      throw new UnsupportedOperationException();
    }

    @Override
    public MetadataResult propose(MetadataCommand command) {
      for (var change : ((MetadataCommand.ChangeProperties) command).changes()) {
        image = image.withProperties(image.propertySet().with(change.key(), change.value()));
      }
      return new MetadataResult.Done();
    }
  }

  @Test
  void aLimitStartsWithItsWholeBurstOnlyInStrictMode() {
    provision(2);
    assertEquals(2, report(1, 0, true).tokens(), 0.01);

    image = image.withProperties(image.propertySet().with(StrictMode.KEY, "true"));
    coordinator = coordinator();
    assertEquals(300, report(1, 0, true).tokens(), 0.01, "a router gets half of the burst");
  }

  @Test
  void anOnDemandTableGetsTwiceItsPeakAfterThirtyMinutesAndKeepsItAfterAFailover()
      throws InterruptedException {
    define(BillingMode.PAY_PER_REQUEST, onDemand());
    assertEquals(4_000, sustain(1_900, 3_600));
    assertEquals(Map.of(), image.properties());

    assertEquals(4_000, sustain(3_000, 1_790));
    coordinator = coordinator();
    assertEquals(6_000, sustain(0, 60));
    assertEquals(6_000, sustain(6_000, 1_790));
    assertEquals(12_000, sustain(0, 60));
  }

  @Test
  void aScaleFactorDividesTheLimitAndMultipliesPeaksAndUsage() throws InterruptedException {
    define(BillingMode.PAY_PER_REQUEST, onDemand());
    var scale = CapacitySettings.SCALE.set("100");
    image = image.withProperties(image.propertySet().with(scale.key(), scale.value()));
    assertEquals(40, sustain(30, 1_790));
    assertEquals(3_000, usage.getLast());
    assertEquals(60, sustain(0, 60));
  }

  @Test
  void warmThroughputRaisesAndAMaximumLowersTheOnDemandLimit() {
    var warm = onDemand().withWarm(new ReadWriteUnits(12_000, 9_000));
    define(BillingMode.PAY_PER_REQUEST, warm);
    assertEquals(9_000, report(1, 0, true).limit());
    define(BillingMode.PAY_PER_REQUEST, warm.withCaps(new ReadWriteUnits(0, 70)));
    assertEquals(70, report(2, 0, true).limit());
  }

  @Test
  void usageWithoutEnforcementIsReportedOnceAndCausesNoDebt() {
    provision(5);
    assertEquals(0, report(1, 1_000, false).tokens());
    report(1, 1_200, false);
    report(2, 50, false);
    assertEquals(List.of(1_000.0, 200.0, 50.0), usage);
  }

  @Test
  void anIncreaseRepaysADebtAtOnce() {
    provision(1);
    assertEquals(-199, report(1, 200, true).tokens());
    provision(1_000);
    assertEquals(800, report(2, 0, true).tokens());
  }

  @Test
  void aNewTermStartsWithoutBurst() {
    provision(10);
    coordinator.report("router", List.of());
    seconds += 400;
    assertEquals(1_500, report(1, 0, true).tokens());
    term++;
    assertEquals(10, report(2, 0, true).tokens());
  }

  @Test
  void usageIsIncompleteForAnHourAfterOneOfItsRoutersGoesSilent() {
    provision(10);
    report(1, 5, true);
    assertTrue(isFullyReportedAfter(10));
    assertFalse(isFullyReportedAfter(10));
    assertTrue(coordinator.isFullyReported(new CapacityKey(WRITES.table(), TABLE_ID, false)));
    report(2, 5, true);
    assertTrue(isFullyReportedAfter(1));
    assertFalse(isFullyReportedAfter(3_590));
    assertTrue(isFullyReportedAfter(20));
  }

  @Test
  void usageIsCompleteAfterARouterReleasesItsShareUnlessAllRoutersAreSilent() {
    provision(10);
    assertFalse(coordinator.isFullyReported(WRITES));
    report(1, 5, true);
    coordinator.report(
        "router",
        List.of(new UsageReport(WRITES, 2, 1, 0, 0, 0, 0, true, UsageReport.State.RELEASED)));
    assertTrue(isFullyReportedAfter(20));
    seconds += 20;
    assertFalse(coordinator.isFullyReported(WRITES));
  }

  /** Lets time pass, after which only an idle router reports. */
  private boolean isFullyReportedAfter(int duration) {
    seconds += duration;
    coordinator.report("idle", List.of());
    return coordinator.isFullyReported(WRITES);
  }

  @Test
  void aDeletedTableGetsNoShare() {
    assertEquals(CapacityShare.NONE, report(1, 5, true));
  }
}
