package dev.stator.api.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.admin.advisor.cost.PriceFile;
import dev.stator.api.harness.Splits;
import dev.stator.api.harness.Tables;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.testing.Await;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ReturnConsumedCapacity;

/** A short load that is not throttled, as the command and the console judge it. */
@InBrowser
class AdvisorPeriodTest {

  private static final int WRITES = 200;
  private static final double MILLION_SECONDS_PER_MONTH = 2.628;

  @Test
  void theCostMatchesTheConsumedCapacity(
      ConsolePage console, ConsoleCluster cluster, Tables tables, DynamoDbClient dynamo)
      throws IOException {
    String table = provisionedTableWithIndex(tables);
    long from = System.currentTimeMillis();
    double units = write(dynamo, table);
    // A shorter period would count as a second.
    long to = Math.max(from + 1_000, System.currentTimeMillis() + 1);
    awaitUsage(cluster, table);

    var chosen =
        advise(
            cluster,
            table,
            "--scale=10",
            "--from=" + Instant.ofEpochMilli(from),
            "--to=" + Instant.ofEpochMilli(to));
    var latest = advise(cluster, table);

    assertCost(10 * units, to - from, chosen);
    long millis = latest.path("toMillis").asLong() - latest.path("fromMillis").asLong();
    assertTrue(millis <= to - from, latest.toString());
    assertCost(units, Math.max(1_000, millis), latest);
    assertEquals("over-capacity", latest.at("/findings/0/kind").asText(), latest.toString());

    var page = console.open("#/advisor?table=%s&from=%d&to=%d".formatted(table, from, to));
    console.field("Scale").fill("10");
    console.button("Apply").click();
    assertThat(page.getByText("multiplied by 10.")).isVisible();
    assertThat(console.heading("Above the provisioned capacity").first()).isVisible();
    console.screenshot("advisor-period");
    console.role(AriaRole.TAB, "Cost on DynamoDB").click();
    assertTrue(page.url().contains("scale=10") && page.url().contains("from=" + from), page.url());
    console.checkAccessibility();
  }

  private static String provisionedTableWithIndex(Tables tables) {
    return tables.create(request ->
        request
            .billingMode(BillingMode.PROVISIONED)
            .provisionedThroughput(units -> units.readCapacityUnits(1L).writeCapacityUnits(1L))
            .attributeDefinitions(Tables.attribute("pk:S"), Tables.attribute("status:S"))
            .keySchema(Tables.keySchema("pk"))
            .globalSecondaryIndexes(
                GlobalSecondaryIndex.builder()
                    .indexName("byStatus")
                    .keySchema(Tables.keySchema("status"))
                    .provisionedThroughput(
                        units -> units.readCapacityUnits(1L).writeCapacityUnits(1L))
                    .projection(projection -> projection.projectionType(ProjectionType.ALL))
                    .build()));
  }

  /** Returns the write units that the responses report. */
  private static double write(DynamoDbClient dynamo, String table) {
    double units = 0;
    for (int i = 0; i < WRITES; i++) {
      var item =
          Map.of(
              "pk", fromS("order" + i), "status", fromS("open"), "text", fromS("x".repeat(9_000)));
      units +=
          dynamo
              .putItem(put ->
                  put.tableName(table)
                      .item(item)
                      .returnConsumedCapacity(ReturnConsumedCapacity.TOTAL))
              .consumedCapacity()
              .capacityUnits();
    }
    return units;
  }

  /** On a busy machine, a report can be later than the command waits. */
  private static void awaitUsage(ConsoleCluster cluster, String table) {
    try (var splits = new Splits(cluster.endpoint())) {
      int id = splits.table(table).schema().tableId();
      Await.until(
          "the usage has every write",
          () ->
              splits
                      .admin()
                      .ask(client -> new HistoryClient(client).usage())
                      .of(id, "")
                      .total()
                      .write()
                      .count()
                  == WRITES);
    }
  }

  private static JsonNode advise(ConsoleCluster cluster, String... arguments) throws IOException {
    var result =
        cluster.stator(
            Stream.concat(Stream.of("advise", "--json"), Stream.of(arguments))
                .toArray(String[]::new));
    assertEquals(0, result.exitCode(), result.output());
    return new ObjectMapper().readTree(result.output());
  }

  private static void assertCost(double units, long millis, JsonNode advice) {
    double expected =
        units
            / (millis / 1e3)
            * MILLION_SECONDS_PER_MONTH
            * PriceFile.read(null).standard().perMillionWriteUnits();
    double estimate = advice.at("/cost/monthly/onDemand").asDouble();
    System.out.printf(
        "The consumed units cost %.2f, and the estimate is %.2f%n", expected, estimate);
    assertEquals(expected, estimate, 0.05 * expected, advice.toString());
  }
}
