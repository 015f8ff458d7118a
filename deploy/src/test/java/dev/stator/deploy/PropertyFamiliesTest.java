package dev.stator.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.LastMetadataBackup;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.cluster.PropertyPattern;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.model.insights.ContributorInsights;
import dev.stator.model.load.RestoreSummary;
import dev.stator.model.load.TableLoad;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.membership.RemovedNodes;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.scaling.ScalableResource;
import dev.stator.model.settings.ClusterSetting;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.model.trigger.AuthorizationValue;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.router.delivery.global.Binding;
import dev.stator.router.delivery.region.store.StoredRegions;
import dev.stator.router.security.identity.store.PropertyKeys;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The contract of the property registry. The control plane refuses to add a key without a family,
 * so every test that starts a cluster also checks the keys that it causes.
 */
class PropertyFamiliesTest {
  private static final String UUID_TEXT = new UUID(1, 1).toString();

  /** Its name has 40 characters, and its definition is as long as one with a global index. */
  private static final TableRecord TABLE =
      new TableRecord(
          "000000000000",
          "ap-southeast-2",
          new TableSchema(0x02000000, 1, "t".repeat(40), new KeyAttribute("id", KeyType.S), null),
          TableRecord.Status.ACTIVE,
          1_800_000_000_000L,
          UUID_TEXT,
          "\"AttributeName\":1234".repeat(55),
          1,
          "",
          1);

  @Test
  void theKeysOfEveryFeatureHaveAFamily() {
    var scaling = new ScalableResource(TABLE, null, ScalableResource.Access.READ);
    Stream.of(
            ResourcePolicyKeys.of(TABLE, ""),
            ResourcePolicyKeys.of(TABLE, "label"),
            new PropertyKeys("000000000000").sessionKey(),
            scaling.targetKey(),
            scaling.actionsKey(),
            scaling.historyKey(),
            ContributorInsights.key(TABLE, null),
            AuthorizationValue.PROPERTY_PREFIX,
            StoredRegions.IDENTITY,
            GlobalTable.PROPERTY_PREFIX,
            ReplicationState.PROPERTY_PREFIX,
            tableKey(Binding.PROPERTY),
            PitrSettings.key(TABLE),
            PitrProperties.ARCHIVE_PREFIX,
            PitrProperties.LOOKUP_PREFIX,
            PitrProperties.WATERMARK,
            BackupRecord.PREFIX,
            BackupSchedule.PREFIX,
            tableKey(BackupSchedule.PREFIX),
            DataJob.PREFIX,
            ExportSpec.LAST_EXPORT_PROPERTY,
            BulkPutSpec.LAST_JOB_PROPERTY,
            tableKey(TableLoad.JOB),
            tableKey(TableLoad.READY),
            tableKey(RestoreSummary.PROPERTY),
            EncryptionState.REVISION,
            ClusterSetting.STARTUP_PREFIX,
            ObjectStoreProperty.KEY,
            ControlPlaneMembers.KEY,
            RemovedNodes.key("n1"),
            PartitionRecovery.key(1),
            RestorePoint.KEY,
            LastMetadataBackup.KEY,
            MetadataState.MEMBERS_EQUAL_KEY)
        .forEach(key -> assertNotNull(PropertyFamily.of(key), key));
  }

  @Test
  void noPatternHidesAnother() {
    for (var family : PropertyFamily.values()) {
      for (var pattern : family.patterns()) {
        var keys =
            pattern.ofTable()
                ? List.of(tableKey(pattern.name()), tableKey("index/2a/" + pattern.name()))
                : List.of(pattern.name());
        for (String key : keys) {
          assertEquals(family, PropertyFamily.of(key), key);
          assertEquals(pattern.writer(), PropertyFamily.writerOf(key), key);
        }
      }
    }
    assertNull(PropertyFamily.of(tableKey("pitr-other")));
    assertNull(PropertyFamily.of(tableKey("iam/")));
    assertNull(PropertyFamily.of("pitr"));
  }

  @Test
  void everyCodecExistsAndNewPropertiesUseJson() {
    var classes =
        ArchitectureTest.STATOR.stream().map(JavaClass::getSimpleName).collect(Collectors.toSet());
    var patterns =
        Stream.of(PropertyFamily.values()).flatMap(family -> family.patterns().stream()).toList();
    patterns.forEach(pattern -> assertTrue(classes.contains(pattern.codec()), pattern.codec()));
    assertEquals(
        30,
        patterns.stream().filter(each -> each.encoding() != PropertyPattern.Encoding.JSON).count(),
        "Use JSON for a new property");
  }

  @Test
  void tenThousandTablesWithPitrAndOrdinarySettingsFit() {
    var settings = new PitrSettings(UUID_TEXT, 35);
    var archive =
        PitrArchive.started(settings, UUID_TEXT, TableDescriptor.of(TABLE))
            .with(List.of(new Window(1_800_000_000_000L, 1_800_000_000_001L)), true);
    var one =
        ClusterProperties.EMPTY
            .with(PitrSettings.key(TABLE), settings.encode())
            .with(PitrProperties.key(archive), PitrProperties.encode(archive))
            .with(ResourcePolicyKeys.of(TABLE, ""), "x".repeat(900))
            .with(EncryptionState.TABLE_PREFIX + UUID_TEXT, "x".repeat(1_000))
            .with(tableKey(BackupSchedule.PREFIX + "daily"), "x".repeat(200))
            .with(tableKey("capacity-peak/33554432/read"), "4000 8000 1800000000000")
            .with(tableKey("capacity-peak/33554432/write"), "4000 8000 1800000000000")
            .with(tableKey(TableLoad.JOB), UUID_TEXT)
            .with(tableKey(RestoreSummary.PROPERTY), "x".repeat(220))
            .with(ContributorInsights.key(TABLE, null), "x".repeat(50));
    for (var family : PropertyFamily.values()) {
      long bytes = 10_000 * one.heapBytes(family);
      assertTrue(bytes <= family.quotaBytes(), family.id() + " needs " + bytes);
    }
  }

  @Test
  void theManualListsEveryQuotaAndTheirSumIsBounded() throws IOException {
    String manual = Files.readString(Checkout.ROOT.resolve("docs/reference/limits.md"));
    for (var family : PropertyFamily.values()) {
      String row = "| `%s` | %d |".formatted(family.id(), family.quotaBytes() >> 20);
      assertTrue(manual.contains(row), row);
    }
    long bytes = Stream.of(PropertyFamily.values()).mapToLong(PropertyFamily::quotaBytes).sum();
    assertTrue(bytes <= 160 << 20, "The manual's memory advice assumes at most 160 MB");
  }

  private static String tableKey(String suffix) {
    return ClusterProperties.tableKey(TABLE, suffix);
  }
}
