package dev.stator.proto.tablebackup;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import java.io.IOException;

/** Converts a {@link BackupRecord} to and from the JSON text of its property. */
public final class BackupCodec {
  private BackupCodec() {}

  public static String encode(BackupRecord backup) {
    return JsonText.object(out -> {
      out.writeStringField("id", backup.id());
      out.writeStringField("name", backup.name());
      out.writeStringField("type", backup.type().name());
      out.writeNumberField("created", backup.createdMillis());
      out.writeNumberField("expiry", backup.expiryMillis());
      out.writeStringField("cluster", backup.clusterId());
      out.writeStringField("schedule", backup.schedule());
      out.writeStringField("status", backup.status().name());
      out.writeNumberField("items", backup.size().items());
      out.writeNumberField("bytes", backup.size().bytes());
      out.writeNumberField("revision", backup.pins().revision());
      out.writeNumberField("pins", backup.pins().count());
      out.writeNumberField("pinnedUntil", backup.pins().untilMillis());
      if (backup.counted()) {
        out.writeBooleanField("counted", true);
      }
      var check = backup.check();
      if (!check.equals(BackupRecord.Check.NONE)) {
        out.writeNumberField("verified", check.verifiedMillis());
      }
      if (!check.problem().isEmpty()) {
        out.writeStringField("problem", check.problem());
        out.writeNumberField("found", check.foundMillis());
      }
      writeTable(out, backup.table());
    });
  }

  private static void writeTable(JsonGenerator out, TableDescriptor table) throws IOException {
    out.writeStringField("table", table.name());
    out.writeStringField("account", table.account());
    out.writeStringField("region", table.region());
    out.writeStringField("tableUuid", table.tableUuid());
    out.writeNumberField("tableCreated", table.createdMillis());
    out.writeArrayFieldStart("keys");
    for (var key : table.keys()) {
      out.writeStartObject();
      out.writeStringField("name", key.name());
      out.writeStringField("type", key.type().name());
      out.writeEndObject();
    }
    out.writeEndArray();
    out.writeStringField("definition", table.definition());
  }

  public static BackupRecord decode(String text) {
    var tree = JsonTree.read(text);
    return new BackupRecord(
        tree.text("id", ""),
        tree.text("name", ""),
        BackupRecord.Type.valueOf(tree.text("type", "")),
        readTable(tree),
        tree.number("created"),
        tree.number("expiry"),
        tree.text("cluster", ""),
        tree.text("schedule", ""),
        BackupRecord.Status.valueOf(tree.text("status", "")),
        new BackupRecord.Size(tree.number("items"), tree.number("bytes")),
        new BackupRecord.Pins(
            tree.number("revision"), (int) tree.number("pins"), tree.number("pinnedUntil")),
        new BackupRecord.Check(
            tree.number("verified"), tree.text("problem", ""), tree.number("found")),
        tree.flag("counted"));
  }

  private static TableDescriptor readTable(JsonTree tree) {
    var keys =
        tree.objects("keys").stream()
            .map(key ->
                new KeyAttribute(key.text("name", ""), KeyType.valueOf(key.text("type", ""))))
            .toList();
    return new TableDescriptor(
        tree.text("table", ""),
        tree.text("account", ""),
        tree.text("region", ""),
        tree.text("tableUuid", ""),
        tree.number("tableCreated"),
        keys.getFirst(),
        keys.size() > 1 ? keys.get(1) : null,
        tree.text("definition", ""));
  }
}
