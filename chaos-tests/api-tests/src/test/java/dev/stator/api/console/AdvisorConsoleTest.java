package dev.stator.api.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.microsoft.playwright.options.AriaRole;
import dev.stator.admin.advisor.cost.PriceFile;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughputExceededException;
import software.amazon.awssdk.services.dynamodb.model.PutRequest;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Provokes every kind of finding, and reads them with {@code stator advise} and in the console. */
@Soak
@InBrowser
class AdvisorConsoleTest {
  private static final String HOT_KEY = "<img src=x onerror=alert(1)>\u001b[2J\u009b";
  private static final String HOT_KEY_SHOWN =
      "pk=\"<img src=x onerror=alert(1)>\\u001b[2J\\u009b\"";
  private static final List<String> TITLES =
      List.of(
          "Throttled by provisioned capacity",
          "Hot item",
          "Item near the 400 KiB limit",
          "Scan-heavy table",
          "Unused global index");

  @Test
  void commandAndPageShowTheFindingsAndTheCost(
      ConsolePage console, ConsoleCluster cluster, Tables tables, @TempDir Path directory)
      throws IOException {
    var dynamo = cluster.dynamo();
    // The default period extends from the heavy load to the throttling, so it includes the scans.
    String hot = hotTable(dynamo, tables);
    String scanned = scannedTableWithUnusedIndex(dynamo, tables);
    throttledTable(dynamo, tables);
    console.open("#/advisor");
    awaitFindings(cluster);

    console.button("Refresh").click();
    for (String title : TITLES) {
      assertThat(console.heading(title).first()).isVisible();
    }
    var page = console.page();
    var findings = page.getByRole(AriaRole.ARTICLE);
    assertThat(findings.getByText(HOT_KEY_SHOWN)).isVisible();
    console.checkAccessibility();
    console.screenshot("advisor-findings");

    console.role(AriaRole.TAB, "Cost on DynamoDB").click();
    assertThat(page.getByText(Pattern.compile("us-east-1 prices of \\d{4}-"))).isVisible();
    assertThat(console.row(hot)).containsText("390 KiB");
    console.checkAccessibility();
    console.screenshot("advisor-cost");

    console.open("#/advisor?table=" + scanned);
    assertThat(findings.getByRole(AriaRole.HEADING))
        .hasText(new String[] {"Scan-heavy table", "Unused global index"});

    checkCommand(cluster, directory.resolve("prices.conf"), scanned);
  }

  private static void checkCommand(ConsoleCluster cluster, Path prices, String scanned)
      throws IOException {
    String edited =
        PriceFile.builtInText()
            .replaceFirst("(?m)^date = .*", "date = 2030-01-02")
            .replace("currency = USD", "currency = EUR");
    Files.writeString(prices, edited);

    var result = cluster.stator("advise", "--prices", prices.toString(), "--limit", "100");

    String text = result.output();
    System.out.print(text);
    assertEquals(0, result.exitCode(), text);
    TITLES.forEach(title -> assertTrue(text.contains(title), title + " is not in:\n" + text));
    assertTrue(text.contains(HOT_KEY_SHOWN), text);
    assertFalse(Pattern.compile("[\\p{Cc}&&[^\\n]]").matcher(text).find(), text);
    assertTrue(text.contains(scanned + "/ByColor: Unused global index"), text);
    assertTrue(text.contains("in EUR, at us-east-1 prices of 2030-01-02"), text);
  }

  /** Polls the endpoint, which is much cheaper than running the command. */
  private static void awaitFindings(ConsoleCluster cluster) {
    var request =
        HttpRequest.newBuilder(cluster.endpoint().resolve("/console/api/advisor/report"))
            .version(HttpClient.Version.HTTP_1_1)
            .header("X-Stator-Console", "1")
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    try (var http = HttpClient.newHttpClient()) {
      for (String title : TITLES) {
        Await.until(
            "the report has the finding " + title,
            () -> {
              var response = http.send(request, HttpResponse.BodyHandlers.ofString());
              assertEquals(200, response.statusCode(), response.body());
              return response.body().contains(title);
            });
      }
    }
  }

  /** 50 writes of 390 KB exceed 5% of a partition's limit, even if they take minutes. */
  private static String hotTable(DynamoDbClient dynamo, Tables tables) {
    String table = tables.create("pk:S");
    var item = Map.of("pk", fromS(HOT_KEY), "text", fromS("x".repeat(390 * 1024)));
    dynamo.putItem(put -> put.tableName(table).item(item));
    for (int i = 1; i < 50; i++) {
      var value = Map.of(":n", fromS(Integer.toString(i)));
      dynamo.updateItem(update ->
          update
              .tableName(table)
              .key(Map.of("pk", fromS(HOT_KEY)))
              .updateExpression("SET n = :n")
              .expressionAttributeValues(value));
    }
    return table;
  }

  private static String scannedTableWithUnusedIndex(DynamoDbClient dynamo, Tables tables) {
    var index =
        GlobalSecondaryIndex.builder()
            .indexName("ByColor")
            .keySchema(Tables.keySchema("color"))
            .projection(projection -> projection.projectionType(ProjectionType.ALL))
            .build();
    String table =
        tables.create(request ->
            request
                .attributeDefinitions(Tables.attribute("pk:S"), Tables.attribute("color:S"))
                .keySchema(Tables.keySchema("pk"))
                .globalSecondaryIndexes(index));
    for (int first = 0; first < 100; first += 25) {
      var writes = IntStream.range(first, first + 25).mapToObj(AdvisorConsoleTest::put).toList();
      dynamo.batchWriteItem(batch -> batch.requestItems(Map.of(table, writes)));
    }
    for (int i = 0; i < 10; i++) {
      dynamo.scan(scan ->
          scan.tableName(table).consistentRead(true).filterExpression("attribute_exists(absent)"));
    }
    return table;
  }

  private static WriteRequest put(int number) {
    var item = Map.of("pk", fromS("item" + number), "color", fromS("color" + number));
    return WriteRequest.builder().putRequest(PutRequest.builder().item(item).build()).build();
  }

  private static void throttledTable(DynamoDbClient dynamo, Tables tables) {
    String table =
        tables.create(request ->
            Tables.keys(
                request
                    .billingMode(BillingMode.PROVISIONED)
                    .provisionedThroughput(
                        units -> units.readCapacityUnits(1L).writeCapacityUnits(1L))
                    .tags(Tag.builder().key("stator:enforce-capacity").value("true").build()),
                "pk:S"));
    var item = Map.of("pk", fromS("order"), "text", fromS("x".repeat(10_000)));
    Await.until(
        "a write is throttled",
        () -> {
          try {
            dynamo.putItem(put -> put.tableName(table).item(item));
            return false;
          } catch (ProvisionedThroughputExceededException e) {
            return true;
          }
        });
  }
}
