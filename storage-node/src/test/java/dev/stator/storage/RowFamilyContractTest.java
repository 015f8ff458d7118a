package dev.stator.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.replication.Peer;
import dev.stator.storage.encryption.EncryptingCodec;
import dev.stator.storage.feature.FeatureModule;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.MarkingFeature;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.gsi.GsiQueue;
import dev.stator.storage.gsi.GsiQueueKey;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFamily.Layout;
import dev.stator.storage.row.RowFamily.OnMerge;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.StoreView;
import dev.stator.storage.store.resources.StoreSizes;
import dev.stator.storage.table.SplitStatsDelta;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes every registered row family through restart, snapshot, split, merge and table drop, and
 * checks the rules that it declares. It fails for a family that never has rows at one of these
 * events. The stores are encrypted, so a read that bypasses the codec fails.
 */
class RowFamilyContractTest {
  private static final RowFamily MARKS =
      RowFamily.keyed("marks", Layout.BY_ITEM_KEY, 0x70).since(2);
  private static final Features FEATURES =
      Features.STANDARD.with("marks", FeatureModule.of(_ -> new MarkingFeature(MARKS)));

  /** The rows of a replica, by family. */
  private record Rows(Map<RowFamily, Map<Bytes, Bytes>> byFamily, StoredRange range) {
    static Rows of(TestReplica replica) {
      var families = replica.current().features().families();
      var rows = new HashMap<RowFamily, Map<Bytes, Bytes>>();
      families.all().forEach(family -> rows.put(family, new TreeMap<>()));
      StoreView.RowVisitor add =
          (key, value) -> rows.get(families.of(key, false)).put(Bytes.wrap(key), Bytes.wrap(value));
      try (var view = replica.store().view()) {
        view.visitMetadata(add);
        view.visit(TestReplica.EVERYTHING, add);
        for (var queue : families.withLayout(Layout.QUEUE)) {
          view.visit(
              queue, (key, value) -> rows.get(queue).put(Bytes.wrap(key), Bytes.wrap(value)));
        }
      }
      return new Rows(rows, replica.current().range());
    }

    Map<Bytes, Bytes> get(RowFamily family) {
      return byFamily.get(family);
    }

    boolean has(RowFamily family) {
      return !get(family).isEmpty();
    }
  }

  private record Copy(Rows original, Rows copy) {}

  private record Split(Rows before, Rows parent, Rows child) {}

  private record Merge(Rows left, Rows right, Rows survivor) {}

  private static final TestKeys KEYS = new TestKeys(Commands.TABLE.tableId());
  private static final List<Copy> RESTARTS = new ArrayList<>();
  private static final List<Copy> SNAPSHOTS = new ArrayList<>();
  private static final List<Split> SPLITS = new ArrayList<>();
  private static final List<Merge> MERGES = new ArrayList<>();
  private static Rows beforeDrop;
  private static Rows afterDrop;

