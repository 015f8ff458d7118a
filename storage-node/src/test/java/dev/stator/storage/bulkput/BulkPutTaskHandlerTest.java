package dev.stator.storage.bulkput;

import static dev.stator.storage.fixture.Commands.TABLE;
import static dev.stator.storage.fixture.Commands.command;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.bulkput.BulkPutTask;
import dev.stator.archive.bulkput.Checkpoint;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStores;
import dev.stator.archive.store.PutOptions;
import dev.stator.archive.task.DataJobException;
import dev.stator.model.Bytes;
import dev.stator.model.bulkput.BulkPutCounts;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.bulkput.BulkPutSpec.Tier;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.table.Derived;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.model.tableimport.ImportSource;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.concurrent.Throttle;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.feature.ControlPlaneContact;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.ingest.LeaderCaller;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.resources.StoreSizes;
import dev.stator.storage.table.TableRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs tasks against one replica, with a clock that only the test and the throttles advance. */
class BulkPutTaskHandlerTest {
  private static final long SECOND = 1_000_000_000;
  private static final ClusterImage MAP =
      new ClusterImage(
          "c",
          1,
          Map.of("n1", new NodeRecord("n1", "r", "n1", "n1", "", "", "", null, false)),
          new TreeMap<>(
              Map.of(
                  Bytes.EMPTY,
                  new PartitionRecord(1, Bytes.EMPTY, null, 1, List.of("n1"), "n1", true))),
          Map.of());

  @TempDir Path root;
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong contactNanos = new AtomicLong();
  private final ControlPlaneContact contact = new ControlPlaneContact(contactNanos::get);
  private final Throttle.Clock clock =
      new Throttle.Clock() {
        @Override
        public long nanoTime() {
          return nanos.get();
        }

        @Override
        public void sleepUntil(long until) {
          nanos.accumulateAndGet(until, Math::max);
        }
      };

  private StoreResources resources;
  private TestReplica replica;
  private ObjectStores stores;
  private ListedObject input;
  private TableSchema table = TABLE;
  private Tier tier = Tier.ACCELERATED;
  private long unitsPerSecond;
  private long attempts;
  private long jobNumber = 1;

  /** Answers one command at a time. */
  private Function<Bytes, StorageReply> partition = this::apply;

  @BeforeEach
  void open() throws IOException {
    resources = StoreResources.open(new StoreSizes(32 << 20, 16 << 20));
    replica = TestReplica.make(root.resolve("replica"), resources);
    replica.nowMillis = System.currentTimeMillis();
    replica.apply(command(new LogCommand.RaiseSemanticsVersion(4)), Commands.setTable());
    stores = new ObjectStores(ObjectStoreConfig.directory(root.resolve("store")));
    contact.accepted(0);
  }

  @AfterEach
  void close() {
    stores.close();
    replica.close();
    resources.close();
  }

  private StorageReply apply(Bytes command) {
    return new StorageReply.Written(replica.applyOne(command.buffer()));
  }

  private static String record(int n) {
    return "{'Item':{'id':{'S':'k%d'},'n':{'N':'1'}}}".formatted(n);
  }

  private void writeInput(int records, IntFunction<String> record) throws IOException {
    input =
        putObject(IntStream.range(0, records).mapToObj(record).collect(Collectors.joining("\n")));
  }

  private ListedObject putObject(String text) throws IOException {
    var bucket = stores.bucket("bulk");
    try (var upload = bucket.create("in", new PutOptions("", ""))) {
      upload.stream().write(text.replace('\'', '"').getBytes(UTF_8));
      upload.commit();
    }
    return bucket.stat("in");
  }

