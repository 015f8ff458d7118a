package dev.stator.api.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.harness.Tables;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** The console's first page. */
@InBrowser
class OverviewPageTest {
  @Test
  void showsTheHealthAndChartsOfALinkedPeriod(ConsolePage console) {
    var page = console.open("#/?minutes=60");

    assertThat(page.locator(".stats")).containsText("3 of 3");
    // The nodes report the disk of the machine that runs the test.
    assertThat(page.locator("main")).containsText(Pattern.compile("Healthy|Only .* are free"));
    assertThat(console.role(AriaRole.RADIO, "1 h")).isChecked();
    assertThat(page.locator("figure canvas")).hasCount(6);
    var request =
        page.waitForRequest(
            sent -> sent.url().endsWith("history/series") && sent.postData().contains("900"),
            () -> console.role(AriaRole.RADIO, "15 min").check());
    assertTrue(request.response().ok());
    assertTrue(page.url().endsWith("#/?minutes=15"), page.url());
    console.checkAccessibility();
  }

  @Test
  @Soak
  void chartsTheWritesOfAClient(ConsolePage console, DynamoDbClient dynamo, Tables tables) {
    var table = tables.create("pk:S");
    var page = console.open("#/");
    for (int i = 0; i < 200; i++) {
      var item = Map.of("pk", AttributeValue.fromS("key-" + i));
      dynamo.putItem(put -> put.tableName(table).item(item));
      dynamo.getItem(get -> get.tableName(table).key(item));
    }

    assertThat(chart(page, "^Requests per second .* Writes: latest \\S+ peak [1-9]")).isVisible();
    assertThat(chart(page, "^Latency .* Write p99: latest \\d")).isVisible();
    console.screenshot("overview");
  }

  @Test
  @Soak
  void offersSampleDataUntilThereIsATable(ConsolePage console) {
    try (var empty = LocalStator.inMemory()) {
      var page = console.useEndpoint(empty.endpoint()).open("");
      assertThat(console.role(AriaRole.GROUP, "AWS CLI command"))
          .containsText("--endpoint-url " + empty.endpoint() + " ");
      console.checkAccessibility();
      console.screenshot("overview-empty");

      console.button("Load sample data").click();

      assertThat(console.heading("Get started")).isHidden();
      assertThat(page.locator(".toast")).containsText("sample");
    }
  }

  private static Locator chart(Page page, String description) {
    return page.getByRole(
        AriaRole.IMG, new Page.GetByRoleOptions().setName(Pattern.compile(description)));
  }
}
