package dev.stator.proto.definition;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.BillingMode;
import dev.stator.model.definition.IndexDefinition;
import dev.stator.model.definition.KeyElement;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.definition.StreamSettings;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.definition.Throughput;
import dev.stator.model.definition.TimeToLive;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.throughput.TableLimits;
import dev.stator.proto.json.JsonFactories;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link TableDefinition} to and from the JSON text in a {@link TableRecord}.
 *
 * <p>Members use CreateTable's names where possible. A missing member has its default value, so
 * text from older versions stays readable.
 */
public final class TableDefinitionCodec {
  private TableDefinitionCodec() {}

  /** Decodes the definition that is in effect. */
  public static TableDefinition current(TableRecord table) {
    return decode(table.definition());
  }

  /** Decodes the definition that an update in progress leads to. Returns null without an update. */
  public static @Nullable TableDefinition pending(TableRecord table) {
    return table.nextDefinition().isEmpty() ? null : decode(table.nextDefinition());
  }

  /** Decodes the throughput limits of the table and its global indexes. */
  public static TableLimits limits(TableRecord table) {
    return TableLimits.of(table, current(table), pending(table));
  }

  public static String encode(TableDefinition definition) {
    return JsonText.compact(JsonFactories.TABLE_DEFINITION, out -> write(out, definition));
  }

