package dev.stator.model.cluster;

import static dev.stator.model.cluster.PropertyPattern.Writer.ADMIN;
import static dev.stator.model.cluster.PropertyPattern.Writer.CONTROL_PLANE;
import static dev.stator.model.cluster.PropertyPattern.Writer.ROUTER;
import static dev.stator.model.cluster.PropertyPattern.key;
import static dev.stator.model.cluster.PropertyPattern.tableKey;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The registry of {@link ClusterProperties}. A family is a group of keys with one quota and one
 * gauge. Families do not borrow from each other, so a full family stops only its own feature.
 *
 * <p>To add a property:
 *
 * <ol>
 *   <li>Encode its value as a JSON object, and write it only from the cluster version that adds it.
 *   <li>Add a {@link PropertyPattern} below. The control plane refuses to set a key that has none.
 *       Use an existing family if both uses may exhaust each other's space, and otherwise add a
 *       family.
 *   <li>List a new family in docs/reference/limits.md. Every process holds all properties in its
 *       heap, so {@code PropertyFamiliesTest} limits the sum of the quotas.
 * </ol>
 *
 * <p>The leader checks quotas before it proposes a change ({@code PropertyQuotas}). They are not
 * part of apply, so a release can change them, or add a family, without a new cluster version.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
public enum PropertyFamily {
  RESOURCE_POLICIES(
      Content.DOCUMENTS,
      16,
      "Delete or shorten resource-based policies.",
      tableKey("resource-policy", ROUTER, "StoredResourcePolicy").custom(),
      key("stream-policy/", ROUTER, "StoredResourcePolicy").custom(),
      key("deleted-table/", ADMIN, "DeletedTableAccess")),

  /** IAM requests stop 1 MB earlier, which leaves room to restore the administrator's access. */
  IDENTITIES(
      Content.DOCUMENTS,
      9,
      "Delete unused users, groups, roles and managed policies.",
      key("iam/", ROUTER, "PropertyKeys").custom()),

  /** Every user and role that an account can have fits, so a sign-out is never refused. */
  CONSOLE_SESSIONS(
      Content.STATE,
      3,
      "Old sign-outs are removed automatically.",
      key("console-sign-outs/", ROUTER, "SignOuts")),

  AUTO_SCALING(
      Content.DOCUMENTS,
      8,
      "Deregister unused scalable targets, or remove their tags and scheduled actions.",
      tableKey("scaling-target/", ROUTER, "ScalingCodec"),
      tableKey("scaling-actions/", ROUTER, "ScalingCodec")),

  SCALING_HISTORY(
      Content.STATE,
      6,
      "Deregister unused scalable targets, or delete their tables.",
      tableKey("scaling-history/", ROUTER, "ScalingCodec")),

  CAPACITY_PEAKS(
      Content.STATE,
      7,
      "Delete unused on-demand tables and indexes.",
      tableKey("capacity-peak/", ROUTER, "OnDemandPeak").custom()),

  TABLE_OPTIONS(
      Content.STATE,
      6,
      "Delete unused tables that have a Kinesis destination or Contributor Insights.",
      tableKey("insights", ROUTER, "ContributorInsights").custom(),
      tableKey("kinesis", ROUTER, "KinesisDestination").custom()),

  /** Routers evict old lists before this quota is reached. */
  DAX(
      Content.DOCUMENTS,
      4,
      "Use fewer combinations of attribute names through DAX.",
      key("dax/", ROUTER, "StoredLists").custom()),

  TRIGGER_CREDENTIALS(
      Content.DOCUMENTS,
      2,
      "Remove unused triggers that have an authorization header.",
      key("trigger-authorization/", ADMIN, "StoredSecret").custom()),

  GLOBAL_TABLES(
      Content.STATE,
      8,
      "Remove unused replicas of global tables.",
      key("regions/", ROUTER, "StoredRegions").custom(),
      key("global-table/", ROUTER, "GlobalTableCodec").custom(),
      key("global-link/", ROUTER, "LinkCodec").custom(),
      tableKey("global", ROUTER, "Binding").custom(),
      tableKey("global-settings", ROUTER, "SyncState")),

  PITR(
      Content.STATE,
      28,
      "Disable point-in-time recovery for tables that do not need it, also before deleting them.",
      tableKey("pitr", ROUTER, "PitrSettings").custom(),
      key("pitr/archive/", ADMIN, "PitrProperties"),
      key("pitr/watermark", ADMIN, "PitrProperties").custom(),
      key("backup-verification", CONTROL_PLANE, "PacedReader")),

  /** {@code BackupRequests} keeps the last 2 MB from being used up by one table. */
  TABLE_BACKUPS(
      Content.STATE, 10, "Delete old backups.", key("table-backup/", ROUTER, "BackupCodec")),

  /** One record for each backup, however many tables it has. */
  CLUSTER_BACKUPS(
      Content.STATE,
      1,
      "Delete old cluster backups.",
      key("cluster-backup/", ADMIN, "ClusterBackupRecords"),
      key("cluster-backup-run/", ADMIN, "BackupSchedules")),

  BACKUP_SCHEDULES(
      Content.STATE,
      6,
      "Remove backup schedules, or let them cover fewer tables.",
      key("backup-schedule/", ROUTER, "BackupSchedules"),
      tableKey("backup-schedule/", ROUTER, "BackupSchedules"),
      key("backup-deleted-table/", CONTROL_PLANE, "DeletedTables")),

