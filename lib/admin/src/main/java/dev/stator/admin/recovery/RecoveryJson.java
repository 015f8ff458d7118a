package dev.stator.admin.recovery;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.recovery.CopyBack;
import java.io.IOException;
import java.util.List;

/** Formats recovery plans and their result as JSON. The field names are a public interface. */
public final class RecoveryJson {
  private RecoveryJson() {}

  /**
   * @param recovered the partitions that serve again
   * @param copyBacks the global tables that still lack items
   */
  public static String format(
      List<RecoveryReport> reports,
      List<Long> recovered,
      AffectedTransactions affected,
      List<CopyBack> copyBacks) {
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeArrayFieldStart("partitions");
      for (var report : reports) {
        partition(json, report, recovered.contains(report.plan().partitionId()));
      }
      json.writeEndArray();
      json.writeArrayFieldStart("transactions");
      for (var transaction : affected.transactions()) {
        transaction(json, transaction);
      }
      json.writeEndArray();
      json.writeBooleanField("transactionsComplete", affected.complete());
      strings(
          json,
          "tablesAwaitingCopy",
          copyBacks.stream().map(copy -> copy.table().name()).distinct().sorted().toList());
      json.writeEndObject();
    });
  }

  private static void transaction(JsonGenerator json, AffectedTransactions.Transaction transaction)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("id", transaction.id());
    json.writeStringField("outcome", transaction.committed() ? "COMMITTED" : "UNKNOWN");
    json.writeArrayFieldStart("items");
    for (var item : transaction.items()) {
      json.writeStartObject();
      json.writeStringField("table", item.table());
      json.writeObjectFieldStart("key");
      for (var attribute : item.key()) {
        json.writeObjectFieldStart(attribute.name());
        json.writeStringField(attribute.type().name(), attribute.value());
        json.writeEndObject();
      }
      json.writeEndObject();
      json.writeBooleanField("inRecoveredPartition", item.recovered());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void refill(JsonGenerator json, RecoveryReport report) throws IOException {
    json.writeObjectFieldStart("refill");
    json.writeStringField("node", report.plan().survivorNode());
    json.writeArrayFieldStart("tables");
    for (var source : report.sources()) {
      json.writeStartObject();
      json.writeStringField("name", source.table().name());
      json.writeStringField("source", source.kind().name());
      if (source.usesArchive()) {
        json.writeNumberField("asOfMillis", source.millis());
      }
      if (!source.backupId().isEmpty()) {
        json.writeStringField("backupId", source.backupId());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void partition(JsonGenerator json, RecoveryReport report, boolean recovered)
      throws IOException {
    var plan = report.plan();
    var end = report.range().end();
    json.writeStartObject();
    json.writeNumberField("id", plan.partitionId());
    json.writeStringField("verdict", plan.verdict().name());
    json.writeStringField("reason", plan.reason());
    json.writeBooleanField("recovered", recovered);
    json.writeStringField("start", report.range().start().hex());
    json.writeStringField("end", end == null ? null : end.hex());
    strings(json, "tables", report.tables());
    strings(json, "globalIndexes", report.indexes());
    strings(json, "jobs", report.jobs());
    strings(json, "abandoned", plan.abandoned());
    if (plan.refill() != null) {
      refill(json, report);
    }
    var survivor = plan.survivor();
    if (survivor != null) {
      json.writeObjectFieldStart("survivor");
      json.writeStringField("node", survivor.nodeId());
      json.writeNumberField("lastTerm", survivor.lastTerm());
      json.writeNumberField("lastIndex", survivor.lastIndex());
      json.writeNumberField("appliedIndex", survivor.appliedIndex());
      json.writeNumberField("appliedMillis", survivor.appliedMillis());
      json.writeNumberField("leaderContactMillis", survivor.leaderContactMillis());
      json.writeEndObject();
    }
    json.writeEndObject();
  }

  private static void strings(JsonGenerator json, String name, List<String> values)
      throws IOException {
    json.writeFieldName(name);
    json.writeArray(values.toArray(String[]::new), 0, values.size());
  }
}
