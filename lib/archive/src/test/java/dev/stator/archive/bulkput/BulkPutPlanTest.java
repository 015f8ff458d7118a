package dev.stator.archive.bulkput;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStores;
import dev.stator.archive.task.DataJobException;
import dev.stator.model.bulkput.BulkPutCounts;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.tableimport.ImportSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the listing of a prefix that holds exports, and the numbering of records. */
class BulkPutPlanTest {
  @TempDir Path directory;

  @Test
  void aPrefixNeedsOneCompleteExport() throws IOException {
    put("AWSDynamoDB/1/_started", "");
    put("AWSDynamoDB/1/data/a.gz", "a");
    assertRefused("The export is incomplete");

    put("AWSDynamoDB/1/manifest-files.json", "{\"dataFileS3Key\":\"old/data/b.gz\"}");
    assertRefused("The data file b.gz is missing");

    put("AWSDynamoDB/1/data/b.gz", "b");
    put("AWSDynamoDB/BulkOperation/0:1/manifest-files.json", "");
    assertEquals(List.of("AWSDynamoDB/1/data/a.gz", "AWSDynamoDB/1/data/b.gz"), list());

    put("AWSDynamoDB/2/_started", "");
    assertRefused("several exports");
  }

  @Test
  void checkpointsCoverEndedObjectsAndTheStartOfOpenOnes() throws IOException {
    put("a", "a");
    var two = Collections.nCopies(2, plan().groups().getFirst().getFirst());
    var plan = new BulkPutPlan(Collections.nCopies(4, two));
    var end = new Checkpoint.Position(9, 1, Checkpoint.State.COMPLETE);
    var open = new Checkpoint.Position(5, 1, Checkpoint.State.OPEN);
    var one = Checkpoint.START.advance(end, BulkPutCounts.NONE);

    var covered =
        plan.coveredBy(
            List.of(
                one.advance(end, BulkPutCounts.NONE),
                one.advance(open, BulkPutCounts.NONE),
                Checkpoint.START,
                one));

    assertEquals(6, plan.firstObject(3));
    assertEquals(
        List.of(
            0L, RecordRanges.number(3, 5), RecordRanges.number(6, 0), RecordRanges.number(7, 0)),
        covered.bounds());
  }

  @Test
  void aCheckpointOfVersion3IsReadable() {
    String json = "{'objects':[],'counts':{'items':0,'failed':0,'inputBytes':0,'units':{}}}";
    assertEquals(
        Checkpoint.START,
        ArchiveJson.read(json.replace('\'', '"').getBytes(UTF_8), Checkpoint.class));
  }

  private void assertRefused(String reason) {
    String message = assertThrows(DataJobException.class, this::list).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private void put(String name, String content) throws IOException {
    var file = directory.resolve("buckets/input").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content, UTF_8);
  }

  private List<String> list() throws IOException {
    return plan().groups().stream().flatMap(List::stream).map(ListedObject::name).toList();
  }

  private BulkPutPlan plan() throws IOException {
    var source = new ImportSource("input", "", "", "ION", "GZIP", ',', List.of());
    try (var stores = new ObjectStores(ObjectStoreConfig.directory(directory))) {
      return BulkPutPlan.list(stores.bucket("input"), source);
    }
  }
}
