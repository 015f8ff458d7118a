package dev.stator.deploy.init.definition;

import dev.stator.deploy.init.document.Node;
import dev.stator.model.table.VectorIndex;
import java.util.List;

/** Converts the output of DescribeTable to the members of CreateTable. */
final class DescribedTables {
  private static final String PROVISIONED = "ProvisionedThroughput";

  private DescribedTables() {}

  static Node convert(Node described) {
    var mode = described.get("BillingModeSummary").get("BillingMode");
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
    if (described.get("StreamSpecification").get("StreamEnabled").flag()) {
      table = table.with("StreamSpecification", described.get("StreamSpecification"));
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
