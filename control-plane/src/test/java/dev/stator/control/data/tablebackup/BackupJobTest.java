package dev.stator.control.data.tablebackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.archive.task.DataJobException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.recovery.Refill;
import dev.stator.proto.recovery.CopyBack;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupJobTest {
  @Test
  void onlyATableThatWaitsForOtherRegionsIsRefused() {
    var before = new FakeProperties("cluster", "Orders", "Users").image();
    var orders = before.tables().get(FakeProperties.tableKey("Orders"));
    var copy = CopyBack.of(orders, new Refill(3, 100, KeyRange.ALL, 0, List.of(), ""));
    var image =
        before.withProperties(before.propertySet().with(copy.property(), copy.put().value()));

    BackupJob.requireAllItems(image, image.tables().get(FakeProperties.tableKey("Users")));
    var refusal =
        assertThrows(DataJobException.class, () -> BackupJob.requireAllItems(image, orders));
    assertEquals("ItemsMissing", refusal.failure().code());
  }
}
