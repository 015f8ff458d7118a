package dev.stator.router.delivery.global.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.global.link.DataHistory;
import dev.stator.model.global.link.MembershipRules;
import dev.stator.model.key.KeyRange;
import dev.stator.model.recovery.Refill;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.router.support.property.PropertyStore;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StateStoreTest {
  private static final DataHistory HISTORY = new DataHistory(0, 0);
  private static final TableSchema SCHEMA =
      new TableSchema(7, 1, "Orders", new KeyAttribute("k", KeyType.S), null);
  private static final TableRecord TABLE =
      new TableRecord("a", "r", SCHEMA, TableRecord.Status.ACTIVE, 0, "uuid", "{}");
  private static final ReplicaKey KEY = new ReplicaKey("global", 1, TABLE.schema().tableId());

  private ClusterImage image = ClusterImage.EMPTY.withClusterVersion(ClusterVersion.LATEST);
  private final StateStore states =
      new StateStore(new PropertyStore(() -> image, (_, changes) -> write(changes)));

  private boolean write(List<PropertyChange> changes) {
    for (var change : changes) {
      image = image.withProperties(image.propertySet().with(change.key(), change.value()));
    }
    return true;
  }

  @Test
  void aCopyBackEndsOnlyAfterTheStoredFenceHasReachedThePartitions() {
    var refill = new Refill(3, 100, KeyRange.ALL, 0, List.of(), "repair");
    write(List.of(CopyBack.of(TABLE, refill).put()));
    var before = MembershipRules.initial("r", 1, HISTORY, 1);
    assertTrue(states.replace(KEY, null, before));
    states.advanceCopyBacks(KEY, TABLE, before.fence(), Map.of());
    var after = MembershipRules.startGeneration(before, HISTORY, 0, 1_000);
    assertTrue(states.replace(KEY, before, after));

    states.advanceCopyBacks(KEY, TABLE, before.fence(), Map.of());
    assertEquals(1, CopyBack.all(image.propertySet()).size());

    states.advanceCopyBacks(KEY, TABLE, after.fence(), Map.of());
    assertEquals(List.of(), CopyBack.all(image.propertySet()));
  }
}
