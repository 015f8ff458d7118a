package dev.stator.api.console.table;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.stator.api.scaling.ScalingClient.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.api.harness.RawClient;
import dev.stator.api.scaling.ScalingClient;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Loads the sample data into an empty cluster, and uses every dialog of the table page on it. */
@Soak
@InBrowser
class TableTabsConsoleTest {
  private static final String MARKUP = "<b>\"x\"</b>";
  private static final String PRODUCTS = "SampleProducts";
  private static final String ORDERS = "SampleOrders";

  private LocalStator local;
  private RawClient client;
  private ConsolePage console;

  @BeforeEach
  void loadSampleData(ConsolePage page) {
    local = LocalStator.inMemory();
    client = new RawClient(local.endpoint());
    console = page.useEndpoint(local.endpoint());
    console.open("#/tables");
    assertThat(console.button("Load sample data")).isVisible();
    console.screenshot("tables-empty");
    console.button("Load sample data").click();
    assertThat(console.row("Active")).hasCount(3);
    assertEquals(
        List.of(12, 40, 72), List.of(count(PRODUCTS), count(ORDERS), count("SampleReadings")));
  }

  @AfterEach
  void stop() {
    local.close();
  }

  @Test
  void changesCapacityIndexesAndSettings() {
    review("tables");
    console.link(PRODUCTS).click();
    changeCapacity();
    changeIndexes();
    changeSettings();
  }

  @Test
  void restoresToAPointInTime() {
    console.open("#/tables/" + ORDERS + "/backups");
    console.button("Edit point-in-time recovery").click();
    console.field("Point-in-time recovery").check();
    console.field("Recovery period in days").fill("7");
    var enable =
        "{'TableName':'%s','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}"
            .formatted(ORDERS);
    client.call("UpdateContinuousBackups", enable.replace('\'', '"')).ok();
    console.button("Save").click();
    assertThat(console.dialog()).containsText("is now 35 days");
    assertThat(console.dialog()).containsText("can no longer be restored");
    submit("Save");
    assertThat(console.page().getByText("7 days")).isVisible();
    console.button("Create backup").click();
    submit("Start backup");
    assertThat(console.row("This table")).containsText("Available");
    review("table-backups");

    console.link("Restore to a point in time").click();
    console.field("An earlier time").check();
    console.field("Table name").fill("Earlier");
    console.field("Restore the index ByTotal").uncheck();
    console.field("Provisioned").check();
    console.field("Write capacity units").fill("9");
    review("restore");
    console.button("Restore").click();
    awaitActive("Earlier");
    assertEquals(40, count("Earlier"));
    assertFalse(table("Earlier").containsKey("LocalSecondaryIndexes"));
    assertEquals(
        "9", at(table("Earlier"), "ProvisionedThroughput", "WriteCapacityUnits").toString());

    call("DeleteTable", ORDERS);
    Await.until(
        "the deletion", () -> client.call("DescribeTable", request(ORDERS)).status() == 400);
    console.open("#/tables/" + ORDERS);
    console.link("Look for its backups").click();
    var last = console.row(ORDERS + "$DeletedTableBackup");
    assertThat(last).containsText("Expires");
    review("backups");
    last.getByText("Restore").click();
    console.field("Table name").fill("Undeleted");
    console.button("Restore").click();
    awaitActive("Undeleted");
    assertEquals(40, count("Undeleted"));
  }

  private void changeCapacity() {
    console.role(AriaRole.TAB, "Capacity").click();
    console.button("Edit capacity").click();
    console.field("Provisioned").check();
    console.field("Write auto scaling").check();
    console.field("Minimum write units").fill("20");
    console.button("Save").click();
    assertThat(console.field("Maximum write units")).isFocused();
    review("table-capacity-dialog");
    console.field("Maximum write units").fill("200");
    submit("Save");
    assertThat(console.row("ByCategory")).containsText("Auto scaling 20–200, target 70%");
    awaitActive(PRODUCTS);
    console.button("Edit capacity of ByCategory").click();
    console.field("Minimum write units").fill("30");
    submit("Save");
    Await.until(
        "the new minimum",
        () -> "30".equals(at(index(0), "ProvisionedThroughput", "WriteCapacityUnits").toString()));
    awaitActive(PRODUCTS);
    review("table-capacity");
  }

