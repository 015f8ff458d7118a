package dev.stator.deploy.init.definition;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.document.Node;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Converts a table of a NoSQL Workbench model to the members of CreateTable. */
final class WorkbenchTables {
  private final Map<String, Node> attributes = new LinkedHashMap<>();

  private WorkbenchTables() {}

  static Node convert(Node model, Consumer<String> notes) {
    IgnoredContent.noteFields(
        model.without(
            "TableName",
            "KeyAttributes",
            "NonKeyAttributes",
            "GlobalSecondaryIndexes",
            "LocalSecondaryIndexes",
            "BillingMode",
            "ProvisionedCapacitySettings",
            "DataAccess",
            "SampleDataFormats"),
        notes);
    if (!model.get("BillingMode").is("PAY_PER_REQUEST")) {
      IgnoredContent.noteAutoScaling(model.require("TableName").text(), model, notes);
    }
    return new WorkbenchTables().table(model);
  }

  private Node table(Node model) {
    var throughput = throughput(model);
    boolean provisioned = throughput.isPresent() && !model.get("BillingMode").is("PAY_PER_REQUEST");
    var table =
        model
            .only("TableName")
            .with("KeySchema", keySchema(model))
            .with("BillingMode", provisioned ? "PROVISIONED" : "PAY_PER_REQUEST");
    var globals =
        model
            .get("GlobalSecondaryIndexes")
            .mapElements(each ->
                provisioned
                    ? index(each).with("ProvisionedThroughput", throughput(each).or(throughput))
                    : index(each));
    var locals = model.get("LocalSecondaryIndexes").mapElements(this::index);
    return (provisioned ? table.with("ProvisionedThroughput", throughput) : table)
        .with("GlobalSecondaryIndexes", globals)
        .with("LocalSecondaryIndexes", locals)
        .with("AttributeDefinitions", Node.of(model.place(), List.copyOf(attributes.values())));
  }

  private static Node throughput(Node model) {
    return model.get("ProvisionedCapacitySettings").get("ProvisionedThroughput");
  }

  private Node index(Node model) {
    var projection = model.get("Projection").or(model.newMap().with("ProjectionType", "ALL"));
    boolean include = projection.get("ProjectionType").is("INCLUDE");
    return model
        .only("IndexName")
        .with("KeySchema", keySchema(model))
        .with("Projection", include ? projection : projection.only("ProjectionType"));
  }

  private Node keySchema(Node model) {
    var keys = model.require("KeyAttributes");
    var schema = new ArrayList<Node>();
    addKeys(keys.require("PartitionKey"), "HASH", schema);
    addKeys(keys.get("SortKey"), "RANGE", schema);
    return Node.of(keys.place(), schema);
  }

  /** The key of a global index can have several attributes. */
  private void addKeys(Node keys, String keyType, List<Node> schema) {
    for (var key : keys.isMap() ? List.of(keys) : keys.list()) {
      String name = key.require("AttributeName").text();
      var type = key.require("AttributeType");
      var earlier = attributes.putIfAbsent(name, key.only("AttributeName", "AttributeType"));
      if (earlier != null && !earlier.get("AttributeType").is(type.text())) {
        throw type.error(
            "The key %s has another type on line %d"
                .formatted(quote(name), earlier.place().line()));
      }
      schema.add(key.only("AttributeName").with("KeyType", keyType));
    }
  }
}
