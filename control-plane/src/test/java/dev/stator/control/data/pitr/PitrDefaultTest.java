package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.proto.cluster.NewTable;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PitrDefaultTest {
  private PitrFixture pitr;

  @BeforeEach
  void start(@TempDir Path scratch) {
    pitr = new PitrFixture("own", new MemoryStore(), scratch);
  }

  @Test
  void theDefaultNeedsTheSettingAnObjectStoreAndClusterVersion4() {
    pitr.cluster.set(ObjectStoreProperty.KEY, ObjectStoreProperty.VALUE);
    assertNull(settingsOfNewTable());
    var setting = BackupSettings.PITR_DEFAULT_DAYS.set("7");
    pitr.cluster.set(setting.key(), setting.value());
    assertEquals(7, PitrSettings.decode(settingsOfNewTable()).recoveryDays());

    pitr.cluster.set(ObjectStoreProperty.KEY, null);
    assertNull(settingsOfNewTable());

    pitr.cluster.clusterVersion = 3;
    pitr.cluster.set(ObjectStoreProperty.KEY, ObjectStoreProperty.VALUE);
    assertNull(settingsOfNewTable());
  }

  @Test
  void theArchiveStartsWhenTheTableIsLoaded() throws Exception {
    var table = pitr.cluster.createTable("Loaded");
    pitr.enable(pitr.cluster.store(table.withStatus(TableRecord.Status.CREATING)), 7);
    pitr.rounds(2);
    assertEquals(List.of(), pitr.archives(table));

    pitr.cluster.write(table, "a loaded item", "value");
    pitr.cluster.store(table);
    pitr.rounds(2);
    pitr.assertRestores(table, pitr.latest(table));
  }

  private String settingsOfNewTable() {
    var table =
        NewTable.of(
            "a",
            "r",
            "New",
            new KeyAttribute("k", KeyType.S),
            null,
            new TableDefinitionBuilder().build(),
            1);
    return PitrDefault.applyTo(table, pitr.cluster.image()).properties().get(PitrSettings.SUFFIX);
  }
}