  private void changeIndexes() {
    console.role(AriaRole.TAB, "Indexes").click();
    console.button("Create index").click();
    console.field("Partition key").fill(MARKUP);
    console.field("Sort key").fill("Price");
    assertThat(console.field("Sort key type")).hasValue("N");
    console.field("Index name").fill("ByMarkup");
    console.field("Keys and chosen attributes").check();
    console.field("Projected attributes").fill("Name\n__proto__");
    review("table-index-dialog");
    console.dialog().locator("[type=submit]").click();
    assertThat(console.row("ByMarkup")).containsText("Active" + MARKUP + " (String)");
    assertEquals(List.of("Name", "__proto__"), at(index(1), "Projection", "NonKeyAttributes"));
    assertEquals(3, scalingTargets());

    console.page().route("**/DescribeTable", TableTabsConsoleTest::reportBackfill);
    console.button("Refresh").click();
    assertThat(console.row("ByMarkup")).containsText("Backfilled 250 of about 1,000 items");
    review("table-indexes");
    console.page().unroute("**/DescribeTable");

    console.button("Delete index ByMarkup").click();
    console.field("To confirm, type \"ByMarkup\"").fill("ByMarkup");
    submit("Delete index");
    assertThat(console.row("ByMarkup")).hasCount(0);
    awaitActive(PRODUCTS);
    console.role(AriaRole.TAB, "Capacity").click();
    console.button("Edit capacity").click();
    console.field("On-demand").check();
    submit("Save");
    assertEquals(0, scalingTargets());
  }

  private void changeSettings() {
    console.role(AriaRole.TAB, "Settings").click();
    edit("time to live", "Turn on", () -> console.field("Expiry attribute").fill(MARKUP));
    assertThat(console.role(AriaRole.GROUP, "Time to live setting"))
        .containsText("On, attribute " + MARKUP);
    edit("stream", "Turn on", () -> console.field("View type").selectOption("NEW_IMAGE"));
    edit("table class", "Save", () -> console.field("Table class").selectOption("Standard-IA"));
    edit("encryption", "Save", () -> console.field("Managed key").check());
    assertThat(console.role(AriaRole.GROUP, "Encryption setting")).containsText("Managed key");
    edit("deletion protection", "Save", () -> console.field("Deletion protection").check());
    edit("tags", "Save", () -> console.field("Tag key 1").fill("__proto__"));
    assertThat(console.row("__proto__")).isVisible();
    review("table-settings");

    var table = table(PRODUCTS);
    assertEquals("NEW_IMAGE", at(table, "StreamSpecification", "StreamViewType"));
    assertEquals("STANDARD_INFREQUENT_ACCESS", at(table, "TableClassSummary", "TableClass"));
    assertEquals("PAY_PER_REQUEST", at(table, "BillingModeSummary", "BillingMode"));
    console.role(AriaRole.TAB, "Overview").click();
    review("table-overview");
    console.button("Delete table").click();
    assertThat(console.dialog()).containsText("Deletion protection is on");
    assertThat(console.button("Delete")).isDisabled();
  }

  /** A real backfill of the sample data ends too soon to observe. */
  private static void reportBackfill(Route route) {
    String backfilling =
        "\"IndexStatus\":\"CREATING\",\"Backfilling\":true,"
            + "\"BackfillProgress\":{\"ItemsDone\":250,\"ItemsAbout\":1000,\"MillisLeft\":90000}";
    String body =
        route
            .fetch()
            .text()
            .replaceFirst("(ByMarkup\",)\"IndexStatus\":\"ACTIVE\"", "$1" + backfilling);
    route.fulfill(new Route.FulfillOptions().setBody(body));
  }

  private void edit(String setting, String submitLabel, Runnable change) {
    awaitActive(PRODUCTS);
    console.button("Edit " + setting).click();
    change.run();
    submit(submitLabel);
  }

  private void submit(String label) {
    console.button(label).click();
    assertThat(console.dialog()).isHidden();
  }

  private void review(String screenshot) {
    console.screenshot(screenshot);
    console.checkAccessibility();
  }

  private void awaitActive(String name) {
    Await.until(
        name + " and its indexes to be active",
        () -> {
          var answer = client.call("DescribeTable", request(name));
          return answer.status() == 200 && !answer.text().matches("(?s).*(CREAT|UPDAT|DELET)ING.*");
        });
  }

  private int scalingTargets() {
    return new ScalingClient(client)
        .describe("ScalableTargets", "'ServiceNamespace':'dynamodb'")
        .size();
  }

  private int count(String name) {
    return ((Number) at(call("Scan", name), "Count")).intValue();
  }

  private Object index(int position) {
    return at(table(PRODUCTS), "GlobalSecondaryIndexes", position);
  }

  private Map<?, ?> table(String name) {
    return (Map<?, ?>) at(call("DescribeTable", name), "Table");
  }

  private Object call(String operation, String name) {
    return client.call(operation, request(name)).ok();
  }

  private static String request(String name) {
    return "{\"TableName\":\"" + name + "\"}";
  }
}
