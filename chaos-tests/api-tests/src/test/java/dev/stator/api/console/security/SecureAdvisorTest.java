package dev.stator.api.console.security;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.api.harness.RawClient;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The advisor on a secure server that has its own price file. */
@InBrowser
@Soak
class SecureAdvisorTest {
  private static final String TABLE =
      """
      {"TableName": "Orders", "BillingMode": "PAY_PER_REQUEST",
       "KeySchema": [{"AttributeName": "pk", "KeyType": "HASH"}],
       "AttributeDefinitions": [{"AttributeName": "pk", "AttributeType": "S"}]}
      """;

  @Test
  void pageAndCommandUseAnEditedPriceFile(ConsolePage console, @TempDir Path directory)
      throws IOException {
    String prices = TestProcess.run(TestProcess.stator("advise", "--print-prices")).output();
    var file = Files.writeString(directory.resolve("prices.conf"), prices + "tax = 19\n");
    try (var server = LocalStator.secure("--console-prices", file.toString())) {
      var page = console.useEndpoint(server.endpoint()).open("#/advisor");
      console.field("Access key ID").fill(server.accessKeyId());
      console.field("Secret access key").fill(server.secretAccessKey());
      console.button("Sign in").click();
      assertThat(page.getByText("No findings")).isVisible();
      console.screenshot("advisor-empty");

      console.role(AriaRole.TAB, "Cost on DynamoDB").click();
      assertThat(page.getByText("line " + (prices.lines().count() + 1) + ": unknown name"))
          .isVisible();

      Files.writeString(
          file,
          prices.replaceFirst("standard.provisioned-read = .*", "standard.provisioned-read = 1"));
      writeLargeItem(server);
      Await.until(
          "the item is reported",
          () ->
              page.waitForResponse("**/advisor/report", () -> console.button("Refresh").click())
                  .text()
                  .contains("\"writeUnitsPerSecond\" : 390"));
      // One read unit for 730 hours, and 558 write units for 390 a second
      assertThat(console.row("Orders")).containsText("$994");

      var command = TestProcess.stator("advise", "Orders", "--json", "--prices", file.toString());
      var result = TestProcess.run(server.asAdministrator(command));
      System.out.print(result.output());
      assertEquals(0, result.exitCode(), result.output());
      assertTrue(result.output().contains("\"kind\" : \"large-item\""), result.output());
      assertTrue(result.output().contains("\"autoScaled\" : 994"), result.output());
    }
  }

  private static void writeLargeItem(LocalStator server) {
    var client =
        new RawClient(
            server.endpoint(),
            "us-east-1",
            ClientSecurity.administrator(server.securityDirectory()));
    assertEquals(200, client.call("CreateTable", TABLE).status());
    String put =
        """
        {"TableName": "Orders", "Item": {"pk": {"S": "a"}, "text": {"S": "%s"}}}
        """
            .formatted("x".repeat(389 * 1024));
    Await.until("the item is written", () -> client.call("PutItem", put).status() == 200);
  }
}
