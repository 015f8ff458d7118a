package dev.stator.admin.advisor;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.admin.advisor.cost.MonthlyCost;
import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.json.JsonText;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The output of {@code stator advise --json}, which the console also uses. */
public final class AdvisorJson {
  private static final int ASCII_MAX = 127;

  private AdvisorJson() {}

  /**
   * @param cost null if there are no prices
   * @param showKeys whether the reader may see a table's keys
   */
  public static String format(
      Measurements measurements,
      Findings findings,
      @Nullable CostEstimate cost,
      Predicate<TableRecord> showKeys) {
    return JsonText.indented(json -> {
      // Keeps C1 and bidirectional controls in keys away from terminals.
      json.setHighestNonEscapedChar(ASCII_MAX);
      json.writeStartObject();
      json.writeNumberField("timeMillis", measurements.usage().untilMillis());
      json.writeNumberField("fromMillis", measurements.span().startMillis());
      json.writeNumberField("toMillis", measurements.span().endMillis());
      json.writeNumberField("scale", measurements.scale());
      json.writeNumberField("periodSeconds", measurements.period().toSeconds());
      writeTexts(json, "caveats", measurements.caveats());
      json.writeObjectFieldStart("findingCounts");
      for (var severity : Finding.Severity.values()) {
        json.writeNumberField(name(severity), findings.count(severity));
      }
      json.writeEndObject();
      json.writeArrayFieldStart("findings");
      for (var finding : findings.listed()) {
        writeFinding(json, finding, showKeys);
      }
      json.writeEndArray();
      if (cost != null) {
        writeEstimate(json, cost);
      }
      json.writeEndObject();
    });
  }

  private static void writeFinding(
      JsonGenerator json, Finding finding, Predicate<TableRecord> showKeys) throws IOException {
    json.writeStartObject();
    json.writeStringField("kind", name(finding.kind()));
    json.writeStringField("cause", finding.text().cause());
    json.writeStringField("severity", name(finding.severity()));
    writeTable(json, finding.table());
    json.writeStringField("index", finding.index());
    json.writeStringField("title", finding.text().title());
    json.writeStringField("evidence", finding.text().evidence());
    json.writeNumberField("periodSeconds", finding.period().toSeconds());
    json.writeStringField("advice", finding.text().advice());
    boolean hidden = !finding.keys().isEmpty() && !showKeys.test(finding.table());
    json.writeBooleanField("keysHidden", hidden);
    json.writeArrayFieldStart("keys");
    for (var key : hidden ? List.<Finding.Key>of() : finding.keys()) {
      writeKey(json, key);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void writeKey(JsonGenerator json, Finding.Key key) throws IOException {
    json.writeStartObject();
    json.writeObjectFieldStart("key");
    for (var attribute : key.key().attributes()) {
      json.writeObjectFieldStart(attribute.name());
      json.writeStringField(attribute.type().name(), attribute.value());
      json.writeEndObject();
    }
    json.writeEndObject();
    json.writeStringField("text", key.key().text());
    json.writeNumberField(
        key.key().kind().throttled() ? "throttledPerSecond" : "loadPerSecond",
        rounded(key.key().perSecond()));
    json.writeStringField("measure", key.measure());
    json.writeEndObject();
  }

  private static void writeEstimate(JsonGenerator json, CostEstimate cost) throws IOException {
    json.writeObjectFieldStart("cost");
    json.writeStringField("pricesDate", cost.prices().date().toString());
    json.writeStringField("pricesRegion", cost.prices().region());
    json.writeStringField("currency", cost.prices().currency());
    json.writeNumberField("targetUtilizationPercent", cost.prices().targetUtilizationPercent());
    writeTexts(json, "assumptions", cost.assumptions());
    writeMonthly(json, cost.total());
    json.writeNumberField("tableCount", cost.tableCount());
    json.writeArrayFieldStart("tables");
    for (var table : cost.listed()) {
      json.writeStartObject();
      writeTable(json, table.table());
      json.writeBooleanField("infrequentAccess", table.infrequentAccess());
      json.writeNumberField("readUnitsPerSecond", rounded(table.readUnitsPerSecond()));
      json.writeNumberField("writeUnitsPerSecond", rounded(table.writeUnitsPerSecond()));
      json.writeObjectField("bytes", table.bytes());
      writeMonthly(json, table.cost());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void writeMonthly(JsonGenerator json, MonthlyCost cost) throws IOException {
    json.writeObjectFieldStart("monthly");
    json.writeNumberField("onDemand", rounded(cost.onDemandTotal()));
    json.writeNumberField("autoScaled", rounded(cost.autoScaledTotal()));
    json.writeNumberField("provisionedForPeak", rounded(cost.provisionedForPeakTotal()));
    json.writeNumberField("storage", rounded(cost.storage()));
    json.writeNumberField("pitr", rounded(cost.pitr()));
    json.writeEndObject();
  }

  private static void writeTable(JsonGenerator json, TableRecord table) throws IOException {
    json.writeStringField("account", table.account());
    json.writeStringField("region", table.region());
    json.writeStringField("table", table.name());
  }

  private static void writeTexts(JsonGenerator json, String name, List<String> texts)
      throws IOException {
    json.writeFieldName(name);
    json.writeArray(texts.toArray(String[]::new), 0, texts.size());
  }

  private static double rounded(double value) {
    return Math.rint(value * 1_000) / 1_000;
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
