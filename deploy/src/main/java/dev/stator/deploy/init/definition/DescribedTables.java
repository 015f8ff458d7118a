package dev.stator.deploy.init.definition;

import dev.stator.deploy.init.document.Node;
import dev.stator.model.table.VectorIndex;
import java.util.List;
import java.util.function.Consumer;

/** Converts the output of DescribeTable to the members of CreateTable. */
final class DescribedTables {
  private static final String PROVISIONED = "ProvisionedThroughput";

  /** These are converted, or describe the state of the original table. */
  private static final String[] DESCRIPTION_MEMBERS =
      """
      $metadata ArchivalSummary BillingModeSummary CreationDateTime GlobalSecondaryIndexes
      GlobalTableVersion ItemCount LatestStreamArn LatestStreamLabel LocalSecondaryIndexes
      OnDemandThroughput ProvisionedThroughput Replicas ResponseMetadata RestoreSummary
      SSEDescription StreamSpecification TableArn TableClassSummary TableId TableSizeBytes
      TableStatus TimeToLiveDescription VectorIndexes WarmThroughput
      """
          .split("\\s+");

  private DescribedTables() {}

  /** Also accepts the settings that a description lacks, inside it or next to it. */
  static Node convert(Node document, Consumer<String> notes) {
    var inner = document.get("Table").or(document.get("TableDescription")).or(document);
    var described = document.without("Table", "TableDescription").withAll(inner).at(inner.place());
    var table =
        definition(described)
            .with("TimeToLiveSpecification", timeToLive(described.get("TimeToLiveDescription")))
            .withAll(
                described.only(
                    "TimeToLiveSpecification",
                    "Tags",
                    "SSESpecification",
                    "TableClass",
                    "ResourcePolicy"));
    IgnoredContent.noteFields(
        described
            .without(DESCRIPTION_MEMBERS)
            .without(table.fields().keySet().toArray(String[]::new)),
        notes);
    IgnoredContent.noteFields(described.get("SSEDescription").only("KMSMasterKeyArn"), notes);
    return table;
  }

  private static Node timeToLive(Node described) {
    return described.isPresent() && described.require("TimeToLiveStatus").text().startsWith("ENABL")
        ? described.only("AttributeName").with("Enabled", "true")
        : Node.absent(described.place());
  }

  private static Node definition(Node described) {
    var mode =
        described.get("BillingMode").or(described.get("BillingModeSummary").get("BillingMode"));
    var reads = described.get(PROVISIONED).get("ReadCapacityUnits");
    boolean onDemand =
        mode.isPresent() ? mode.is("PAY_PER_REQUEST") : !reads.isPresent() || reads.number() == 0;
    var table =
        described
            .only("TableName", "AttributeDefinitions", "KeySchema", "DeletionProtectionEnabled")
            .with("BillingMode", onDemand ? "PAY_PER_REQUEST" : "PROVISIONED")
            .with("TableClass", described.get("TableClassSummary").get("TableClass"))
            .with(
                "LocalSecondaryIndexes",
                described.get("LocalSecondaryIndexes").mapElements(DescribedTables::index))
            .with(
                "GlobalSecondaryIndexes",
                described
                    .get("GlobalSecondaryIndexes")
                    .mapElements(each -> withThroughput(index(each), each, onDemand)))
            .with(
                "VectorIndexes",
                described.get("VectorIndexes").mapElements(DescribedTables::vectorIndex))
            .with(
                "Replicas",
                described.get("Replicas").mapElements(each -> each.require("RegionName")));
    var stream = described.get("StreamSpecification");
    if (stream.has("StreamEnabled")
        ? stream.get("StreamEnabled").flag()
        : stream.has("StreamViewType")) {
      table = table.with("StreamSpecification", stream.with("StreamEnabled", "true"));
    }
    if (described.get("SSEDescription").has("SSEType")) {
      table = table.with("SSESpecification", described.newMap().with("Enabled", "true"));
    }
    return withThroughput(table, described, onDemand);
  }

  private static Node index(Node described) {
    return described.only("IndexName", "KeySchema", "Projection");
  }

  private static Node vectorIndex(Node described) {
    return described.only(VectorIndex.DEFINITION_MEMBERS.toArray(String[]::new));
  }

  /** WarmThroughput is left out: it describes the table's past load, and would add partitions. */
  private static Node withThroughput(Node target, Node described, boolean onDemand) {
    if (!onDemand) {
      return target.with(
          PROVISIONED,
          described.require(PROVISIONED).only("ReadCapacityUnits", "WriteCapacityUnits"));
    }
    var limits = described.get("OnDemandThroughput");
    for (String name : List.of("MaxReadRequestUnits", "MaxWriteRequestUnits")) {
      if (limits.has(name) && limits.get(name).number() < 1) {
        limits = limits.without(name);
      }
    }
    return limits.fields().isEmpty() ? target : target.with("OnDemandThroughput", limits);
  }
}
