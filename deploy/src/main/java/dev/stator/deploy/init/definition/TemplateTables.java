package dev.stator.deploy.init.definition;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Converts the table resources of a CloudFormation or SAM template to members of CreateTable. */
final class TemplateTables {
  /** These often refer to other resources, and do not change what an application reads. */
  private static final Set<String> IGNORED =
      Set.of(
          "ContributorInsightsSpecification",
          "GlobalTableWitnesses",
          "ImportSourceSpecification",
          "KinesisStreamSpecification",
          "KMSMasterKeyId",
          "MultiRegionConsistency",
          "PointInTimeRecoverySpecification",
          "ReplicaStreamSpecification",
          "ResourcePolicy");

  private static final String GLOBAL_INDEXES = "GlobalSecondaryIndexes";
  private static final String READS = "ReadProvisionedThroughputSettings";
  private static final String WRITES = "WriteProvisionedThroughputSettings";
  private static final String READ_LIMIT = "ReadOnDemandThroughputSettings";
  private static final String WRITE_LIMIT = "WriteOnDemandThroughputSettings";
  private static final Map<String, String> SAM_TYPES =
      Map.of("String", "S", "Number", "N", "Binary", "B");

  private final Template template;
  private final Consumer<String> notes;
  private final List<String> omitted = new ArrayList<>();

  TemplateTables(Template template, Consumer<String> notes) {
    this.template = template;
    this.notes = notes;
  }

  /** Returns the tables by logical ID. */
  Map<String, Node> read() {
    var tables = new LinkedHashMap<String, Node>();
    var resources = template.section("Resources");
    resources
        .fields()
        .forEach((id, resource) -> {
          if (id.startsWith("Fn::")) {
            rejectHiddenTables(id, resource);
          } else if (Template.isTable(resource)) {
            if (template.creates(resource)) {
              tables.put(id, convert(id, resource));
            } else {
              omit(id, resource.get("Condition"));
            }
          } else if (resource.has("Type") && resource.get("Type").isText()) {
            rejectMisspeltType(resource.get("Type"));
          }
        });
    return tables;
  }

  /** Returns the logical IDs and names of the tables whose Condition is false. */
  List<String> omitted() {
    return omitted;
  }

  private void omit(String id, Node condition) {
    notes.accept(
        condition
            .place()
            .note("%s is not created, because %s is false.".formatted(id, condition.text())));
    omitted.addAll(template.aliases(id));
    try {
      omitted.add(template.tableName(id).text());
    } catch (InitException _) {
      // The name of a table that is not created need not be resolvable.
    }
  }

  private static void rejectMisspeltType(Node type) {
    for (String known : Template.TABLE_TYPES) {
      if (known.equalsIgnoreCase(type.text().strip())) {
        throw type.error("Unknown type " + quote(type.text()) + ". Use " + known);
      }
    }
  }

  private void rejectHiddenTables(String function, Node value) {
    if (IgnoredContent.contains(value, Template::isTable)) {
      throw value.error("Cannot resolve " + function + ". List its tables as resources");
    }
    if (function.equals("Fn::Transform")) {
      notes.accept(value.place().note("Fn::Transform is ignored, with any tables that it adds."));
    }
  }