  DATA_JOBS(
      Content.STATE,
      6,
      "Wait for running backups, restores, exports and imports to end.",
      key("data-job/", ROUTER, "DataJobCodec").custom(),
      key("pitr/listing/", ROUTER, "ListingPage"),
      key("last-export", ROUTER, "ExportSpec").custom(),
      key("last-backup", ROUTER, "CreateBackup"),
      key("last-bulk-put", ROUTER, "StartBulkPutItems"),
      key("pitr/lookup/", ROUTER, "PitrProperties").custom()),

  /** The largest filter takes about 7 MB. */
  EXPORT_FILTERS(
      Content.DOCUMENTS,
      8,
      "Use smaller values in the filter, or wait until 8 hours after earlier filtered exports have ended.",
      key("export-filter/", ROUTER, "StoredExportFilter")),

  RESTORED_TABLES(
      Content.STATE,
      9,
      "Delete unused tables that were restored or imported.",
      tableKey("load-job", ROUTER, "TableLoad").custom(),
      tableKey("load-ready", ROUTER, "TableLoad").custom(),
      tableKey("load-vector-indexes", ROUTER, "VectorIndexRules"),
      tableKey("restore-summary", ROUTER, "RestoreSummary").custom()),

  KEYS(
      Content.STATE,
      16,
      "Remove unused customer keys and tables.",
      key("encryption/", CONTROL_PLANE, "EncryptionState").custom()),

  SETTINGS(
      Content.STATE,
      1,
      "Reset cluster settings that are not needed.",
      key("setting/", ADMIN, "ClusterSetting").custom(),
      key("startup/", CONTROL_PLANE, "ClusterSetting").custom(),
      key("router-settings", ROUTER, "RouterRecord"),
      key("object-store", ADMIN, "ObjectStoreProperty").custom(),
      key("api-faults", ROUTER, "StoredFaults")),

  MEMBERSHIP(
      Content.STATE,
      1,
      "It holds about 5,000 removed nodes. Restore the data into a new cluster.",
      key("control-plane/members", CONTROL_PLANE, "ControlPlaneMembers").custom(),
      key("removed-node/", ADMIN, "RemovedNodes").custom()),

  RECOVERY(
      Content.STATE,
      2,
      "Wait for running partition recoveries to end.",
      key("partition-recovery/", ADMIN, "PartitionRecovery").custom(),
      key("copy-back/", ROUTER, "CopyBack"),
      key("cluster-restore", ADMIN, "ClusterBackupRecords"),
      key("cluster-replaced", CONTROL_PLANE, "ReplacedProperty"),
      key("control-plane/restore", CONTROL_PLANE, "RestorePoint").custom(),
      key("control-plane/last-backup", ADMIN, "LastMetadataBackup").custom()),

  SCRUB(
      Content.STATE,
      1,
      "Merge small partitions.",
      key("scrub/", CONTROL_PLANE, "ScrubSchedule").custom());

  /** Decides which changes a full family refuses. Removals are always possible. */
  public enum Content {
    /** Users choose the size of the values. A full family refuses every change that enlarges it. */
    DOCUMENTS,
    /**
     * The code bounds the size of the values. A full family refuses only new keys, so that work
     * that has started can continue.
     */
    STATE
  }

  /** An entry takes under 80% of this, the share at which the health check warns. */
  private static final long SCRUB_BYTES_PER_PARTITION = 256;

  private static final List<PropertyFamily> ALL = List.of(values());

  private final Content content;
  private final int quotaMegabytes;
  private final String remedy;
  private final List<PropertyPattern> patterns;

  PropertyFamily(Content content, int quotaMegabytes, String remedy, PropertyPattern... patterns) {
    this.content = content;
    this.quotaMegabytes = quotaMegabytes;
    this.remedy = remedy;
    this.patterns = List.of(patterns);
  }

  /** Returns the family of a key, or null if the key is not registered. */
  public static @Nullable PropertyFamily of(String key) {
    String tableSuffix = PropertyPattern.tableSuffix(key);
    for (var family : ALL) {
      if (family.pattern(key, tableSuffix) != null) {
        return family;
      }
    }
    return null;
  }

  /** Returns who may change a key. An administrator may remove a key that is not registered. */
  public static PropertyPattern.Writer writerOf(String key) {
    var family = of(key);
    var pattern = family == null ? null : family.pattern(key, PropertyPattern.tableSuffix(key));
    return pattern == null ? ADMIN : pattern.writer();
  }

  private @Nullable PropertyPattern pattern(String key, @Nullable String tableSuffix) {
    for (var pattern : patterns) {
      if (pattern.matches(key, tableSuffix)) {
        return pattern;
      }
    }
    return null;
  }

  /** Returns the name in messages and metric labels. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public Content content() {
    return content;
  }

  /** Returns the limit of {@link ClusterProperties#heapBytes(PropertyFamily)} for requests. */
  public long quotaBytes() {
    return (long) quotaMegabytes << 20;
  }

  /** Like {@link #quotaBytes()}, but the scrub's quota grows with the number of partitions. */
  public long quotaBytes(ClusterImage image) {
    return quotaBytes()
        + (this == SCRUB ? SCRUB_BYTES_PER_PARTITION * image.partitions().size() : 0);
  }

  /** Returns a sentence that says how to free space. */
  public String remedy() {
    return remedy;
  }

  public List<PropertyPattern> patterns() {
    return patterns;
  }

  /** Returns the message for a change that does not fit. */
  public String refusal() {
    return "There is a limit of %d MB for the metadata family '%s'. %s"
        .formatted(quotaMegabytes, id(), remedy);
  }
}
