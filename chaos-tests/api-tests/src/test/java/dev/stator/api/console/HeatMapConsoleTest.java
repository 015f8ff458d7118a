package dev.stator.api.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.harness.Splits;
import dev.stator.api.harness.Tables;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.testing.Await;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;

/** Load travels from the storage nodes and the router through the control plane to the browser. */
@InBrowser
class HeatMapConsoleTest {
  private static final String HOT_KEY = "<img src=x onerror=alert(1)>";

  /** Returns the centre of the brightest cell in the latest column with load, or nothing. */
  private static final String BRIGHTEST_CELL =
      """
      (canvas) => {
        const { width, height, clientWidth, clientHeight } = canvas;
        const { data } = canvas.getContext('2d').getImageData(0, 0, width, height);
        for (let x = width - 1; x >= 0; x--) {
          const green = Array.from({ length: height }, (_, y) => data[4 * (y * width + x) + 1]);
          const y = green.indexOf(Math.max(...green));
          if (green[y] > 0) return [(x + 0.5) * clientWidth / width, (y + 0.5) * clientHeight / height];
        }
        return [];
      }
      """;

  @Test
  void aSplitIsMarkedAndAClickOnTheBrightLineShowsItsKey(
      ConsolePage console, ConsoleCluster cluster, Tables tables, DynamoDbClient dynamo) {
    String table = tables.create("pk:S");
    var page = console.open("#/heat?period=300&table=" + table);
    try (var splits = new Splits(cluster.endpoint())) {
      long child = splits.split(table, 0.5);
      int[] writes = {0};
      var plot = page.getByRole(AriaRole.APPLICATION);
      var hotKey = page.locator(".heat-details").getByText("pk = \"" + HOT_KEY + "\"");
      // A column can have load but no hot keys, as during a split, so the load continues.
      Await.until(
          "the brightest cell of a column shows the key",
          () -> {
            for (int i = 0; i < 20; i++) {
              String key = ++writes[0] % 4 == 1 ? "cold" + writes[0] : HOT_KEY;
              dynamo.putItem(put -> put.tableName(table).item(Map.of("pk", fromS(key))));
            }
            return selectBrightestCell(page, plot) && hotKey.isVisible();
          });
      assertThat(page.locator(".heat-plot .heat-split")).hasCount(1);
      assertThat(page.locator(".heat-changes")).containsText("Partition " + child + " split from");

      console.button("Pause").click();
      assertThat(page.locator(".heat-details a[href^='#/cluster/partitions/']")).hasCount(1);
      assertTrue(page.url().contains("cell="), page.url());
      console.checkAccessibility();
      console.screenshot("heat-map");

      plot.press("Escape");
      assertThat(page.locator(".heat-details")).hasCount(0);
      // Enter selects a cell of the latest column, which may have only the last few writes.
      plot.press("Enter");
      assertThat(page.locator(".heat-details dl")).containsText(table);

      int tableId = splits.table(table).schema().tableId();
      Await.until(
          "the usage has every write once",
          () ->
              splits
                      .admin()
                      .ask(client -> new HistoryClient(client).usage())
                      .of(tableId, "")
                      .total()
                      .write()
                      .count()
                  == writes[0]);
    }
  }

  @Test
  void theHottestKeyOfAnIndexIsLabelledAndListed(
      ConsolePage console, Tables tables, DynamoDbClient dynamo) {
    String table =
        tables.create(request ->
            request
                .attributeDefinitions(Tables.attribute("pk:S"), Tables.attribute("status:S"))
                .keySchema(Tables.keySchema("pk"))
                .globalSecondaryIndexes(
                    GlobalSecondaryIndex.builder()
                        .indexName("byStatus")
                        .keySchema(Tables.keySchema("status"))
                        .projection(projection -> projection.projectionType(ProjectionType.ALL))
                        .build()));
    var page = console.open("#/heat?period=300&table=" + table);
    String shown = "status = \"" + HOT_KEY + "\"";
    var label = page.locator(".heat-key-label").getByText(shown);
    int[] writes = {0};
    Await.until(
        "the key of the index is labelled",
        () -> {
          for (int i = 0; i < 20; i++) {
            var item = Map.of("pk", fromS("order" + ++writes[0]), "status", fromS(HOT_KEY));
            dynamo.putItem(put -> put.tableName(table).item(item));
          }
          return label.isVisible();
        });

    var row =
        console
            .role(AriaRole.TABLE, "Hottest keys")
            .getByRole(AriaRole.ROW)
            .filter(new Locator.FilterOptions().setHasText(shown));
    assertThat(row).containsText(table + " / byStatus");
    assertThat(row).containsText("%");
    assertThat(page.locator(".heat-key-lines rect").first()).isAttached();
    row.getByRole(AriaRole.BUTTON).click();
    assertThat(page.locator(".heat-details dl")).containsText(table + " / byStatus");
    console.screenshot("heat-map-index");
  }

  /** Returns false if the map shows no load yet. */
  private static boolean selectBrightestCell(Page page, Locator plot) {
    var cell = (List<?>) page.locator(".heat-canvas").evaluate(BRIGHTEST_CELL);
    if (cell.isEmpty()) {
      return false;
    }
    double x = ((Number) cell.get(0)).doubleValue();
    double y = ((Number) cell.get(1)).doubleValue();
    plot.click(new Locator.ClickOptions().setPosition(x, y));
    page.locator(".heat-details dl").waitFor();
    return true;
  }
}
