package dev.stator.model.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.api.Test;

class TableKeyIndexTest {
  private static final String TABLE = "table/0/us-east-1/orders|uuid|";

  @Test
  void theIndexFollowsAdditionsChangesAndRemovals() {
    String ofIndex = TABLE + "index/1f/insights";
    var properties =
        ClusterProperties.EMPTY
            .with(TABLE + "load-job", "1")
            .with(TABLE + "pitr", "1")
            .with(TABLE + "pitr", "2")
            .with("pitr/watermark", "1")
            .with(ofIndex, "1");

    assertEquals(Set.of(TABLE + "pitr"), properties.tableKeys(PropertyFamily.PITR));
    assertEquals(Set.of(ofIndex), properties.tableKeys(PropertyFamily.TABLE_OPTIONS));
    assertEquals(Set.of(ofIndex), properties.indexKeys());

    var fewer = properties.with(TABLE + "pitr", null).with(ofIndex, null);
    assertEquals(Set.of(), fewer.tableKeys(PropertyFamily.PITR));
    assertEquals(Set.of(), fewer.indexKeys());
  }
}
