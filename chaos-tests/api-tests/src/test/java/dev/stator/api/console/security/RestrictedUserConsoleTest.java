package dev.stator.api.console.security;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.stator.api.console.security.SecureConsole.MARKUP;
import static dev.stator.api.console.security.SecureConsole.call;
import static dev.stator.api.console.security.SecureConsole.navigation;
import static dev.stator.api.console.security.SecureConsole.press;
import static dev.stator.api.console.security.SecureConsole.review;
import static dev.stator.api.console.security.SecureConsole.signIn;
import static dev.stator.api.console.security.SecureConsole.submit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.authorization.Caller;
import dev.stator.api.authorization.SecureServer;
import dev.stator.api.authorization.User;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.testing.ExtendedInSoak;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a user with few permissions sees, and the downloads of her results. */
@InBrowser
@ExtendWith(SecureServer.Resolver.class)
@ExtendedInSoak
class RestrictedUserConsoleTest {
  private static final String NUMBER = "12345678901234567890123456789012345678";

  @Test
  void sheLandsOnHerTableAndIsToldWhichConditionFailed(ConsolePage console, SecureServer server)
      throws IOException {
    var table = server.newTable();
    var other = server.newTable();
    var user = server.newUser();
    user.setPolicy(
        User.allow("dynamodb:DescribeTable", SecureServer.arn(table)),
        User.allow("dynamodb:DescribeTable", SecureServer.arn(other) + "*"),
        """
        {'Effect':'Allow','Action':['dynamodb:Query','dynamodb:PartiQLSelect'],'Resource':'%s',
         'Condition':{'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'mine'}}}
        """
            .formatted(SecureServer.arn(table)));
    putItems(user.admin(), table, 12, "=1+1" + MARKUP);

    signIn(console, server, user, "#/");
    assertThat(console.row(table)).containsText("Active");
    assertThat(navigation(console)).hasText(new String[] {"Tables", "PartiQL"});
    assertThat(console.row(other)).hasCount(0);
    assertThat(console.link("Create table")).hasCount(0);
    review(console, "restricted-tables");
    console.field("Table name").fill(other);
    console.button("Open").click();
    var page = console.page();
    assertThat(page.getByText(SecureServer.arn(other))).not().hasCount(0);
    assertThat(console.role(AriaRole.TAB, "Triggers")).hasCount(0);
    console.role(AriaRole.TAB, "Items").click();
    assertThat(console.role(AriaRole.RADIO, "Query")).isChecked();
    review(console, "restricted-items");

    console.open("#/tables/" + table + "/items?mode=query&pk=mine&size=10");
    console.button("Download").click();
    review(console, "download");
    var loaded = download(console, "Download", table + "-page-1.jsonl");
    assertEquals(10, loaded.size());
    assertTrue(loaded.getFirst().contains("\"n\":{\"N\":\"" + NUMBER), loaded.getFirst());
    console.button("Download").click();
    console.field("All pages").check();
    console.field("CSV").check();
    var all = download(console, "Download", table + ".csv");
    assertEquals(13, all.size());
    assertEquals("\uFEFFp (S),s (N),n (N),text (S)", all.getFirst());
    assertEquals("mine,11,'" + NUMBER + ",\"'=1+1" + MARKUP + "\"", all.getLast());

    console.open("#/partiql?statement=SELECT * FROM " + table + " WHERE p = 'yours'");
    console.button("Run").click();
    assertThat(page.getByRole(AriaRole.ALERT))
        .containsText("only with a condition on dynamodb:LeadingKeys");
    assertThat(page.getByRole(AriaRole.ALERT)).not().containsText("for a policy that allows");
    review(console, "restricted-condition");
    for (var name : List.of("schedules/list", "archives/list", "aws/iam/ListUsers")) {
      assertTrue(call(console, name, "{}").contains("AccessDeniedException"), name);
    }
  }

  @Test
  @Soak
  void aTablesOwnPolicyIsEnough(ConsolePage console, SecureServer server) {
    var table = server.newTable();
    var user = server.newUser();
    signIn(console, server, user, "#/");
    assertThat(console.heading("No permissions")).isVisible();
    assertThat(navigation(console)).hasCount(0);
    review(console, "no-permissions");

    var policy =
        """
        {'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':'dynamodb:DescribeTable',\
        'Resource':'%s','Principal':{'AWS':'arn:aws:iam::000000000000:user/%s'}}}\
        """
            .formatted(SecureServer.arn(table), user.name());
    var request =
        "{'ResourceArn':'%s','Policy':'%s'}"
            .formatted(SecureServer.arn(table), policy.replace("'", "\\'"));
    user.admin().dynamo("PutResourcePolicy", request).ok();
    console.page().reload();
    assertThat(console.row(table)).containsText("Active");
    assertThat(navigation(console)).hasText(new String[] {"Tables"});
  }

  @Test
  @Soak
  void aFailedDownloadContinuesWithoutGapsOrDuplicates(ConsolePage console, SecureServer server)
      throws IOException {
    var table = server.newTable();
    var user = server.newUser();
    user.setPolicy(User.allow("dynamodb:PartiQLSelect", SecureServer.arn(table)));
    putItems(user.admin(), table, 25, "x".repeat(100_000));
    signIn(console, server, user, "#/partiql?table=" + table);
    console.button("Run").click();
    console.button("Download").click();
    console.field("All pages").check();
    var page = console.page();
    page.route("**/ExecuteStatement", RestrictedUserConsoleTest::throttleLaterPages);
    press(console, "Download");
    assertThat(console.dialog()).containsText("The download is incomplete");
    assertThat(console.dialog()).containsText("Slow down");
    review(console, "download-incomplete");

    page.unroute("**/ExecuteStatement");
    var lines = download(console, "Continue", "result.jsonl");
    assertEquals(
        IntStream.range(0, 25).mapToObj(Integer::toString).toList(),
        lines.stream().map(line -> line.replaceAll(".*\"s\":\\{\"N\":\"(\\d+).*", "$1")).toList());
  }

  private static void throttleLaterPages(Route route) {
    if (route.request().postData().contains("NextToken")) {
      var error = "{\"__type\":\"ThrottlingException\",\"message\":\"Slow down\"}";
      route.fulfill(new Route.FulfillOptions().setStatus(400).setBody(error));
    } else {
      route.resume();
    }
  }

  private static void putItems(Caller admin, String table, int count, String text) {
    var puts =
        IntStream.range(0, count)
            .mapToObj(i ->
                "{'PutRequest':{'Item':{'p':{'S':'mine'},'s':{'N':'%d'},'n':{'N':'%s'},'text':{'S':'%s'}}}}"
                    .formatted(i, NUMBER, text))
            .toList();
    admin.dynamo("BatchWriteItem", "{'RequestItems':{'%s':%s}}".formatted(table, puts)).ok();
  }

  private static List<String> download(ConsolePage console, String button, String fileName)
      throws IOException {
    var download = console.page().waitForDownload(() -> submit(console, button));
    assertEquals(fileName, download.suggestedFilename());
    return Files.readAllLines(download.path());
  }
}
