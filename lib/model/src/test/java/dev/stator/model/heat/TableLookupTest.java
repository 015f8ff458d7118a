package dev.stator.model.heat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TableLookupTest {
  private static final int MUSIC = 0x12345678;

  @Test
  void aCacheForgetsDeletedTablesOnceTheyAreTheMajority() {
    var schema = new TableSchema(MUSIC, 1, "Music", new KeyAttribute("pk", KeyType.S), null);
    var table = new TableRecord("a", "r", schema, TableRecord.Status.ACTIVE, 0, "u", "{}");
    var image = new ClusterImage("c", 1, Map.of(), new TreeMap<>(), Map.of("a/r/Music", table));
    var cached = new HashSet<>(Set.of(MUSIC, 1));

    TableLookup.removeDeleted(cached, image);
    assertEquals(Set.of(MUSIC, 1), cached);

    cached.add(2);
    TableLookup.removeDeleted(cached, image);
    assertEquals(Set.of(MUSIC), cached);
  }
}
