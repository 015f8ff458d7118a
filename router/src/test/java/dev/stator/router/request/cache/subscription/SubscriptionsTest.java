package dev.stator.router.request.cache.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.tail.RowChange;
import dev.stator.proto.tail.TailBatch;
import dev.stator.proto.tail.TailProbe;
import dev.stator.proto.tail.TailUpdate;
import dev.stator.proto.tail.TailUpdate.Source;
import dev.stator.rpc.tail.TailStreams;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Plays two storage nodes and the router's clocks by hand. */
class SubscriptionsTest {
  private static final int SLICE = 0x02000000;
  private static final TableSchema TABLE =
      new TableSchema(SLICE, 1, "Cached", new KeyAttribute("id", KeyType.S), null);
  private static final KeyRange ALL = Keyspace.sliceRange(SLICE);
  private static final Bytes LOW = Bytes.ofHex("020000001010");
  private static final Bytes MIDDLE = Bytes.ofHex("020000001080");
  private static final Bytes HIGH = Bytes.ofHex("0200000010f0");
  private static final KeyRange LEFT = new KeyRange(ALL.start(), MIDDLE);
  private static final KeyRange RIGHT = new KeyRange(MIDDLE, ALL.end());
  private static final Source PARENT = new Source(1, 1, 0);

  private final Map<String, Node> nodes = new HashMap<>();
  private final List<Object> events = new ArrayList<>();
  private final CollectorRegistry registry = new CollectorRegistry();
  private ClusterImage map = map(1, TABLE);
  private Timestamp now = new Timestamp(0, 0);
  private final Subscriptions subscriptions =
      new Subscriptions(() -> map, this::open, new Listener(), registry, () -> now, false);

  private final class Listener implements InvalidationListener {
    @Override
    public void changed(Bytes rowKey, long version) {
      events.add(rowKey);
    }

    @Override
    public void lost(KeyRange range) {
      events.add(range);
    }
  }

  private static final class Node implements TailStreams.Connection {
    final Consumer<TailBatch> router;
    Set<Integer> slices = Set.of();
    long probe;
    boolean ready = true;
    String failure;

    Node(Consumer<TailBatch> router) {
      this.router = router;
    }

    @Override
    public boolean trySend(TailProbe sent) {
      if (ready) {
        probe = sent.number();
        slices = Objects.requireNonNullElse(sent.slices(), slices);
      }
      return ready;
    }

    @Override
    public String failure() {
      return failure;
    }

    @Override
    public void close() {
      failure = "closed";
    }

    /** Sends an update that confirms the last probe. Its last entries each change one key. */
    void send(Source source, KeyRange range, long from, long to, Bytes... keys) {
      var changes =
          IntStream.range(0, keys.length)
              .mapToObj(i -> new RowChange(to - keys.length + 1 + i, keys[i], 1))
              .toList();
      var update = new TailUpdate(SLICE, source, range, from, to, changes, probe);
      router.accept(new TailBatch(List.of(update), TailProbe.NONE, 0));
    }
  }

  private Node open(String address, Consumer<TailBatch> receiver) {
    nodes.put(address, new Node(receiver));
    return nodes.get(address);
  }

  private static ClusterImage map(long version, TableSchema... tables) {
    var records = new HashMap<String, NodeRecord>();
    for (String id : List.of("a", "b")) {
      records.put(id, new NodeRecord(id, "r", id, "h", "", id, "", null, false));
    }
    var byName = new HashMap<String, TableRecord>();
    for (var table : tables) {
      byName.put(
          table.name(), new TableRecord("1", "r", table, TableRecord.Status.ACTIVE, 0, "u", "{}"));
    }
    return new ClusterImage("test", version, records, new TreeMap<>(), byName);
  }

  private void advance(long millis) {
    now = new Timestamp(now.nanos() + millis * 1_000_000, now.wallMillis() + millis);
  }

  /** Starts following node a at index 10. */
  private Node follow() {
    subscriptions.watch(TABLE);
    subscriptions.probe();
    nodes.get("a").send(PARENT, ALL, 10, 10);
    events.clear();
    return nodes.get("a");
  }

  @Test
  void aRangeIsCurrentOnlyAfterItsFirstInvalidation() {
    subscriptions.probe();
    assertEquals(Map.of(), nodes);

    subscriptions.watch(TABLE);
    subscriptions.probe();
    assertEquals(Set.of(SLICE), nodes.get("b").slices);
    assertFalse(subscriptions.isCurrent(LOW));

    nodes.get("a").send(PARENT, ALL, 5, 10, LOW);
    assertEquals(List.of(ALL), events);
    assertTrue(subscriptions.isCurrent(LOW));
    assertTrue(subscriptions.isCurrent(ALL));
  }

