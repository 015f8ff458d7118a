package dev.stator.api.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.microsoft.playwright.Page;
import dev.stator.api.harness.Splits;
import dev.stator.api.harness.Tables;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;

/**
 * Runs a skewed load on three tables while they are split, and saves the heat map as
 * target/console-screenshots/readme-heat-map.png. docs/operate/console/heat-map.png is a copy of
 * it.
 */
@Soak
@InBrowser
@Isolated("splits tables at fixed times")
class HeatMapScreenshotTest {
  private static final int PERIOD_SECONDS = 80;
  private static final int WARM_UP_SECONDS = 8;
  private static final int CLIENTS = 4;
  private static final int KEYS = 20_000;

  private record Split(int second, String table, double share) {}

  private static final List<Split> SPLITS =
      List.of(
          new Split(14, "Orders", 0.5),
          new Split(32, "Orders", 0.24),
          new Split(42, "Products", 0.55),
          new Split(52, "Orders", 0.77),
          new Split(64, "Products", 0.3));

  private long startNanos;

  @Test
  void splitsUnderASkewedLoad(
      ConsolePage console, ConsoleCluster cluster, Tables tables, DynamoDbClient dynamo)
      throws Exception {
    var page = console.open("#/heat?period=" + PERIOD_SECONDS);
    page.setViewportSize(1280, 1020);
    console.screenshot("heat-map-empty");
    for (String name : List.of("Orders", "Products", "Sessions")) {
      createTable(dynamo, name);
      tables.awaitActive(name);
    }
    startNanos = System.nanoTime();
    try (var splits = new Splits(cluster.endpoint());
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var clients = new ArrayList<Future<?>>();
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(threads.submit(() -> runClient(dynamo)));
      }
      page.navigate("about:blank");
      for (var split : SPLITS) {
        Await.until("the time of the next split", () -> second() >= split.second);
        splits.split(split.table, split.share);
      }
      for (var client : clients) {
        client.get();
      }
      console.open("#/heat?period=" + PERIOD_SECONDS);
      console.button("Pause").click();
      assertThat(page.locator(".heat-plot .heat-split")).hasCount(SPLITS.size());
      assertThat(page.locator(".heat-key-label").getByText("flash-sale#4711")).isVisible();
      console.screenshot("heat-map-splits");
      page.screenshot(
          new Page.ScreenshotOptions()
              .setPath(Path.of("target/console-screenshots/readme-heat-map.png")));
      assertChartsAndUsage(splits);
    } finally {
      List.of("Orders", "Products", "Sessions")
          .forEach(name -> dynamo.deleteTable(delete -> delete.tableName(name)));
    }
  }

  private static void assertChartsAndUsage(Splits splits) {
    var series =
        splits
            .admin()
            .ask(client -> new HistoryClient(client).series(Duration.ofMinutes(1)))
            .series();
    System.out.println(series);
    assertTrue(series.get("writes").stream().allMatch(rate -> rate > 0), series.toString());
    var usage = splits.admin().ask(client -> new HistoryClient(client).usage());
    int orders = splits.table("Orders").schema().tableId();
    long indexed = usage.of(orders, "byStatus").total().write().count();
    assertTrue(
        indexed > 0 && indexed < usage.of(orders, "").total().write().count(), usage.toString());
  }

  private static void createTable(DynamoDbClient dynamo, String name) {
    dynamo.createTable(create -> {
      Tables.keys(create.tableName(name).billingMode(BillingMode.PAY_PER_REQUEST), "id:S");
      if (name.equals("Orders")) {
        create
            .attributeDefinitions(Tables.attribute("id:S"), Tables.attribute("status:S"))
            .globalSecondaryIndexes(
                GlobalSecondaryIndex.builder()
                    .indexName("byStatus")
                    .keySchema(Tables.keySchema("status"))
                    .projection(projection -> projection.projectionType(ProjectionType.KEYS_ONLY))
                    .build());
      }
    });
  }

  /** Returns the time within the period that the heat map will show. */
  private double second() {
    return (double) (System.nanoTime() - startNanos) / 1e9 - WARM_UP_SECONDS;
  }

  /**
   * Orders are zipfian, one product becomes popular, and sessions are uniform and come in waves.
   */
  private void runClient(DynamoDbClient dynamo) {
    var random = ThreadLocalRandom.current();
    for (double second = second(); second < PERIOD_SECONDS; second = second()) {
      double choice = random.nextDouble();
      if (choice < 0.4) {
        String status = List.of("paid", "packed", "shipped").get(random.nextInt(3));
        var id = fromS("customer#" + skewedRank(random));
        var item =
            random.nextInt(12) == 0 ? Map.of("id", id, "status", fromS(status)) : Map.of("id", id);
        dynamo.putItem(put -> put.tableName("Orders").item(item));
      } else if (choice < 0.4 + 0.3 * Math.clamp((second - 28) / 25, 0, 1)) {
        dynamo.putItem(
            put -> put.tableName("Products").item(Map.of("id", fromS("flash-sale#4711"))));
      } else if (choice < 0.85 + 0.14 * Math.sin(second / 4)) {
        read(dynamo, "Products", "product#" + skewedRank(random));
      } else {
        read(dynamo, "Sessions", "session#" + random.nextInt(KEYS));
      }
    }
  }

  /** The probability of a rank is about inversely proportional to it. */
  private static int skewedRank(ThreadLocalRandom random) {
    return (int) Math.pow(KEYS, random.nextDouble());
  }

  private static void read(DynamoDbClient dynamo, String table, String id) {
    dynamo.getItem(get -> get.tableName(table).key(Map.of("id", fromS(id))).consistentRead(true));
  }
}