  @BeforeAll
  static void runHistory(@TempDir Path root) throws Exception {
    try (var resources =
            StoreResources.open(new StoreSizes(32 << 20, 16 << 20), new EncryptingCodec(KEYS));
        var history = new Recording(root, resources)) {
      history.first().use(FEATURES);
      PartitionHistory.done(
          history.first(), new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST));
      PartitionHistory.done(history.first(), new LogCommand.RollShards(List.of()));
      history.run();
      afterDrop = Rows.of(history.first());
    }
  }

  static Stream<Named<RowFamily>> families() {
    return afterDrop.byFamily.keySet().stream()
        .sorted(Comparator.comparing(RowFamily::name))
        .map(family -> Named.of(family.name(), family));
  }

  @ParameterizedTest
  @MethodSource("families")
  void restartAndSnapshotKeepAllRows(RowFamily family) {
    for (var copies : List.of(RESTARTS, SNAPSHOTS)) {
      assertTrue(copies.stream().anyMatch(each -> each.original.has(family)), "not exercised");
      copies.forEach(each -> assertEquals(each.original.get(family), each.copy.get(family)));
    }
  }

  @ParameterizedTest
  @MethodSource("families")
  void aSplitFollowsTheDeclaredRule(RowFamily family) {
    // A partition does not split while it has the parts of a merge.
    assertTrue(
        family.equals(MergeFeature.PART)
            || SPLITS.stream().anyMatch(split -> split.before.has(family)),
        "not exercised");
    for (var split : SPLITS) {
      var before = split.before.get(family);
      switch (family.onSplit()) {
        case BY_KEY -> {
          assertEquals(within(before, family, split.parent.range), split.parent.get(family));
          assertEquals(within(before, family, split.child.range), split.child.get(family));
        }
        case COPIED -> {
          assertEquals(before, split.parent.get(family));
          assertEquals(before, split.child.get(family));
        }
        case PARENT_ONLY -> {
          assertEquals(Map.of(), split.child.get(family));
          // The split itself consumes the delta.
          assertTrue(
              family.equals(SplitStatsDelta.FAMILY)
                  || split.parent.get(family).entrySet().containsAll(before.entrySet()));
        }
        case REWRITTEN ->
            assertTrue(before.isEmpty() || (split.parent.has(family) && split.child.has(family)));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("families")
  void aMergeFollowsTheDeclaredRule(RowFamily family) {
    boolean neverInNeighbour =
        family.equals(MergeFeature.PART) || family.onMerge() == OnMerge.MUST_BE_EMPTY;
    assertTrue(
        neverInNeighbour || MERGES.stream().anyMatch(merge -> merge.right.has(family)),
        "not exercised");
    for (var merge : MERGES) {
      var survivor = merge.survivor.get(family);
      switch (family.onMerge()) {
        case COPIED -> {
          var both = new TreeMap<>(merge.left.get(family));
          both.putAll(merge.right.get(family));
          assertEquals(both, survivor);
        }
        // The merge itself writes its state.
        case SURVIVOR_ONLY ->
            assertTrue(
                family.equals(MergeFeature.STATE) || merge.left.get(family).equals(survivor));
        case MUST_BE_EMPTY -> {
          assertEquals(Map.of(), merge.right.get(family));
          assertEquals(merge.left.get(family), survivor);
        }
        case REWRITTEN -> assertTrue(!merge.right.has(family) || !survivor.isEmpty());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("families")
  void aTableDropFollowsTheDeclaredRule(RowFamily family) {
    switch (family.onDrop()) {
      case BY_KEY, BY_OWNER -> {
        assertTrue(beforeDrop.has(family), "not exercised");
        assertEquals(Map.of(), afterDrop.get(family));
      }
      case KEPT ->
          assertTrue(afterDrop.get(family).keySet().containsAll(beforeDrop.get(family).keySet()));
    }
  }

  /** Plain values of earlier releases must never be taken for encrypted ones. */
  @ParameterizedTest
  @MethodSource("families")
  void noPlainValueLooksEncrypted(RowFamily family) {
    for (var copy : RESTARTS) {
      for (var value : copy.original.get(family).values()) {
        assertTrue(value.length() <= 12 || value.get(0) >= 0, value.toString());
      }
    }
  }

  private static Map<Bytes, Bytes> within(
      Map<Bytes, Bytes> rows, RowFamily family, StoredRange range) {
    var inside = new TreeMap<>(rows);
    inside
        .keySet()
        .removeIf(key ->
            !range.contains(
                family.layout() == Layout.KEYSPACE ? key : RowFamily.suffix(key.toArray())));
    return inside;
  }

  private static final class Recording extends PartitionHistory {
    private Rows first;
    private Rows second;

    Recording(Path root, StoreResources resources) throws IOException {
      super(root, resources);
    }

    @Override
    protected ReplicaIdentity replica() {
      return new ReplicaIdentity("local", 1, true);
    }

    @Override
    protected void atRest(TestReplica replica) throws Exception {
      done(replica, new LogCommand.CancelSplit(1));
      if (RESTARTS.isEmpty()) {
        shipDeferring(replica, GsiQueueKey.NONE);
      }
      if (RESTARTS.isEmpty()) {
        openTransactions(replica);
        long jumped = HybridClock.next(0, replica.nowMillis + 2 * HybridClock.STEP_MILLIS_MAX);
        done(replica, new FeedCommand.CloseTime(table().tableId(), "none", jumped));
        replica.skewedWallMillis = replica.nowMillis - 60_000;
        replica.apply(
            Commands.command(new FeedCommand.AddConsumer(table().tableId(), "pitr", true)));
        done(replica, new LogCommand.SetTableAccess(table().tableId(), true, 1));
        // Later writes are stamped above their versions, so their stamps are stored.
        done(
            replica,
            new ReplicaCommand.RaiseBounds(table().tableId(), 1, KeyRange.ALL, 1, 1L << 60, 0));
      }
      replica.current().flush();
      var original = Rows.of(replica);
      replica.crash();
      RESTARTS.add(new Copy(original, Rows.of(replica)));
      try (var learner =
          TestReplica.make(
              root.resolve("learner" + SNAPSHOTS.size()),
              resources,
              (_, _, to) -> replica.current().checkpoint(to))) {
        learner.use(FEATURES);
        learner.current().fetch(new Peer("n1", "127.0.0.1:1", "127.0.0.1:1"));
        learner.current().swap();
        SNAPSHOTS.add(new Copy(original, Rows.of(learner)));
      }
    }

    /** Leaves receipts, locks and incomplete commits all over the table. */
    private void openTransactions(TestReplica replica) {
      for (int user = 0; user < 40; user++) {
        var id = new TransactionId(TransactionId.ledgerKey("a", "r", "token" + user), user);
        var key =
            Keyspace.baseRow(
                table(),
                new ItemWriter()
                    .beginItem()
                    .name("user")
                    .string("u" + user)
                    .name("id")
                    .string("locked")
                    .endItem()
                    .take());
        var check =
            new ItemWrite(
                table().tableId(),
                table().version(),
                key,
                new ItemWrite.Operation.Check(),
                null,
                ItemWrite.Returns.NONE);
        replica.apply(
            Commands.bulkRecord(check, 1, user),
            Commands.command(new TransactionCommand.Prepare(id, Long.MAX_VALUE, List.of(check))),
            Commands.command(
                new TransactionCommand.Decide(
                    id,
                    Long.MAX_VALUE,
                    new CommitRecord(
                        user, Bytes.EMPTY, List.of(0), List.of(LockRef.discard(key))))));
      }
    }

    @Override
    protected void beforeSplit(TestReplica parent) {
      first = Rows.of(parent);
    }

    @Override
    protected void afterSplit(TestReplica parent, TestReplica child) {
      SPLITS.add(new Split(first, Rows.of(parent), Rows.of(child)));
      done(child, new LogCommand.CancelSplit(2));
      if (SPLITS.size() == 1) {
        // A merge waits for deferred changes.
        var all = new GsiQueueKey(parent.nextIndex(), 0);
        shipDeferring(parent, all);
        shipDeferring(child, all);
      }
    }

    /** Defers the first queued change of the table, unless it is at or before {@code sent}. */
    private void shipDeferring(TestReplica replica, GsiQueueKey sent) {
      var queue = new GsiQueue(replica.store());
      var next = new AtomicReference<>(queue.sentThrough());
      queue.take(
          next.get(),
          (key, _) -> {
            next.set(key);
            return false;
          });
      done(
          replica,
          new LogCommand.IndexesShipped(
              next.get().index(), next.get().ordinal(), List.of(sent.cursorOf(table().tableId()))));
    }

    @Override
    protected void beforeMerge(TestReplica left, TestReplica right) {
      first = Rows.of(left);
      second = Rows.of(right);
    }

    @Override
    protected void afterMerge(TestReplica survivor) {
      MERGES.add(new Merge(first, second, Rows.of(survivor)));
    }

    @Override
    protected void beforeDrop(TestReplica replica) {
      beforeDrop = Rows.of(replica);
    }
  }
}
