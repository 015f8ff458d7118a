package dev.stator.deploy.init.definition;

import com.fasterxml.jackson.core.JsonStreamContext;
import dev.stator.deploy.init.document.JsonDocument;
import dev.stator.deploy.init.document.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Converts a plan or state, as {@code terraform show -json} prints it, to members of CreateTable.
 * Terraform writes an unset value as null, "", 0 or -1, and a block as a list.
 */
final class TerraformTables {
  private static final String TABLE = "aws_dynamodb_table";
  private static final String INDEX = "aws_dynamodb_global_secondary_index";
  private static final String SCALING = "aws_appautoscaling_target";
  private static final Set<String> SECTIONS =
      Set.of("format_version", "errored", "values", "planned_values", "resource_changes");

  /** The provider has defaults for these, so they are unknown only if they use another resource. */
  private static final List<String> NOT_COMPUTED =
      List.of(
          "deletion_protection_enabled",
          "local_secondary_index",
          "replica",
          "stream_enabled",
          "table_class",
          "tags");

  private static final List<String> IGNORED =
      List.of(
          "import_table", "restore_backup_arn", "restore_source_name", "restore_source_table_arn");

  private final Consumer<String> notes;
  private final List<Node> resources = new ArrayList<>();

  /** By address, the attributes that a plan knows only after it is applied. */
  private final Map<String, Node> unknown = new HashMap<>();

  TerraformTables(Node document, Consumer<String> notes) {
    this.notes = notes;
    if (!document.require("format_version").text().matches("[01]\\..*")) {
      throw document.get("format_version").error("Stator reads only version 1 of this format");
    }
    if (document.get("errored").flag()) {
      throw document.error("The plan is incomplete. Correct its errors, and create it again");
    }
    collect(document.get("planned_values").or(document.get("values")).get("root_module"));
    for (var change : document.get("resource_changes").list()) {
      if (!change.has("deposed")) {
        unknown.put(change.require("address").text(), change.get("change").get("after_unknown"));
      }
    }
    resources.forEach(this::noteIfIgnored);
  }

  /** Skips most of the file, which can be far larger than a template. */
  static List<Node> read(Path file) throws IOException {
    return JsonDocument.read(file, TerraformTables::skips);
  }

  private static boolean skips(JsonStreamContext field, Map<String, Node> earlier) {
    String name = field.getCurrentName();
    var parent = field.getParent();
    if (parent.inRoot()) {
      return !SECTIONS.contains(name);
    }
    String owner = (parent.inArray() ? parent.getParent() : parent).getCurrentName();
    return switch (String.valueOf(owner)) {
      case "values", "planned_values" -> name.equals("outputs");
      case "change" -> !name.equals("after_unknown");
      case "resources", "resource_changes" -> {
        var address = earlier.get("address");
        yield name.equals("sensitive_values")
            || (address != null
                && !address.text().contains("aws_dynamodb_")
                && !address.text().contains(SCALING));
      }
      default -> false;
    };
  }

  private void collect(Node module) {
    for (var resource : module.get("resources").list()) {
      if (resource.get("mode").is("managed") && !resource.has("deposed_key")) {
        resources.add(resource);
      }
    }
    module.get("child_modules").list().forEach(this::collect);
  }

  private void noteIfIgnored(Node resource) {
    String type = resource.require("type").text();
    var values = resource.get("values");
    boolean ignored =
        switch (type) {
          case TABLE -> false;
          case INDEX -> tables().stream().noneMatch(table -> belongsTo(resource, table));
          case SCALING -> values.get("service_namespace").is("dynamodb");
          default -> type.startsWith("aws_dynamodb_");
        };
    if (ignored) {
      String advice =
          switch (type) {
            case INDEX -> " The file has no table with its table_name.";
            case "aws_dynamodb_table_item" -> " Put the item into a file.";
            default -> "";
          };
      note(resource, address(resource) + " is ignored." + advice);
    }
  }

