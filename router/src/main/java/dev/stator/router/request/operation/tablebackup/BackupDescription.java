package dev.stator.router.request.operation.tablebackup;

import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.definition.IndexDefinition;
import dev.stator.model.definition.KeyElement;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.definition.Throughput;
import dev.stator.model.definition.TimeToLive;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.table.TableDescription;
import dev.stator.router.request.operation.table.VectorIndexDescription;
import java.util.List;

/** Renders the descriptions of a backup. */
final class BackupDescription {
  private BackupDescription() {}

  static Reply reply(BackupRecord backup) {
    var definition = TableDefinitionCodec.decode(backup.table().definition());
    var out = new JsonOutput(1024).beginObject().name("BackupDescription").beginObject();
    details(out, backup);
    source(out, backup, definition);
    features(out, definition);
    return Reply.ok(out.endObject().endObject());
  }

  /** Writes the BackupDetails member. */
  static void details(JsonOutput out, BackupRecord backup) {
    out.name("BackupDetails").beginObject();
    backupMembers(out, backup);
    out.endObject();
  }

  /** Writes a BackupSummary. */
  static void summary(JsonOutput out, BackupRecord backup) {
    out.beginObject();
    tableMembers(out, backup.table());
    backupMembers(out, backup);
    out.endObject();
  }

  private static void backupMembers(JsonOutput out, BackupRecord backup) {
    out.name("BackupArn").text(backup.arn().toString());
    out.name("BackupName").text(backup.name());
    out.name("BackupSizeBytes").number(backup.size().bytes());
    out.name("BackupStatus").text(backup.apiStatus());
    out.name("BackupType").text(backup.type().name());
    TableDescription.date(out, "BackupCreationDateTime", backup.createdMillis());
    if (backup.expiryMillis() != 0) {
      TableDescription.date(out, "BackupExpiryDateTime", backup.expiryMillis());
    }
  }

  private static void tableMembers(JsonOutput out, TableDescriptor table) {
    out.name("TableName").text(table.name());
    out.name("TableId").text(table.tableUuid());
    out.name("TableArn").text(table.arn());
  }

  private static void source(JsonOutput out, BackupRecord backup, TableDefinition definition) {
    var table = backup.table();
    out.name("SourceTableDetails").beginObject();
    tableMembers(out, table);
    out.name("TableSizeBytes").number(backup.size().bytes());
    keySchema(
        out,
        table.keys().stream()
            .map(key -> new KeyElement(key.name(), key.equals(table.partitionKey())))
            .toList());
    TableDescription.date(out, "TableCreationDateTime", table.createdMillis());
    throughput(out, definition.throughput());
    if (backup.type() == BackupRecord.Type.USER || backup.counted()) {
      out.name("ItemCount").number(backup.size().items());
    }
    out.name("BillingMode").text(definition.billing().name());
    out.endObject();
  }

  private static void features(JsonOutput out, TableDefinition definition) {
    out.name("SourceTableFeatureDetails").beginObject();
    indexes(out, "LocalSecondaryIndexes", definition.localIndexes());
    indexes(out, "GlobalSecondaryIndexes", definition.globalIndexes());
    if (!definition.vectorIndexes().isEmpty()) {
      out.name("VectorIndexes").beginArray();
      for (var index : definition.vectorIndexes()) {
        VectorIndexDescription.write(out.beginObject(), index);
        out.endObject();
      }
      out.endArray();
    }
    var stream = definition.stream();
    if (stream != null && stream.enabled()) {
      out.name("StreamDescription").beginObject().name("StreamEnabled").bool(true);
      out.name("StreamViewType").text(stream.viewType()).endObject();
    }
    String expiryAttribute = TimeToLive.activeAttribute(definition.timeToLive());
    if (expiryAttribute != null) {
      out.name("TimeToLiveDescription").beginObject().name("TimeToLiveStatus").text("ENABLED");
      out.name("AttributeName").text(expiryAttribute).endObject();
    }
    String keyArn = definition.keyArn();
    if (keyArn != null) {
      out.name("SSEDescription").beginObject().name("Status").text("ENABLED");
      out.name("SSEType").text("KMS").name("KMSMasterKeyArn").text(keyArn).endObject();
    }
    out.endObject();
  }

  private static void indexes(JsonOutput out, String member, List<IndexDefinition> indexes) {
    if (indexes.isEmpty()) {
      return;
    }
    out.name(member).beginArray();
    for (var index : indexes) {
      out.beginObject().name("IndexName").text(index.name());
      keySchema(out, index.keys());
      TableDescription.projection(out, index.projection());
      if (!index.local()) {
        throughput(out, index.ownThroughput());
      }
      out.endObject();
    }
    out.endArray();
  }

  private static void keySchema(JsonOutput out, List<KeyElement> keys) {
    out.name("KeySchema").beginArray();
    for (var key : keys) {
      out.beginObject().name("AttributeName").text(key.name());
      out.name("KeyType").text(key.keyType()).endObject();
    }
    out.endArray();
  }

  private static void throughput(JsonOutput out, Throughput throughput) {
    out.name("ProvisionedThroughput").beginObject();
    out.name("ReadCapacityUnits").number(throughput.provisioned().read());
    out.name("WriteCapacityUnits").number(throughput.provisioned().write());
    out.endObject();
    TableDescription.caps(out, throughput.caps());
  }
}
