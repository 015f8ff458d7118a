package dev.stator.control.core.reconcile.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.TableRecord.Status;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.load.TableLoad;
import dev.stator.model.table.Derived;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.proto.vector.VectorIndexStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a vector index stops backfilling. */
class VectorIndexReconcilerTest extends ControlPlaneFixture {
  private static final int MUSIC = 0x60000000;
  private static final Bytes SPLIT_KEY = Bytes.ofHex("600000001080");
  private static final VectorIndex INDEX =
      new VectorIndex(
          7,
          "similar",
          "v",
          3,
          DistanceFunction.COSINE,
          IndexProjection.ALL,
          null,
          List.of(),
          false);

  @BeforeEach
  void addAnIndex() throws InterruptedException {
    cluster(3);
    create("Music", MUSIC);
    control.settle();
    change(INDEX);
    assertEquals(Status.ACTIVE, table("Music").status());
    assertTrue(backfills());
  }

  @Test
  void aMajorityOfReplicasMustBeComplete() throws InterruptedException {
    complete((node, _) -> node.equals("n1"));
    assertTrue(backfills());
    long version = table("Music").schema().version();

    complete((node, _) -> !node.equals("n1"));

    assertEquals(List.of(INDEX), table("Music").schema().vectorIndexes());
    assertEquals(Status.ACTIVE, table("Music").status());
    assertEquals(version, table("Music").schema().version());
  }

  @Test
  void bothHalvesOfASplitMustBeComplete() throws InterruptedException {
    long parent =
        Objects.requireNonNull(image().partitionOf(Keyspace.tableStart(MUSIC))).partitionId();
    var lowerHalf = new KeyRange(partition(parent).start(), SPLIT_KEY);
    nodes.vectorStatuses = (_, _) -> new VectorIndexStatus(true, 0, 0, lowerHalf);
    control.rounds(5);
    assertTrue(backfills(), "the map does not show the split yet");

    complete((_, _) -> false);
    long job = submit(new JobSpec.Split(parent, SPLIT_KEY, 0));
    control.rounds(20);
    assertEquals(JobRecord.State.DONE, job(job).state());
    complete((_, partitionId) -> partitionId == parent);
    assertTrue(backfills());
    complete((_, _) -> true);
    assertFalse(backfills());
  }

  @Test
  void theIndexKeepsItsIdAndStateUntilItIsDeleted() throws InterruptedException {
    change(INDEX.withId(8));
    assertEquals(List.of(INDEX.withBackfilling(true)), table("Music").schema().vectorIndexes());
    control.commit(new MetadataCommand.DeleteTable(key("Music"), table("Music").revision(), MUSIC));
    assertEquals(Status.ACTIVE, table("Music").status());

    change();
    change(INDEX.withId(9));
    control.commit(new MetadataCommand.CompleteVectorIndex(key("Music"), INDEX.id()));
    assertTrue(backfills(), "the completion was for the deleted index");
  }

  @Test
  void theIndexOfALoadedTableBackfills() throws InterruptedException {
    load();
    complete((_, _) -> true);
    assertFalse(table("Loaded").schema().hasBackfillingIndex());
  }

  @Test
  void aLoadedTableCanBeDeletedDuringItsBackfill() throws InterruptedException {
    load();
    control.commit(new MetadataCommand.DeleteTable(key("Loaded"), table("Loaded").revision(), 0));
    assertEquals(Status.DELETING, table("Loaded").status());
  }

  @Test
  void theBackfillIsListedWithItsProgress() throws InterruptedException {
    nodes.vectorStatuses = (_, _) -> new VectorIndexStatus(false, 40, 0, KeyRange.ALL);
    control.rounds(5);
    var build = control.builds().of(image().tables().changing()).getFirst();
    assertEquals(
        List.of("similar", 40L, ""), List.of(build.index(), build.itemsDone(), build.waitsFor()));

    nodes.vectorStatuses = (_, _) -> null;
    control.rounds(10);
    assertTrue(
        control
            .builds()
            .of(image().tables().changing())
            .getFirst()
            .waitsFor()
            .contains("0 of 3 replicas answer"));

    complete((_, _) -> true);
    assertEquals(List.of(), control.builds().of(image().tables().changing()));
  }

  private void load() throws InterruptedException {
    int id = 0x02000000;
    var job = DataJob.start(DataJob.Kind.RESTORE, "000000000000", "r", "Loaded", 1, Map.of());
    var schema =
        new TableSchema(id, 1, "Loaded", new KeyAttribute("pk", KeyType.S), null)
            .with(Derived.NOTHING.withVectorIndexes(List.of(INDEX)));
    var properties =
        Map.of(TableLoad.JOB, job.id(), ClusterProperties.ABSOLUTE + job.property(), job.encode());
    control.commit(
        new MetadataCommand.CreateTable(job.account(), "r", schema, "other", "{}", 1, properties));
    control.rounds(5);
    control.commit(new MetadataCommand.EndLoad(key("Loaded"), id, true));
    control.rounds(5);
    assertEquals(Status.ACTIVE, table("Loaded").status());
    assertTrue(table("Loaded").schema().hasBackfillingIndex());
  }

  private void complete(BiPredicate<String, Long> replicas) throws InterruptedException {
    nodes.vectorStatuses =
        (node, partitionId) ->
            new VectorIndexStatus(replicas.test(node, partitionId), 0, 0, KeyRange.ALL);
    control.rounds(10);
  }

  private boolean backfills() {
    return table("Music").schema().hasBackfillingIndex();
  }

  private void change(VectorIndex... indexes) throws InterruptedException {
    var derived = Derived.NOTHING.withVectorIndexes(List.of(indexes));
    control.commit(
        new MetadataCommand.UpdateTable(
            key("Music"), MUSIC, table("Music").revision(), derived, "{}", "{}", 1));
    control.rounds(5);
  }
}
