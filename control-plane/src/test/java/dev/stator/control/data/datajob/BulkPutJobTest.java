package dev.stator.control.data.datajob;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.bulkput.Checkpoint;
import dev.stator.archive.store.ListedObject;
import dev.stator.control.data.bulkput.BulkPutJob;
import dev.stator.model.bulkput.BulkPutCounts;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.tableimport.ImportSource;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs bulk puts from stored checkpoints, without storage nodes. */
class BulkPutJobTest {
  private static final BulkPutSpec SPEC =
      new BulkPutSpec(
          new LoadTarget("123456789012", "us-east-1", "Orders", "uuid"),
          new ImportSource("bulk", "", "in", "ION", "NONE", ',', List.of()),
          new ExportSpec.Destination("bulk", "", "out", "", ""),
          Set.of(BulkPutSpec.OutputType.ERROR),
          0,
          BulkPutSpec.Tier.STANDARD);

  private final FakeLeader leader = new FakeLeader();
  private final DataJob job =
      leader.put(
          DataJob.start(
                  DataJob.Kind.BULK_PUT,
                  "123456789012",
                  "us-east-1",
                  "Orders",
                  0,
                  SPEC.attributes())
              .with(Map.of(BulkPutSpec.GENERATION, "0")));

  @Test
  void aRunningJobUsesReceiptsFromTheFinalizationOn(@TempDir Path store) throws Exception {
    var schema = new TableSchema(0x02000000, 1, "Orders", new KeyAttribute("id", KeyType.S), null);
    var table =
        new TableRecord(
            job.account(), job.region(), schema, TableRecord.Status.ACTIVE, 0, "uuid", "{}");
    var map =
        new ClusterImage(
            "cluster", 7, Map.of(), new TreeMap<>(), Map.of(ClusterCodec.tableKey(table), table));
    leader.setMap(map.withClusterVersion(3));
    var context = new JobContext(leader.services(store), job);
    context.services().stores().bucket("bulk").put("in", new byte[1]);
    context.remember(
        "checkpoint/0/0", Checkpoint.class, () -> checkpoint(Checkpoint.State.OPEN, 0));
    var thread = Thread.startVirtualThread(new JobExecution(new BulkPutJob(), context)::run);
    try {
      Await.until(
          "a task was tried",
          () -> context.progress().toString().contains("No storage node is alive"));
      assertEquals(SettledRecords.NONE, SettledRecords.of(leader.current(job)));

      leader.setMap(map.withClusterVersion(4));

      var expected = new SettledRecords(7, RecordRanges.ofBounds(List.of(0L, 1L)));
      Await.until(
          "the checkpoint is published",
          () -> expected.equals(SettledRecords.of(leader.current(job))));
    } finally {
      thread.interrupt();
      thread.join();
    }
  }

  /** A checkpoint of an earlier release has the attempt 0. */
  @ParameterizedTest
  @CsvSource({"1, '[1, 3]'", "0, '[1, 2, 3]'"})
  void theReportsOfATaskWithoutACheckpointAreDeleted(
      long firstAttempt, String kept, @TempDir Path store) throws Exception {
    var context = new JobContext(leader.services(store), job);
    var bucket = context.services().stores().bucket("bulk");
    bucket.put("in", new byte[1]);
    for (long attempt = 1; attempt <= 3; attempt++) {
      bucket.put(report(job, attempt), new byte[1]);
    }
    context.remember(
        "checkpoint/0/0", Checkpoint.class, () -> checkpoint(Checkpoint.State.OPEN, firstAttempt));
    context.remember(
        "checkpoint/0/1", Checkpoint.class, () -> checkpoint(Checkpoint.State.COMPLETE, 3));

    new BulkPutJob().run(context);

    var names = bucket.list("out").stream().map(ListedObject::name).toList();
    assertEquals(
        kept,
        Stream.of(1, 2, 3)
            .filter(attempt -> names.contains(report(job, attempt)))
            .toList()
            .toString());
    assertTrue(names.contains(SPEC.manifestName(job.id())));
  }

  private static String report(DataJob job, long attempt) {
    return SPEC.reportName(job.id(), attempt, BulkPutSpec.OutputType.ERROR, 0);
  }

  private static Checkpoint checkpoint(Checkpoint.State state, long attempt) {
    return new Checkpoint(
        List.of(new Checkpoint.Position(1, 1, state)), BulkPutCounts.NONE, List.of(), attempt);
  }
}