  @Test
  void aConfirmationCountsFromItsProbeHoweverLateItArrives() {
    var node = follow();
    advance(500);
    subscriptions.probe();
    advance(1_999);

    node.send(PARENT, ALL, 10, 10);
    assertTrue(subscriptions.isCurrent(LOW));
    assertEquals(Duration.ofMillis(1_999), subscriptions.lag());

    advance(1);
    node.send(PARENT, ALL, 10, 11, LOW);
    assertFalse(subscriptions.isCurrent(LOW));
    assertFalse(subscriptions.isCurrent(LEFT));
  }

  @Test
  void eitherClockEndsAConfirmation() {
    follow();

    now = new Timestamp(0, 2_000);
    assertFalse(subscriptions.isCurrent(LOW), "the machine was suspended");

    now = new Timestamp(2_000_000_000, -60_000);
    assertFalse(subscriptions.isCurrent(LOW), "the wall clock was set back");
  }

  @Test
  void aNewLeaderContinuesWithoutInvalidatingTheRange() {
    var old = follow();
    advance(3_000);
    subscriptions.probe();

    nodes.get("b").send(PARENT, ALL, 4, 12, LOW, MIDDLE, HIGH);
    old.probe = 1;
    old.send(PARENT, ALL, 10, 11, MIDDLE);
    nodes.get("b").send(PARENT, ALL, 12, 13, LOW);

    assertEquals(List.of(MIDDLE, HIGH, LOW), events);
    assertTrue(subscriptions.isCurrent(ALL));
  }

  @Test
  void aGapOrARecoveryInvalidatesTheRange() {
    var node = follow();

    node.send(PARENT, ALL, 11, 12, LOW);
    node.send(new Source(1, 1, 1), ALL, 3, 8);

    assertEquals(List.of(ALL, ALL), events);
    assertEquals(3, registry.getSampleValue("stator_cache_range_invalidations_total"));
  }

  @Test
  void afterASplitEachHalfNeedsItsOwnConfirmation() {
    var parent = follow();

    nodes.get("b").send(new Source(2, 2, 0), RIGHT, 12, 12);
    parent.send(PARENT, ALL, 10, 11, LOW);
    assertEquals(List.of(RIGHT), events);
    assertTrue(subscriptions.isCurrent(HIGH));
    assertFalse(subscriptions.isCurrent(LOW));
    assertFalse(subscriptions.isCurrent(ALL));

    advance(1_000);
    parent.send(new Source(1, 2, 0), LEFT, 11, 12);
    assertEquals(List.of(RIGHT, LEFT), events);
    assertTrue(subscriptions.isCurrent(ALL));

    advance(1_000);
    assertTrue(subscriptions.isCurrent(LEFT));
    assertFalse(subscriptions.isCurrent(ALL));

    parent.send(new Source(1, 3, 0), ALL, 12, 20);
    assertEquals(List.of(RIGHT, LEFT, ALL), events);
    assertTrue(subscriptions.isCurrent(HIGH));
  }

  @Test
  void theLagIncludesRangesThatWereNeverConfirmed() {
    subscriptions.watch(TABLE);
    subscriptions.probe();
    advance(5_000);
    nodes.get("a").send(PARENT, LEFT, 1, 1);
    assertEquals(5, registry.getSampleValue("stator_cache_confirmation_age_seconds"));

    nodes.get("b").send(new Source(2, 1, 0), RIGHT, 1, 1);
    assertEquals(Duration.ZERO, subscriptions.lag());
  }

  @Test
  void theInvalidationLagIsMeasuredFromAProbe() {
    var node = follow();
    advance(100);

    node.router.accept(new TailBatch(List.of(), node.probe, 70_000_000));

    assertEquals(0.03, registry.getSampleValue("stator_cache_invalidation_lag_seconds_sum"), 1e-9);
  }

  @Test
  void everyNodeGetsANewIndexAfterAFailureOrBackpressure() {
    follow().failure = "reset";
    nodes.get("b").ready = false;
    int indexId = 0x03000000;
    var index =
        IndexSchema.global(
            "byOwner",
            indexId,
            List.of(new KeyAttribute("owner", KeyType.S)),
            1,
            IndexProjection.ALL);
    var indexed = TABLE.changed(Derived.of(List.of(index)));
    map = map(2, indexed);
    subscriptions.watch(indexed);
    subscriptions.watch(TABLE);
    subscriptions.probe();
    nodes.get("a").failure = "reset";
    nodes.get("b").ready = true;
    subscriptions.probe();

    assertNull(nodes.get("a").failure);
    assertEquals(Set.of(SLICE, indexId), nodes.get("a").slices);
    assertEquals(Set.of(SLICE, indexId), nodes.get("b").slices);
  }