  private static void write(JsonGenerator out, TableDefinition definition) throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("AttributeDefinitions");
    for (var attribute : definition.attributes()) {
      out.writeStartObject();
      out.writeStringField("AttributeName", attribute.name());
      out.writeStringField("AttributeType", attribute.type().name());
      out.writeEndObject();
    }
    out.writeEndArray();
    out.writeStringField("BillingMode", definition.billing().name());
    out.writeNumberField("PayPerRequestMillis", definition.payPerRequestMillis());
    writeThroughput(out, definition.throughput());
    writeIndexes(out, "LocalSecondaryIndexes", definition.localIndexes());
    writeIndexes(out, "GlobalSecondaryIndexes", definition.globalIndexes());
    if (!definition.vectorIndexes().isEmpty()) {
      out.writeArrayFieldStart("VectorIndexes");
      for (var index : definition.vectorIndexes()) {
        VectorIndexJson.write(out, index);
      }
      out.writeEndArray();
    }
    writeStream(out, definition.stream());
    writeTimeToLive(out, definition.timeToLive());
    writeReplica(out, definition.replica());
    if (definition.keyArn() != null) {
      out.writeStringField("KMSMasterKeyArn", definition.keyArn());
    }
    out.writeStringField("TableClass", definition.tableClass());
    out.writeNumberField("TableClassMillis", definition.classChangedMillis());
    out.writeNumberField("TableClassBeforeMillis", definition.classChangedBeforeMillis());
    out.writeBooleanField("DeletionProtectionEnabled", definition.deletionProtected());
    writeTags(out, "Tags", definition.tags());
    out.writeObjectFieldStart("StreamTags");
    for (var stream : definition.streamTags().entrySet()) {
      writeTags(out, stream.getKey(), stream.getValue());
    }
    out.writeEndObject();
    out.writeEndObject();
  }

  private static void writeStream(JsonGenerator out, @Nullable StreamSettings stream)
      throws IOException {
    if (stream != null) {
      out.writeObjectFieldStart("Stream");
      out.writeStringField("ViewType", stream.viewType());
      out.writeStringField("Label", stream.label());
      out.writeBooleanField("Disabled", !stream.enabled());
      out.writeEndObject();
    }
  }

  private static void writeTimeToLive(JsonGenerator out, @Nullable TimeToLive timeToLive)
      throws IOException {
    if (timeToLive != null) {
      out.writeObjectFieldStart("TimeToLive");
      out.writeStringField("AttributeName", timeToLive.attribute());
      out.writeBooleanField("Enabled", timeToLive.enabled());
      out.writeNumberField("ChangedMillis", timeToLive.changedMillis());
      out.writeEndObject();
    }
  }

  private static void writeReplica(JsonGenerator out, @Nullable ReplicaIdentity replica)
      throws IOException {
    if (replica != null) {
      out.writeObjectFieldStart("Replica");
      out.writeStringField("Region", replica.region());
      out.writeNumberField("Incarnation", replica.incarnation());
      out.writeBooleanField("AcceptsWrites", replica.acceptsWrites());
      out.writeEndObject();
    }
  }

  private static void writeIndexes(JsonGenerator out, String name, List<IndexDefinition> indexes)
      throws IOException {
    out.writeArrayFieldStart(name);
    for (var index : indexes) {
      out.writeStartObject();
      out.writeStringField("IndexName", index.name());
      out.writeArrayFieldStart("KeySchema");
      for (var key : index.keys()) {
        out.writeStartObject();
        out.writeStringField("AttributeName", key.name());
        out.writeStringField("KeyType", key.keyType());
        out.writeEndObject();
      }
      out.writeEndArray();
      out.writeStringField("ProjectionType", index.projection().kind().name());
      out.writeArrayFieldStart("NonKeyAttributes");
      for (var attribute : index.projection().attributes()) {
        out.writeString(attribute);
      }
      out.writeEndArray();
      if (!index.local()) {
        writeThroughput(out, index.ownThroughput());
      }
      out.writeEndObject();
    }
    out.writeEndArray();
  }

  private static void writeThroughput(JsonGenerator out, Throughput throughput) throws IOException {
    out.writeObjectFieldStart("Throughput");
    writeUnits(out, "Provisioned", throughput.provisioned());
    writeUnits(out, "Warm", throughput.warm());
    writeUnits(out, "Caps", throughput.caps());
    out.writeNumberField("IncreasedMillis", throughput.increasedMillis());
    out.writeNumberField("DecreasedMillis", throughput.decreasedMillis());
    out.writeNumberField("Decreases", throughput.decreases());
    out.writeEndObject();
  }

  private static void writeUnits(JsonGenerator out, String name, ReadWriteUnits units)
      throws IOException {
    out.writeObjectFieldStart(name);
    out.writeNumberField("Read", units.read());
    out.writeNumberField("Write", units.write());
    out.writeEndObject();
  }

  static void writeTags(JsonGenerator out, String name, Map<String, String> tags)
      throws IOException {
    out.writeObjectFieldStart(name);
    for (var tag : tags.entrySet()) {
      out.writeStringField(tag.getKey(), tag.getValue());
    }
    out.writeEndObject();
  }

  public static TableDefinition decode(String text) {
    // The summary of a table has no definition.
    var tree = JsonTree.read(text.isEmpty() ? "{}" : text);
    var builder = new TableDefinitionBuilder();
    builder.attributes =
        tree.objects("AttributeDefinitions").stream()
            .map(each ->
                new KeyAttribute(
                    each.text("AttributeName", ""),
                    KeyType.valueOf(each.text("AttributeType", "S"))))
            .toList();
    builder.billing = BillingMode.valueOf(tree.text("BillingMode", BillingMode.PROVISIONED.name()));
    builder.payPerRequestMillis = tree.number("PayPerRequestMillis");
    builder.throughput = throughput(tree.object("Throughput"), builder.billing);
    builder.localIndexes =
        tree.objects("LocalSecondaryIndexes").stream().map(each -> index(each, null)).toList();
    builder.globalIndexes =
        tree.objects("GlobalSecondaryIndexes").stream()
            .map(each -> index(each, throughput(each.object("Throughput"), builder.billing)))
            .toList();
    builder.vectorIndexes =
        tree.objects("VectorIndexes").stream().map(VectorIndexJson::read).toList();
    var stream = tree.object("Stream");
    builder.stream =
        stream == null
            ? null
            : new StreamSettings(
                stream.text("ViewType", ""),
                stream.text("Label", ""),
                !stream.flag("Disabled") && stream.number("DisabledMillis") == 0);
    var timeToLive = tree.object("TimeToLive");
    builder.timeToLive =
        timeToLive == null
            ? null
            : new TimeToLive(
                timeToLive.text("AttributeName", ""),
                timeToLive.flag("Enabled"),
                timeToLive.number("ChangedMillis"));
    var replica = tree.object("Replica");
    builder.replica =
        replica == null
            ? null
            : new ReplicaIdentity(
                replica.text("Region", ""),
                replica.number("Incarnation"),
                replica.flag("AcceptsWrites"));
    builder.keyArn = tree.text("KMSMasterKeyArn");
    builder.tableClass = tree.text("TableClass", "");
    builder.classChangedMillis = tree.number("TableClassMillis");
    builder.classChangedBeforeMillis = tree.number("TableClassBeforeMillis");
    builder.deletionProtected = tree.flag("DeletionProtectionEnabled");
    builder.tags = tags(tree.object("Tags"));
    var streamTags = tree.object("StreamTags");
    if (streamTags != null) {
      streamTags
          .names()
          .forEach(label -> builder.streamTags.put(label, tags(streamTags.object(label))));
    }
    return builder.build();
  }

  static NavigableMap<String, String> tags(@Nullable JsonTree tree) {
    var tags = new TreeMap<String, String>();
    if (tree != null) {
      tree.names().forEach(key -> tags.put(key, tree.text(key, "")));
    }
    return tags;
  }

  private static IndexDefinition index(JsonTree tree, @Nullable Throughput throughput) {
    var keys =
        tree.objects("KeySchema").stream()
            .map(key ->
                new KeyElement(
                    key.text("AttributeName", ""), key.text("KeyType", "HASH").equals("HASH")))
            .toList();
    return new IndexDefinition(
        tree.text("IndexName", ""),
        keys,
        new IndexProjection(
            IndexProjection.Kind.valueOf(tree.text("ProjectionType", "ALL")),
            tree.texts("NonKeyAttributes")),
        throughput);
  }

  private static Throughput throughput(@Nullable JsonTree tree, BillingMode billing) {
    if (tree == null) {
      return Throughput.of(billing, ReadWriteUnits.NONE);
    }
    return new Throughput(
        units(tree.object("Provisioned")),
        units(tree.object("Warm")),
        units(tree.object("Caps")),
        tree.number("IncreasedMillis"),
        tree.number("DecreasedMillis"),
        (int) tree.number("Decreases"));
  }

  private static ReadWriteUnits units(@Nullable JsonTree tree) {
    return tree == null
        ? ReadWriteUnits.NONE
        : new ReadWriteUnits(tree.number("Read"), tree.number("Write"));
  }
}
