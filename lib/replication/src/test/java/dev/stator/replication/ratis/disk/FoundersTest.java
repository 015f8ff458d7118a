package dev.stator.replication.ratis.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.replication.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoundersTest {
  @Test
  void aLaterChangeOfTheCallersListDoesNotChangeTheFounders(@TempDir Path dir) throws IOException {
    var founder = new Peer("n1", "127.0.0.1:1", "");
    var peers = new ArrayList<>(List.of(founder));
    try (var folders = new GroupFolders(dir, /* fsync= */ false)) {
      var state = folders.admit(UUID.randomUUID(), peers);

      peers.add(new Peer("n2", "127.0.0.1:2", ""));

      assertEquals(List.of(founder), state.founders());
    }
  }
}
