package dev.stator.storage.gsi;

import static dev.stator.storage.fixture.Commands.command;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.key.KeyRange;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Seeds;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A partition must not take back keys while it has queued index changes of them. */
class GsiMergeDelayTest {
  @Test
  void onlyUnsentChangesOfTheNeighboursKeysDelayAMerge(@TempDir Path root) throws Exception {
    var songs = new GlobalSongs(new Random(Seeds.get()));
    var table = GlobalSongs.table(1);
    try (var resources = StoreResources.open(32 << 20, 16 << 20);
        var replica = TestReplica.make(root.resolve("items"), resources, GlobalSongs.ITEMS)) {
      replica.configure("n1", "n2", "n3");
      replica.apply(command(new LogCommand.SetTable(table)));
      while (new GsiQueue(replica.store()).isEmpty()) {
        replica.apply(songs.someWrite(table));
      }
      assertTrue(delaysMerge(replica, GlobalSongs.ITEMS.keys()));
      assertFalse(delaysMerge(replica, GlobalSongs.ROWS.keys()));

      replica.apply(command(new LogCommand.IndexesShipped(replica.nextIndex() - 1, 0)));

      assertFalse(delaysMerge(replica, GlobalSongs.ITEMS.keys()));
    }
  }

  private static boolean delaysMerge(TestReplica survivor, KeyRange neighbour) {
    return survivor.current().features().delaysMerge(survivor.store(), neighbour);
  }
}