  private Checkpoint runTask(Checkpoint from) throws IOException, InterruptedException {
    var spec =
        new BulkPutSpec(
            new LoadTarget("a", "r", table.name(), "u"),
            new ImportSource("bulk", "", "in", "DYNAMODB_JSON", "NONE", ',', List.of()),
            new ExportSpec.Destination("bulk", "", "out", "", ""),
            Set.of(BulkPutSpec.OutputType.values()),
            unitsPerSecond,
            tier);
    var leaders =
        new LeaderCaller(
            () -> MAP,
            (_, call) -> {
              synchronized (this) {
                return partition.apply(((StorageCall.Write) call).command());
              }
            });
    return new BulkPutTaskHandler(() -> leaders, () -> MAP, contact, clock)
        .run(
            new BulkPutTask(
                "job", spec, List.of(input), from, ++attempts, unitsPerSecond, jobNumber, 0),
            new TaskContext(stores, null, root.resolve("scratch")),
            leaders,
            table);
  }

  private Checkpoint runToEnd(Checkpoint from) throws IOException, InterruptedException {
    var checkpoint = from;
    while (checkpoint.endedObjects() == 0) {
      checkpoint = runTask(checkpoint);
    }
    return checkpoint;
  }

  private long stored() {
    return TableRows.count(replica.store(), table.tableId()).items();
  }

  private String reports() throws IOException {
    var names = new ArrayList<String>();
    stores.bucket("bulk").forEach("out/", object -> names.add(object.name()));
    var text = new StringBuilder();
    for (String name : names) {
      try (var in = new GZIPInputStream(stores.bucket("bulk").get(name))) {
        text.append(new String(in.readAllBytes(), UTF_8));
      }
    }
    return text.toString();
  }

  @Test
  void aBatchIsOneCommand() throws Exception {
    writeInput(1_000, BulkPutTaskHandlerTest::record);
    long firstIndex = replica.nextIndex();

    var counts = runToEnd(Checkpoint.START).counts();

    assertEquals(1, replica.nextIndex() - firstIndex);
    assertEquals(1_000, stored());
    assertEquals(Map.of(BulkPutCounts.TABLE, 1_000L), counts.units());
  }

  /** The partition's schema has an index whose key type the task does not know yet. */
  @ParameterizedTest
  @ValueSource(ints = {0, 7})
  void anItemThatThePartitionRejectsFailsAlone(int positionInBatch) throws Exception {
    table = GlobalSongs.table(1, List.of());
    replica.apply(Commands.set(GlobalSongs.table(2)));
    int bad =
        IntStream.range(0, 40)
            .boxed()
            .sorted(Comparator.comparing(n -> Commands.row(TABLE, "k" + n)))
            .toList()
            .get(positionInBatch);
    writeInput(
        40,
        n -> "{'Item':{'p':{'S':'k%d'},'genre':{'%s':'1'}}}".formatted(n, n == bad ? "N" : "S"));

    var counts = runToEnd(Checkpoint.START).counts();

    assertEquals(List.of(40L, 1L, 39L), List.of(counts.items(), counts.failed(), stored()));
    assertEquals(39, counts.units().get(BulkPutCounts.TABLE));
    assertTrue(reports().contains("\"itemIndex\":" + bad + "}"), reports());
  }

  @Test
  void aVectorCountsFourBytesPerDimensionInTheUnitsAndTheRateLimit() throws Exception {
    var index =
        new VectorIndex(
            1,
            "Near",
            "v",
            200,
            DistanceFunction.COSINE,
            IndexProjection.ALL,
            null,
            List.of(),
            false);
    table = Commands.TABLE.changed(Derived.NOTHING.withVectorIndexes(List.of(index)));
    replica.apply(command(new LogCommand.RaiseSemanticsVersion(4)));
    replica.apply(Commands.set(table));
    unitsPerSecond = 100;
    var vector = Collections.nCopies(200, "{'N':'0.123456789012345678'}");
    writeInput(200, n -> "{'Item':{'id':{'S':'k%d'},'v':{'L':%s}}}".formatted(n, vector));

    assertEquals(200L, runToEnd(Checkpoint.START).counts().units().get("table"));
    assertEquals(2.0, (double) nanos.get() / SECOND, 0.5);
  }

  @Test
  void theUnitsOfIndexesAreSummed() throws Exception {
    table = GlobalSongs.table(2);
    replica.apply(Commands.set(table));
    writeInput(
        30,
        n ->
            "{'Item':{'p':{'S':'k%d'},'genre':{'S':'g'}%s}}"
                .formatted(n, n % 3 == 0 ? ",'year':{'N':'1'}" : ""));

    assertEquals(
        Map.of("table", 30L, "global/byGenre", 30L, "global/byYear", 10L),
        runToEnd(Checkpoint.START).counts().units());
  }