  @Test
  void aDeletedTableIsInvalidatedAndUnwatched() {
    var node = follow();

    map = map(2);
    subscriptions.probe();

    assertEquals(List.of(ALL), events);
    assertFalse(subscriptions.isCurrent(LOW));
    assertEquals("closed", node.failure);
  }

  @Test
  void aTableIsUnwatchedAfterAWholePeriodWithoutReads() {
    var node = follow();
    for (int period = 0; period < 3; period++) {
      subscriptions.watch(TABLE);
      advance(WatchedTables.IDLE_PERIOD.toMillis());
      subscriptions.probe();
    }
    assertNull(node.failure);

    advance(WatchedTables.IDLE_PERIOD.toMillis());
    subscriptions.probe();

    assertEquals("closed", node.failure);
    assertEquals(0, registry.getSampleValue("stator_cache_watched_tables"));
  }

  @Test
  void aLargeClusterIsProbedOnlyWhereTheTableHasReplicas() {
    useLargeCluster("n1", "n2", "n3");
    subscriptions.watch(TABLE);
    leadForFiveSeconds("n1");
    assertEquals(Set.of("n1", "n2", "n3"), nodes.keySet());

    useLargeCluster("n1", "n2", "n4");
    subscriptions.probe();
    assertEquals(Set.of("n1", "n2", "n4"), connectedNodes());
    assertTrue(subscriptions.isCurrent(ALL));
  }

  @Test
  void aLeaderThatTheMapDoesNotShowIsFoundAndFollowedWhileItLeads() {
    useLargeCluster("n1", "n2", "n3");
    subscriptions.watch(TABLE);
    leadForFiveSeconds("n1");
    advance(Invalidations.STALENESS_MAX.toMillis());
    assertFalse(subscriptions.isCurrent(ALL));

    for (int probes = 0; !nodes.containsKey("n77"); probes++) {
      assertTrue(probes < 252);
      subscriptions.probe();
    }
    leadForFiveSeconds("n77");
    assertEquals(Set.of("n1", "n2", "n3", "n77"), connectedNodes());
    assertTrue(subscriptions.isCurrent(ALL));

    leadForFiveSeconds("n2");
    assertEquals(Set.of("n1", "n2", "n3"), connectedNodes());
  }

  @Test
  void aRangeWithoutALeaderAddsAtMost16NodesToEachProbe() {
    useLargeCluster("n1", "n2", "n3");
    subscriptions.watch(TABLE);
    for (int i = 0; i < 300; i++) {
      advance(TailProbe.INTERVAL.toMillis());
      subscriptions.probe();
      assertTrue(connectedNodes().containsAll(Set.of("n1", "n2", "n3")));
      assertTrue(connectedNodes().size() <= 3 + 16);
    }
    assertEquals(1_000, nodes.size());
  }

  /** The cluster has 1,000 nodes, and node n0 holds the keys before and after the table. */
  private void useLargeCluster(String... replicas) {
    var records = new HashMap<String, NodeRecord>();
    for (int i = 0; i < 1_000; i++) {
      var id = "n" + i;
      records.put(id, new NodeRecord(id, "r", id, "h", "", id, "", null, false));
    }
    var ranges = new ArrayList<>(KeyRange.ALL.minus(ALL));
    ranges.addFirst(ALL);
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    for (var range : ranges) {
      var holders = range.equals(ALL) ? List.of(replicas) : List.of("n0");
      partitions.put(
          range.start(),
          new PartitionRecord(
              partitions.size() + 1L,
              range.start(),
              range.end(),
              1,
              holders,
              holders.getFirst(),
              true));
    }
    map = new ClusterImage("test", map.version() + 1, records, partitions, map.tables());
  }

  private void leadForFiveSeconds(String leader) {
    for (int i = 0; i < 20; i++) {
      advance(TailProbe.INTERVAL.toMillis());
      subscriptions.probe();
      assertNull(nodes.get(leader).failure);
      nodes.get(leader).send(PARENT, ALL, 10, 10);
    }
  }

  private Set<String> connectedNodes() {
    return nodes.keySet().stream()
        .filter(id -> nodes.get(id).failure == null)
        .collect(Collectors.toSet());
  }
}
