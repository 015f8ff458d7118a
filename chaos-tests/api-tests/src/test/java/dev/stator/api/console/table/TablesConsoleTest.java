package dev.stator.api.console.table;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.stator.api.scaling.ScalingClient.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.console.ConsoleCluster;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.api.harness.Tables;
import dev.stator.api.scaling.ScalingClient;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.TableClass;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.Tag;

/** Creates, changes, backs up, deletes and restores tables in the browser. */
@InBrowser
class TablesConsoleTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String POLICY_CALL = "**/autoscaling/PutScalingPolicy";

  @Test
  void createsAndChangesATable(ConsolePage console, Tables tables, ConsoleCluster cluster) {
    String name = tables.newName();
    var page = console.open("#/create-table");
    console.field("Table name").fill(name);
    console.field("Partition key").fill(MARKUP);
    console.field("Provisioned").check();
    console.field("Read auto scaling").uncheck();
    console.field("Maximum write units").fill("40");
    console.button("Add tag").click();
    console.field("Tag key 1").fill("team");
    console.field("Tag value 1").fill(MARKUP);
    console.button("Add global index").click();
    console.dialog().getByLabel("Partition key").first().fill("year");
    console.dialog().getByLabel("Partition key type").selectOption("N");
    console.button("Add index").click();
    console.button("Create table").click();
    assertThat(page.getByText("The Tag Value provided is invalid, Value: " + MARKUP)).isVisible();
    console.field("Tag value 1").fill("a=b");
    console.checkAccessibility();

    page.route(POLICY_CALL, TablesConsoleTest::failCall);
    console.button("Create table").click();
    assertThat(
            console.heading(
                "The table " + name + " was created, but its auto scaling is incomplete"))
        .isVisible();
    page.unroute(POLICY_CALL);
    console.button("Retry the remaining steps").click();
    assertThat(page.getByText(MARKUP + " (String)")).isVisible();

    tables.awaitActive(name);
    var dynamo = cluster.dynamo();
    var table = describe(dynamo, name);
    assertEquals(
        List.of(Tables.attribute(MARKUP + ":S"), Tables.attribute("year:N")),
        table.attributeDefinitions());
    assertEquals(5, table.provisionedThroughput().readCapacityUnits());
    assertEquals(
        List.of(Tag.builder().key("team").value("a=b").build()),
        dynamo.listTagsOfResource(r -> r.resourceArn(table.tableArn())).tags());
    assertWritesScale(cluster, "table/" + name, 40);
    assertWritesScale(cluster, "table/" + name + "/index/year-index", 40);

    console.role(AriaRole.TAB, "Capacity").click();
    console.button("Edit capacity").click();
    console.field("Read capacity units").fill("12");
    console.field("Maximum write units").fill("60");
    console.button("Save").click();
    assertThat(console.dialog()).isHidden();
    assertWritesScale(cluster, "table/" + name, 60);
    Await.until(
        "the new capacity",
        () -> describe(dynamo, name).provisionedThroughput().readCapacityUnits() == 12);
  }

  @Test
  void aFormShowsAnotherClientsChangeBeforeItSaves(
      ConsolePage console, Tables tables, DynamoDbClient dynamo) {
    String name =
        tables.create(request -> {
          Tables.keys(request, "pk:S");
          request.billingMode(BillingMode.PROVISIONED).provisionedThroughput(units(5, 5));
        });
    var arn = describe(dynamo, name).tableArn();
    console.open("#/tables/" + name + "/settings");
    console.button("Edit tags").click();
    console.field("Tag key 1").fill("a");
    console.field("Tag value 1").fill("mine");
    var theirs = List.of(tag("a", "theirs"), tag("b", "theirs"));
    dynamo.tagResource(r -> r.resourceArn(arn).tags(theirs));
    console.button("Save").click();
    assertThat(console.dialog()).containsText("The tag \"a\" was not set and is now \"theirs\"");
    assertEquals(theirs, dynamo.listTagsOfResource(r -> r.resourceArn(arn)).tags());
    console.button("Save").click();
    assertThat(console.dialog()).isHidden();
    assertEquals(
        List.of(tag("a", "mine"), tag("b", "theirs")),
        dynamo.listTagsOfResource(r -> r.resourceArn(arn)).tags());

    console.role(AriaRole.TAB, "Capacity").click();
    console.button("Edit capacity").click();
    console.field("Read capacity units").fill("12");
    dynamo.updateTable(r -> r.tableName(name).provisionedThroughput(units(5, 30)));
    tables.awaitActive(name);
    console.button("Save").click();
    assertThat(console.dialog()).containsText("Write capacity was 5 and is now 30");
    console.screenshot("table-concurrent-change");
    console.button("Save").click();
    assertThat(console.dialog()).isHidden();
    tables.awaitActive(name);
    var saved = describe(dynamo, name).provisionedThroughput();
    assertEquals(List.of(12L, 30L), List.of(saved.readCapacityUnits(), saved.writeCapacityUnits()));

    console.role(AriaRole.TAB, "Settings").click();
    console.button("Edit table class").click();
    console.field("Table class").selectOption("Standard");
    dynamo.updateTable(r -> r.tableName(name).tableClass(TableClass.STANDARD_INFREQUENT_ACCESS));
    tables.awaitActive(name);
    console.button("Save").click();
    assertThat(console.dialog()).containsText("was Standard and is now Standard-IA");
  }

  private static ProvisionedThroughput units(long read, long write) {
    return ProvisionedThroughput.builder()
        .readCapacityUnits(read)
        .writeCapacityUnits(write)
        .build();
  }

  private static Tag tag(String key, String value) {
    return Tag.builder().key(key).value(value).build();
  }

  @Soak
  @Test
  void restoresTheBackupOfADeletedTable(ConsolePage console, Tables tables, DynamoDbClient dynamo) {
    String name = tables.create("pk:S");
    var item = Map.of("pk", AttributeValue.fromS(MARKUP));
    dynamo.putItem(r -> r.tableName(name).item(item));
    console.open("#/tables/" + name + "/backups");
    console.button("Create backup").click();
    console.field("Backup name").fill("before-deletion");
    console.button("Start backup").click();
    assertThat(console.row("This table")).containsText("Available");

    console.button("Delete table").click();
    var confirmation = console.field("To confirm, type \"" + name + "\"");
    confirmation.fill(name + "x");
    assertThat(console.button("Delete")).isDisabled();
    confirmation.fill(name);
    confirmation.press("Enter");
    assertThat(console.heading("Tables")).isVisible();
    tables.awaitGone(name);

    String copy = tables.newName();
    console.open("#/backups?filter=" + name);
    assertThat(console.row("before-deletion")).containsText(name + " Deleted");
    console.checkAccessibility();
    console.link("Restore").click();
    console.field("Table name").fill(copy);
    console.field("Maximum read request units").fill("77");
    console.button("Restore").click();
    assertThat(console.heading(copy)).isVisible();
    tables.awaitActive(copy);
    assertEquals(List.of(item), dynamo.scan(r -> r.tableName(copy).consistentRead(true)).items());
    assertEquals(77, describe(dynamo, copy).onDemandThroughput().maxReadRequestUnits());

    console.open("#/backups?filter=" + name);
    assertThat(console.row(copy)).containsText("Succeeded");
    console.button("Delete backup before-deletion").click();
    console.field("To confirm, type \"delete\"").fill("delete");
    console.button("Delete backup").click();
    assertThat(console.dialog()).isHidden();
    assertFalse(dynamo.listBackups(r -> r.tableName(name)).backupSummaries().iterator().hasNext());
  }

  private static void failCall(Route route) {
    route.fulfill(
        new Route.FulfillOptions()
            .setStatus(500)
            .setBody("{\"__type\":\"InternalServiceException\",\"message\":\"Try again.\"}"));
  }

  private static TableDescription describe(DynamoDbClient dynamo, String name) {
    return dynamo.describeTable(r -> r.tableName(name)).table();
  }

  /** Asserts that the resource's only target is for writes, with the default target value. */
  private static void assertWritesScale(ConsoleCluster cluster, String resource, int max) {
    var scaling = new ScalingClient(cluster.raw());
    String namespace = "'ServiceNamespace':'dynamodb',";
    var targets =
        scaling.describe("ScalableTargets", namespace + "'ResourceIds':['" + resource + "']");
    assertEquals(1, targets.size());
    assertEquals(max, ((Number) at(targets, 0, "MaxCapacity")).intValue());
    var policies =
        scaling.describe("ScalingPolicies", namespace + "'ResourceId':'" + resource + "'");
    var policy = at(policies, 0, "TargetTrackingScalingPolicyConfiguration");
    assertEquals(70, ((Number) at(policy, "TargetValue")).intValue());
    assertEquals(
        "DynamoDBWriteCapacityUtilization",
        at(policy, "PredefinedMetricSpecification", "PredefinedMetricType"));
  }
}
