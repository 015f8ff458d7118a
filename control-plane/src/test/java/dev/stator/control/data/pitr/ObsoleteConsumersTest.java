package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.pitr.PitrSettings;
import dev.stator.proto.pitr.PitrConsumers;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What storage nodes conclude from the records that the archive loop publishes. */
class ObsoleteConsumersTest {
  private final PitrConsumers consumers = new PitrConsumers();
  private PitrFixture pitr;

  @BeforeEach
  void start(@TempDir Path scratch) {
    pitr = new PitrFixture("own", new MemoryStore(), scratch);
  }

  @Test
  void aConsumerIsObsoleteOnlyAfterItsSuccessorOrTheEndOfItsArchive() throws Exception {
    var empty = pitr.cluster.image();
    var table = pitr.archivedTable("Orders", 7);
    pitr.rounds(2);
    var early = pitr.cluster.image();
    String first = pitr.archives(table).getFirst().feed().consumer();
    assertFalse(consumers.isObsolete(empty, first));
    assertFalse(consumers.isObsolete(early, first));

    pitr.cluster.consumers.values().forEach(consumer -> consumer.overflowed = true);
    pitr.rounds(4);
    String second = pitr.archives(table).getFirst().feed().consumer();
    assertFalse(consumers.isObsolete(early, second));
    assertFalse(consumers.isObsolete(pitr.cluster.image(), second));
    assertTrue(consumers.isObsolete(pitr.cluster.image(), first));

    pitr.cluster.set(PitrSettings.key(table), null);
    pitr.rounds(1);
    assertTrue(consumers.isObsolete(pitr.cluster.image(), second));
    assertFalse(consumers.isObsolete(pitr.cluster.image(), "backup/1"));
  }
}