  private Node convert(String id, Node resource) {
    IgnoredContent.noteFields(
        resource.without(
            "Type",
            "Properties",
            "Condition",
            "Connectors",
            "DeletionPolicy",
            "DependsOn",
            "Description",
            "IgnoreGlobals",
            "Metadata",
            "UpdateReplacePolicy"),
        notes);
    boolean amplify = AmplifyTables.isCustomTable(resource);
    var ignored = new ArrayList<String>();
    var evaluated =
        template.evaluate(
            new TemplateTags(template, notes).withoutUnresolved(resource.get("Properties")),
            field -> {
              String name =
                  amplify ? AmplifyTables.cloudFormationName(field.getKey()) : field.getKey();
              if (IGNORED.contains(name) && !template.isNoValue(field.getValue())) {
                ignored.add(name);
              }
              return IGNORED.contains(name)
                  || field.getValue().equals(template.nameProperty(resource))
                  || (amplify && AmplifyTables.DEPLOYMENT_PROPERTIES.contains(field.getKey()));
            });
    var properties =
        (amplify ? AmplifyTables.withCloudFormationNames(evaluated) : evaluated)
            .at(resource.place())
            .with("TableName", template.tableName(id));
    if (!ignored.isEmpty()) {
      String names = String.join(", ", ignored.stream().distinct().toList());
      notes.accept(resource.place().note("Ignored in " + id + ": " + names + "."));
    }
    var table =
        switch (resource.get("Type").text()) {
          case "AWS::DynamoDB::GlobalTable" -> globalTable(id, properties);
          case "AWS::Serverless::SimpleTable" -> simpleTable(properties);
          default -> withCdkReplicas(id, properties);
        };
    return StackTags.addTo(withApiNames(table), template.source().tags(), notes);
  }

  /** CDK's replicationRegions adds a custom resource for each region. */
  private Node withCdkReplicas(String id, Node table) {
    var regions =
        template.section("Resources").fields().values().stream()
            .filter(resource -> Template.hasType(resource, "Custom::DynamoDBReplica"))
            .map(resource -> resource.get("Properties"))
            .filter(replica ->
                replica.get("TableName").has("Ref") && replica.get("TableName").get("Ref").is(id))
            .map(replica -> template.evaluate(replica.require("Region")))
            .toList();
    return regions.isEmpty() ? table : table.with("Replicas", Node.of(table.place(), regions));
  }

  /** Converts the properties that CloudFormation spells differently from the API. */
  private Node withApiNames(Node properties) {
    var table = properties;
    var stream = table.get("StreamSpecification");
    if (stream.isPresent() && !stream.has("StreamEnabled")) {
      table = table.with("StreamSpecification", stream.with("StreamEnabled", "true"));
    }
    var encryption = table.get("SSESpecification");
    IgnoredContent.noteFields(encryption.without("SSEEnabled", "SSEType"), notes);
    table = table.without("SSESpecification");
    if (encryption.get("SSEEnabled").flag()) {
      table = table.with("SSESpecification", encryption.newMap().with("Enabled", "true"));
    }
    if (table.get("BillingMode").is("PAY_PER_REQUEST")) {
      table =
          withoutZeroThroughput(table)
              .with(
                  GLOBAL_INDEXES,
                  table.get(GLOBAL_INDEXES).mapElements(TemplateTables::withoutZeroThroughput));
    }
    return table;
  }

  /** Templates for both billing modes often set the units to 0 for an on-demand table. */
  private static Node withoutZeroThroughput(Node owner) {
    var units = owner.get("ProvisionedThroughput").fields().values();
    return units.stream().allMatch(each -> each.is("0"))
        ? owner.without("ProvisionedThroughput")
        : owner;
  }

  private Node simpleTable(Node properties) {
    IgnoredContent.noteFields(
        properties.only("AttributeDefinitions", "KeySchema", "BillingMode"), notes);
    var key =
        properties
            .get("PrimaryKey")
            .or(properties.newMap().with("Name", "id").with("Type", "String"));
    String type = SAM_TYPES.get(key.require("Type").text());
    if (type == null) {
      throw key.get("Type").error("The type must be String, Number or Binary");
    }
    var attribute = key.newMap().with("AttributeName", key.require("Name"));
    var tags = new ArrayList<Node>();
    properties
        .get("Tags")
        .fields()
        .forEach((name, value) -> tags.add(value.newMap().with("Key", name).with("Value", value)));
    var shared = template.section("Globals").get("SimpleTable").get("SSESpecification");
    return properties
        .without("PrimaryKey")
        .with(
            "AttributeDefinitions",
            Node.of(key.place(), List.of(attribute.with("AttributeType", type))))
        .with("KeySchema", Node.of(key.place(), List.of(attribute.with("KeyType", "HASH"))))
        .with(
            "BillingMode",
            properties.has("ProvisionedThroughput") ? "PROVISIONED" : "PAY_PER_REQUEST")
        .with("Tags", Node.of(properties.place(), tags))
        .with(
            "SSESpecification",
            properties
                .get("SSESpecification")
                .or(template.evaluate(shared, field -> IGNORED.contains(field.getKey()))));
  }