  private static String recordIfAbsent(int n) {
    return record(n).replaceFirst("}$", ",'ConditionExpression':'attribute_not_exists(id)'}");
  }

  @Test
  void aRepeatedTaskChangesNoItemAndHasTheSameCountsAndReports() throws Exception {
    replica.apply(
        command(Commands.put("k3", 7)), command(Commands.putRandom("k4", 9_000, new Random(1))));
    writeInput(300, n -> n == 9 ? "{'Item':{}}" : n % 2 == 0 ? record(n) : recordIfAbsent(n));
    var counts = runToEnd(Checkpoint.START).counts();
    String reports = reports();
    stores.bucket("bulk").deleteAll("out/");
    replica.apply(
        command(Commands.put("k0", 2)),
        command(Commands.delete("k1")),
        command(Commands.delete("k2")),
        command(Commands.delete("k3")));
    replica.crash();
    tier = Tier.STANDARD; // which forms other batches

    var repeated = runToEnd(Checkpoint.START).counts();

    assertEquals(Commands.item("k0", 2), replica.item("k0"));
    assertEquals(296, stored());
    assertEquals(counts, repeated);
    assertEquals(reports, reports());
    assertTrue(
        reports
            .replace('"', '\'')
            .contains("'newImage':" + record(3) + ",'oldImage':" + record(3).replace('1', '7')),
        reports);
  }

  @Test
  void aTaskThatFailsWithinABufferLeavesNoRecordToBeReportedAgain() throws Exception {
    unitsPerSecond = 1024;
    writeInput(1_500, n -> n == 1_100 ? "{'Item':{}}" : n == 1_499 ? "{'Other':1}" : record(n));
    partition =
        command ->
            stored() == 1024 ? new StorageReply.Written(Refusals.NO_SUCH_TABLE) : apply(command);
    var checkpoint = runTask(Checkpoint.START);
    assertEquals(1024, checkpoint.position(0).records());
    partition = this::apply;

    var last = runToEnd(checkpoint);

    assertEquals(2, last.counts().failed());
    assertEquals(2, reports().lines().count());
    assertEquals(List.of(), last.reportedAhead());
    assertTrue(reports().contains(". Remainder of the file will not be processed.\"]"), reports());
  }

  @Test
  void aTaskWhoseLeaseHasEndedAddsNoReport() throws Exception {
    writeInput(20, n -> n == 5 ? "{'Item':{}}" : record(n));
    partition =
        command -> {
          contactNanos.set(6 * SECOND);
          return apply(command);
        };

    assertThrows(IOException.class, () -> runTask(Checkpoint.START));

    assertEquals("", reports());
  }