  private void note(Node resource, String text) {
    notes.accept(resource.place().note(text));
  }

  List<Node> tables() {
    return resources.stream().filter(resource -> resource.get("type").is(TABLE)).toList();
  }

  static String address(Node resource) {
    return resource.require("address").text();
  }

  /** Returns the table's name, which is absent if a plan does not know it. */
  static Node name(Node table) {
    return table.require("values").get("name");
  }

  private static boolean belongsTo(Node index, Node table) {
    return name(table).isText() && index.get("values").get("table_name").is(name(table).text());
  }

  /** Returns the members without TableName. */
  Node convert(Node resource) {
    noteUnread(resource);
    var values = resource.require("values");
    boolean onDemand = values.get("billing_mode").is("PAY_PER_REQUEST");
    var table =
        withIndexes(withCapacity(values.newMap(), values, onDemand), resource, onDemand)
            .with("BillingMode", values.get("billing_mode"))
            .with("KeySchema", keySchema(values.require("hash_key"), values.get("range_key")))
            .with("TableClass", set(values.get("table_class")))
            .with("Replicas", values.get("replica").mapElements(each -> each.get("region_name")))
            .with("Tags", tags(values.get("tags_all").or(values.get("tags"))));
    if (values.get("deletion_protection_enabled").flag()) {
      table = table.with("DeletionProtectionEnabled", "true");
    }
    if (values.get("stream_enabled").flag()) {
      var stream = values.newMap().with("StreamViewType", values.require("stream_view_type"));
      table = table.with("StreamSpecification", stream.with("StreamEnabled", "true"));
    }
    var enabled = values.newMap().with("Enabled", "true");
    var timeToLive = block(values, "ttl");
    if (timeToLive.get("enabled").flag()) {
      table =
          table.with(
              "TimeToLiveSpecification",
              enabled.with("AttributeName", timeToLive.require("attribute_name")));
    }
    var encryption = block(values, "server_side_encryption");
    if (encryption.get("enabled").flag()) {
      table =
          table.with(
              "SSESpecification",
              enabled.with("KMSMasterKeyId", set(encryption.get("kms_key_arn"))));
    }
    return table.at(resource.place());
  }

  private void noteUnread(Node resource) {
    var values = resource.require("values");
    var ignored = new ArrayList<>(IGNORED);
    ignored.removeIf(name -> !set(values.get(name)).isPresent());
    if (block(values, "point_in_time_recovery").get("enabled").flag()) {
      ignored.add("point_in_time_recovery");
    }
    // In a state, this block describes the table's past load.
    if (!unknown.isEmpty() && set(values.get("warm_throughput")).isPresent()) {
      ignored.add("warm_throughput");
    }
    if (!ignored.isEmpty()) {
      note(resource, "Ignored in %s: %s.".formatted(address(resource), String.join(", ", ignored)));
    }
    var pending = unknown.getOrDefault(address(resource), resource.newMap());
    var names = new ArrayList<>(NOT_COMPUTED);
    if (pending.get("ttl").isList()) {
      names.add("ttl");
    }
    names.removeIf(name -> !IgnoredContent.contains(pending.get(name), value -> value.is("true")));
    if (!names.isEmpty()) {
      note(
          resource,
          "Some values of %s are known only after apply, and are ignored: %s."
              .formatted(address(resource), String.join(", ", names)));
    }
  }