  /** The table gets the settings of the replica in the stack's region, or else of the first one. */
  private Node globalTable(String id, Node properties) {
    var replicas = properties.require("Replicas");
    var replica =
        replicas.list().stream()
            .filter(each -> each.get("Region").is(template.region()))
            .findFirst()
            .or(() -> replicas.list().stream().findFirst())
            .orElseThrow(() -> replicas.error("Replicas is empty"));
    IgnoredContent.noteAutoScaling(id, properties, notes);
    noteReplicaSettings(replicas, replica);
    boolean onDemand = properties.get("BillingMode").is("PAY_PER_REQUEST");
    var indexes =
        properties
            .get(GLOBAL_INDEXES)
            .mapElements(index -> withThroughput(index, indexOf(replica, index), onDemand));
    var table = withThroughput(properties, replica, onDemand).with(GLOBAL_INDEXES, indexes);
    for (String name : List.of("Tags", "TableClass", "DeletionProtectionEnabled")) {
      table = table.with(name, replica.get(name).or(table.get(name)));
    }
    return table.with("Replicas", replicas.mapElements(each -> each.require("Region")));
  }

  private void noteReplicaSettings(Node replicas, Node used) {
    IgnoredContent.noteFields(
        used.without(
            "Region",
            "Tags",
            "TableClass",
            "DeletionProtectionEnabled",
            "SSESpecification",
            GLOBAL_INDEXES,
            READS,
            READ_LIMIT),
        notes);
    for (var replica : replicas.list()) {
      if (!replica.equals(used) && replica.fields().size() > 1) {
        notes.accept(
            replica
                .place()
                .note(
                    "The settings of the replica in %s are ignored."
                        .formatted(replica.require("Region").text())));
      }
    }
  }

  private static Node indexOf(Node replica, Node index) {
    String name = index.require("IndexName").text();
    return replica.get(GLOBAL_INDEXES).list().stream()
        .filter(each -> each.get("IndexName").is(name))
        .findFirst()
        .orElse(index.newMap());
  }

  /** Write settings are shared by the replicas, and each replica has its own read settings. */
  private static Node withThroughput(Node shared, Node replica, boolean onDemand) {
    var result = shared.without(READS, WRITES, READ_LIMIT, WRITE_LIMIT);
    if (onDemand) {
      var reads = replica.get(READ_LIMIT).or(shared.get(READ_LIMIT));
      var limits =
          shared.get(WRITE_LIMIT).with("MaxReadRequestUnits", reads.get("MaxReadRequestUnits"));
      return limits.fields().isEmpty() ? result : result.with("OnDemandThroughput", limits);
    }
    var reads = replica.has(READS) ? replica.get(READS) : shared.require(READS);
    return result.with(
        "ProvisionedThroughput",
        shared
            .newMap()
            .with("ReadCapacityUnits", units(reads, "Read"))
            .with("WriteCapacityUnits", units(shared.require(WRITES), "Write")));
  }

  /** Returns the fixed units, or those with which auto scaling starts. */
  private static Node units(Node settings, String kind) {
    return settings.has(kind + "CapacityUnits")
        ? settings.get(kind + "CapacityUnits")
        : settings.require(kind + "CapacityAutoScalingSettings").require("MinCapacity");
  }
}