  /** One record is a command of its own. Job number 0 stands for an unfinalized upgrade. */
  @ParameterizedTest
  @CsvSource({"1, 0", "20, 0", "1, 1", "20, 1"})
  void aRetryAfterALostReplyKeepsANewerWrite(int records, long job) throws Exception {
    jobNumber = job;
    writeInput(records, BulkPutTaskHandlerTest::record);
    var calls = new AtomicLong();
    partition =
        command -> {
          var reply = apply(command);
          if (calls.incrementAndGet() > 1) {
            return reply;
          }
          replica.apply(command(Commands.put("k0", 2)));
          return new StorageReply.Unknown(null);
        };

    var counts = runToEnd(Checkpoint.START).counts();

    assertEquals(Commands.item("k0", 2), replica.item("k0"));
    assertEquals(records, stored());
    assertEquals(Map.of(BulkPutCounts.TABLE, (long) records), counts.units());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void aPausedTaskWritesNothingAfterItsLeaseHasEnded(int records) throws Exception {
    writeInput(records, BulkPutTaskHandlerTest::record);
    var replies = new ArrayList<StorageReply>();
    partition =
        command -> {
          if (replies.isEmpty()) {
            // The node is paused for 7 seconds with a command on its way, and then reconnects.
            replica.nowMillis = System.currentTimeMillis() + 7_000;
            contact.accepted(contactNanos.addAndGet(7 * SECOND));
          }
          replies.add(apply(command));
          return replies.getLast();
        };

    var failure = assertThrows(IOException.class, () -> runTask(Checkpoint.START));

    assertEquals("the node has lost contact with the control plane", failure.getMessage());
    assertEquals(1, replies.size());
    assertInstanceOf(Outcome.Expired.class, ((StorageReply.Written) replies.getFirst()).outcome());
    assertEquals(0, stored());
    assertEquals(records, runTask(Checkpoint.START).counts().items(), "a new task has a new lease");
  }

  @Test
  void aTaskStopsWhenHeartbeatsAreNoLongerAccepted() throws Exception {
    tier = Tier.STANDARD;
    writeInput(300, BulkPutTaskHandlerTest::record);
    var storedAtExpiry = new AtomicLong(-1);
    partition =
        command -> {
          var reply = apply(command);
          contactNanos.set(6 * SECOND);
          storedAtExpiry.compareAndSet(-1, stored());
          return reply;
        };

    assertThrows(IOException.class, () -> runTask(Checkpoint.START));

    assertEquals(storedAtExpiry.get(), stored());
  }

  @Test
  void aRevokedKeyFailsTheJobAfterACheckpointOfTheWrittenRecords() throws Exception {
    unitsPerSecond = 1024;
    writeInput(3_000, n -> n == 5 ? "{'Item':{}}" : record(n));
    partition =
        command -> {
          if (stored() == 2048) {
            replica.apply(command(new LogCommand.SetTableAccess(table.tableId(), false, 9)));
          }
          return apply(command);
        };

    var checkpoint = runTask(Checkpoint.START);
    var failure = assertThrows(DataJobException.class, () -> runTask(checkpoint)).failure();

    assertEquals("DynamoDBAccessDeniedException", failure.code());
    assertEquals(2049, checkpoint.position(0).records());
    assertEquals(1, checkpoint.counts().failed());
    assertEquals(Map.of(BulkPutCounts.TABLE, 2048L), checkpoint.counts().units());
    assertEquals(1, reports().lines().count());
  }

  @Test
  void theRecordsOfAnObjectThatIsThenReplacedAreInTheCheckpoint() throws Exception {
    writeInput(20, BulkPutTaskHandlerTest::record);
    partition =
        command -> {
          try {
            var _ = putObject("\n");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return apply(command);
        };

    var checkpoint = runTask(Checkpoint.START);
    var failure = assertThrows(DataJobException.class, () -> runTask(checkpoint)).failure();

    assertEquals(20, checkpoint.position(0).records());
    assertEquals(0, checkpoint.endedObjects());
    assertEquals(BulkPutTaskHandler.OBJECT_MODIFIED, failure.code());
  }

  /** Each item takes two units, one of which is known only from the reply. */
  @ParameterizedTest
  @EnumSource
  void theRateLimitIsReachedAndNotExceeded(Tier anyTier) throws Exception {
    tier = anyTier;
    unitsPerSecond = 1024;
    table = GlobalSongs.table(2, List.of(GlobalSongs.byGenre()));
    replica.apply(Commands.set(table));
    writeInput(6 * 1024, n -> "{'Item':{'p':{'S':'k%d'},'genre':{'S':'g'}}}".formatted(n));
    var excess = new AtomicLong();
    partition =
        command -> {
          nanos.addAndGet(SECOND / 200);
          var reply = apply(command);
          excess.accumulateAndGet(2 * stored() - nanos.get() * 1024 / SECOND, Math::max);
          return reply;
        };

    var _ = runToEnd(Checkpoint.START);

    assertTrue(attempts > 1, "the limit also holds from one task to the next");
    assertEquals(6 * 1024, stored());
    assertTrue(excess.get() <= 1024 / 2, "at most the batches in flight are early: " + excess);
    assertEquals(12.0, (double) nanos.get() / SECOND, 0.5);
  }
}