  /** A state can have an index both in the table and as a resource of its own. */
  private Node withIndexes(Node table, Node resource, boolean onDemand) {
    var values = resource.get("values");
    var attributes = new LinkedHashMap<String, Node>();
    for (var attribute : values.require("attribute").list()) {
      define(attributes, attribute.require("name"), attribute.require("type"));
    }
    var global = new LinkedHashMap<String, Node>();
    for (var index : values.get("global_secondary_index").list()) {
      var keys =
          set(index.get("key_schema")).isPresent()
              ? keySchema(index)
              : keySchema(index.require("hash_key"), index.get("range_key"));
      var name = index.require("name");
      global.put(name.text(), withCapacity(index(name, keys, index), index, onDemand));
    }
    for (var other : resources) {
      if (other.get("type").is(INDEX) && belongsTo(other, resource)) {
        var index = other.get("values");
        for (var key : index.require("key_schema").list()) {
          define(attributes, key.require("attribute_name"), key.require("attribute_type"));
        }
        var units = block(index, "provisioned_throughput");
        var capacity =
            index
                .with("read_capacity", units.get("read_capacity_units"))
                .with("write_capacity", units.get("write_capacity_units"));
        var name = index.require("index_name");
        var converted = index(name, keySchema(index), block(index, "projection"));
        global.put(name.text(), withCapacity(converted, capacity, onDemand));
      }
    }
    var local =
        values
            .get("local_secondary_index")
            .mapElements(index ->
                index(
                    index.require("name"),
                    keySchema(values.require("hash_key"), index.require("range_key")),
                    index));
    return table
        .with("AttributeDefinitions", Node.of(values.place(), List.copyOf(attributes.values())))
        .with("GlobalSecondaryIndexes", Node.of(values.place(), List.copyOf(global.values())))
        .with("LocalSecondaryIndexes", local);
  }

  private static void define(Map<String, Node> attributes, Node name, Node type) {
    attributes.putIfAbsent(
        name.text(), name.newMap().with("AttributeName", name).with("AttributeType", type));
  }

  private static Node index(Node name, Node keys, Node projection) {
    return name.newMap()
        .with("IndexName", name)
        .with("KeySchema", keys)
        .with(
            "Projection",
            name.newMap()
                .with("ProjectionType", projection.require("projection_type"))
                .with("NonKeyAttributes", projection.get("non_key_attributes")));
  }

  private static Node keySchema(Node index) {
    return index
        .get("key_schema")
        .mapElements(key -> key(key.require("attribute_name"), key.require("key_type").text()));
  }

  private static Node keySchema(Node hashKey, Node rangeKey) {
    return Node.of(
        hashKey.place(),
        rangeKey.isPresent() && !rangeKey.is("")
            ? List.of(key(hashKey, "HASH"), key(rangeKey, "RANGE"))
            : List.of(key(hashKey, "HASH")));
  }

  private static Node key(Node name, String type) {
    return name.newMap().with("AttributeName", name).with("KeyType", type);
  }

  private static Node withCapacity(Node target, Node source, boolean onDemand) {
    if (!onDemand) {
      return target.with(
          "ProvisionedThroughput",
          source
              .newMap()
              .with("ReadCapacityUnits", source.require("read_capacity"))
              .with("WriteCapacityUnits", source.require("write_capacity")));
    }
    var block = block(source, "on_demand_throughput");
    var limits =
        source
            .newMap()
            .with("MaxReadRequestUnits", set(block.get("max_read_request_units")))
            .with("MaxWriteRequestUnits", set(block.get("max_write_request_units")));
    return limits.fields().isEmpty() ? target : target.with("OnDemandThroughput", limits);
  }

  private static Node tags(Node map) {
    var tags = new ArrayList<Node>();
    map.fields()
        .forEach((key, value) -> {
          if (value.isPresent()) {
            tags.add(value.newMap().with("Key", key).with("Value", value));
          }
        });
    return Node.of(map.place(), tags);
  }

  /** Returns the only block with the name, or an absent value. */
  private static Node block(Node owner, String name) {
    var blocks = owner.get(name).list();
    return blocks.isEmpty() ? Node.absent(owner.place()) : blocks.getFirst();
  }

  /** Returns an absent value in place of Terraform's other forms of an unset one. */
  private static Node set(Node value) {
    boolean unset =
        value.is("")
            || value.is("0")
            || value.is("-1")
            || (value.isList() && value.list().isEmpty());
    return unset ? Node.absent(value.place()) : value;
  }
}
