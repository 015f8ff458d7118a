package dev.stator.storage.globaltable;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.Bytes;
import dev.stator.storage.partition.MergeFactsBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RefilledMergeTest {
  @TempDir Path root;

  @Test
  void aRefilledSurvivorDoesNotTakeItsNeighboursFloor() throws IOException {
    try (var region = new TestRegion(root, "a")) {
      region.raiseBounds(50, 7);
      var replica = region.partitions.owner(TestRegion.row("k"));
      var own = Bytes.wrap(StoredBounds.read(replica.store(), TestRegion.TABLE_ID).encode());
      var other = new StoredBounds(TestRegion.TABLE_ID + 1, 60, 8, 9);
      var facts =
          new MergeFactsBuilder(replica.current().applied())
              .build(replica.store(), false)
              .withStampBounds(List.of(own, Bytes.wrap(other.encode())));

      var adapted = replica.current().features().forRefilledSurvivor(replica.store(), facts);

      assertEquals(
          List.of(new StoredBounds(TestRegion.TABLE_ID, 0, 7, 0), other),
          adapted.stampBounds().stream().map(each -> StoredBounds.decode(each.toArray())).toList());
    }
  }
}
