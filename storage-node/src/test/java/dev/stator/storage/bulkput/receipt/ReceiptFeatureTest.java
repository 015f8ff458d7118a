package dev.stator.storage.bulkput.receipt;

import static dev.stator.storage.fixture.Commands.TABLE;
import static dev.stator.storage.fixture.Commands.bulkRecord;
import static dev.stator.storage.fixture.Commands.command;
import static dev.stator.storage.fixture.Commands.delete;
import static dev.stator.storage.fixture.Commands.item;
import static dev.stator.storage.fixture.Commands.put;
import static dev.stator.storage.fixture.Commands.putIfAbsent;
import static dev.stator.storage.fixture.PartitionHistory.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.tableimport.ImportSource;
import dev.stator.model.write.Outcome;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.resources.StoreSizes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReceiptFeatureTest {
  private static final long JOB = 10;

  /** In the order of their row keys. */
  private static final List<String> IDS =
      IntStream.range(0, 8)
          .mapToObj(n -> "k" + n)
          .sorted(Comparator.comparing(id -> Commands.row(TABLE, id)))
          .toList();

  private static final TableRecord RECORD =
      new TableRecord("a", "r", TABLE, TableRecord.Status.ACTIVE, 0, "uuid", "{}");

  @TempDir Path root;
  private StoreResources resources;
  private TestReplica replica;

  @BeforeEach
  void open() throws IOException {
    resources = StoreResources.open(new StoreSizes(32 << 20, 16 << 20));
    replica = TestReplica.make(root.resolve("parent"), resources);
    replica.configure("n1");
    replica.apply(command(new LogCommand.RaiseSemanticsVersion(4)), Commands.setTable());
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  @Test
  void aRecordIsAppliedOnceWithinAnEntryAndADayLater() {
    replica.apply(
        bulkRecord(put("a", 1), JOB, 0), command(delete("a")), bulkRecord(put("a", 1), JOB, 0));
    assertNull(replica.item("a"));

    replica.nowMillis += Duration.ofDays(1).toMillis();
    assertInstanceOf(Outcome.Applied.class, replica.applyOne(bulkRecord(put("a", 1), JOB, 0)));
    assertNull(replica.item("a"));

    replica.apply(bulkRecord(put("a", 2), JOB, 1));
    assertEquals(item("a", 2), replica.item("a"), "another record of the same key");
  }

  @Test
  void aRejectionIsRepeatedWithItsMessageWhichIsNotStored() {
    var tooLarge = Commands.putRandom("a", 410_000, new Random(1));
    var first =
        assertInstanceOf(Outcome.Rejected.class, replica.applyOne(bulkRecord(tooLarge, JOB, 0)));

    assertEquals(first, replica.applyOne(bulkRecord(tooLarge, JOB, 0)));
    byte[] key = new ReceiptRows.ReceiptKey(TABLE.tableId(), JOB, 0).encode();
    assertEquals(
        new Outcome.Rejected(first.error(), ""),
        replica.store().get(key, ReceiptRows::decodeOutcome));
  }

  @Test
  void aLaterJobReplacesTheReceiptsOfAnEarlierOneAndRejectsItsRecords() {
    replica.apply(bulkRecord(put("a", 1), JOB, 0), bulkRecord(put("a", 2), JOB + 1, 0));
    done(
        replica,
        new LogCommand.TrimReceipts(TABLE.tableId(), new SettledRecords(JOB, RecordRanges.ALL)));

    assertEquals(ReceiptFeature.SUPERSEDED, replica.applyOne(bulkRecord(put("a", 1), JOB, 0)));
    assertEquals(item("a", 2), replica.item("a"));
    assertEquals(1, receipts());
  }

  @Test
  void receiptsAreDeletedOnlyWhenTheMapShowsACheckpointOrTheEndOfTheJob() throws IOException {
    IntStream.range(0, 8).forEach(n -> replica.apply(bulkRecord(put(IDS.get(n), 1), JOB, n)));
    var spec =
        new BulkPutSpec(
            LoadTarget.of(RECORD),
            new ImportSource("b", "", "", "ION", "NONE", ',', List.of()),
            new ExportSpec.Destination("b", "", "", "", ""),
            Set.of(BulkPutSpec.OutputType.ERROR),
            0,
            BulkPutSpec.Tier.STANDARD);
    var job = DataJob.start(DataJob.Kind.BULK_PUT, "a", "r", TABLE.name(), 0, spec.attributes());
    var checkpointed = job.with(settled(0L, 2L, 4L, 7L).attributes());

    assertEquals(0, sweep(JOB - 1), "the map is older than the job");
    assertEquals(0, sweep(JOB, job), "the job has no number yet");
    assertEquals(1, sweep(JOB + 1, checkpointed));
    assertEquals(0, sweep(JOB + 2, checkpointed));
    assertEquals(3, receipts());
    assertEquals(ReceiptFeature.SUPERSEDED, replica.applyOne(bulkRecord(put("a", 1), JOB, 6)));
    assertInstanceOf(Outcome.Applied.class, replica.applyOne(bulkRecord(put("a", 1), JOB, 7)));

    assertEquals(1, sweep(JOB + 3, checkpointed.end(null, 0)));
    replica.current().flush();
    replica.crash();
    assertEquals(0, sweep(JOB + 4));
    assertEquals(0, receipts());
    assertEquals(ReceiptFeature.SUPERSEDED, replica.applyOne(bulkRecord(put("a", 1), JOB, 7)));
  }

  /** The old images need several pages. */
  @Test
  void receiptsAndSettledRecordsFollowASplitAndAMerge() throws Exception {
    String early = IDS.get(2);
    replica.apply(bulkRecord(put(early, 1), JOB, 2), command(delete(early)));
    var child = replica.split(Commands.row(TABLE, IDS.get(1)), 8);
    var outcomes = new HashMap<Integer, Outcome>();
    try (var right = TestReplica.found(root.resolve("child"), resources, replica, child)) {
      done(replica, new LogCommand.SplitDone(8));
      right.apply(bulkRecord(put(early, 1), JOB, 2));
      assertNull(right.item(early));
      for (int n = 3; n < 8; n++) {
        right.apply(command(Commands.putRandom(IDS.get(n), 300_000, new Random(n))));
        outcomes.put(n, right.applyOne(bulkRecord(putIfAbsent(IDS.get(n), 1), JOB, n)));
        right.apply(command(delete(IDS.get(n)), n, 0));
      }
      done(right, new LogCommand.TrimReceipts(TABLE.tableId(), settled(2L, 3L)));
      replica.apply(bulkRecord(put(IDS.getFirst(), 1), JOB, 0));
      merge(right);
    }

    assertEquals(6, receipts());
    assertEquals(ReceiptFeature.SUPERSEDED, replica.applyOne(bulkRecord(put(early, 1), JOB, 2)));
    outcomes.forEach((n, first) -> {
      assertEquals(first, replica.applyOne(bulkRecord(putIfAbsent(IDS.get(n), 1), JOB, n)));
      assertNull(replica.item(IDS.get(n)));
    });
  }

  @Test
  void aPartitionOfVersion3RejectsEverythingThatWritesReceipts() throws IOException {
    replica.apply(bulkRecord(put("a", 1), JOB, 0));
    var page = new MergeSource(replica.current()).page(0);
    try (var old = TestReplica.make(root.resolve("old"), resources)) {
      old.apply(command(new LogCommand.RaiseSemanticsVersion(3)), Commands.setTable());

      assertEquals(
          Collections.nCopies(3, Refusals.NEEDS_UPGRADE),
          old.apply(
              bulkRecord(put("a", 1), JOB, 0),
              command(new LogCommand.TrimReceipts(TABLE.tableId(), settled())),
              command(new LogCommand.MergeOutcomes(1, 0, page))));
      assertFalse(LogCommand.MergeOutcomes.holdsReceipts(new MergeSource(old.current()).page(0)));
    }
  }

  private static SettledRecords settled(Long... bounds) {
    return new SettledRecords(JOB, RecordRanges.ofBounds(List.of(bounds)));
  }

  private int receipts() {
    return replica.store().load(ReceiptRows.RECEIPT, Bytes::wrap, (_, value) -> value).size();
  }

  /** Applies what the sweeper proposes for a map, and returns the number of commands. */
  private int sweep(long mapVersion, DataJob... jobs) {
    var map =
        new ClusterImage(
            "c",
            mapVersion,
            Map.of(),
            new TreeMap<>(),
            Map.of(ClusterCodec.tableKey(RECORD), RECORD));
    for (var job : jobs) {
      map = map.withProperties(map.propertySet().with(job.property(), job.encode()));
    }
    var trims =
        new ReceiptSweeper.Round(map).trims(replica.current().features().get(ReceiptFeature.class));
    trims.forEach(trim -> done(replica, trim));
    return trims.size();
  }

  private void merge(TestReplica right) {
    var source = new MergeSource(right.current());
    var range = right.current().range();
    var neighbour =
        new PartitionRecord(
            8, range.start(), range.end(), range.rangeEpoch(), List.of("n1"), "n1", true);
    done(right, new LogCommand.Freeze(9, 1, 1));
    done(replica, new LogCommand.MergeBegin(9, neighbour, List.of()));
    long step = 0;
    for (var part : MergeFeature.parts(replica.store()).values()) {
      done(replica, new LogCommand.MergeRows(9, step++, source.part(part.start(), part.end())));
    }
    step = PartitionHistory.copyPages(source, replica, 9, step);
    var digest = PartDigest.over(MergeFeature.parts(replica.store()).values());
    done(replica, new LogCommand.MergeCommit(9, step, digest, source.facts()));
  }
}
