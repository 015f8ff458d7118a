package dev.stator.api.console.security;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.stator.api.console.security.SecureConsole.call;
import static dev.stator.api.console.security.SecureConsole.press;
import static dev.stator.api.console.security.SecureConsole.signIn;
import static dev.stator.api.console.security.SecureConsole.submit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.authorization.SecureServer;
import dev.stator.api.authorization.User;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.testing.Await;
import dev.stator.testing.TestProcess;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Neither the command nor the console deletes a backup that the user has not confirmed. */
@InBrowser
@ExtendWith(SecureServer.Resolver.class)
class ScheduleChangesTest {
  private static final Pattern BACKUP_ID = Pattern.compile("/backup/([0-9a-f-]+)");

  private final SecureServer server;
  private final User user;

  ScheduleChangesTest(SecureServer server) {
    this.server = server;
    this.user = server.newUser();
  }

  @Test
  void aReusedNameDeletesNothingAndAChangeNamesWhatItDeletes(ConsolePage console) {
    String table = server.newTable();
    String other = server.newTable();
    user.setPolicy(User.allow("stator:*", "*"), User.allow("dynamodb:ListTables", "*"));
    String add = "add %s --every 1h --keep 1 --table %s".formatted(table, table);
    schedule(0, add);
    Await.until("the first schedule has run", () -> backups(table).size() == 1);
    String earlier = backups(table).getFirst();
    schedule(0, "remove " + table);
    schedule(0, add);
    try {
      Await.until("the second schedule has run", () -> backups(table).size() == 2);
      String own = backups(table).getLast();

      String refusal = schedule(1, "change " + table + " --every 1s");
      assertTrue(refusal.contains(own) && refusal.contains("--accept-data-loss"), refusal);
      assertFalse(refusal.contains(earlier), refusal);

      signIn(console, server, user, "#/backups/schedules");
      assertThat(console.row(table)).containsText("Every 1 h");
      console.button("Edit schedule " + table).click();
      schedule(0, "change " + table + " --keep 2");
      press(console, "Save");
      assertThat(console.dialog()).containsText("Someone else has changed");
      submit(console, "Cancel");
      assertThat(console.row(table)).containsText("2 backups");

      String list = call(console, "schedules/list", "{}");
      String revision = list.replaceAll(".*\"" + table + "\",\"revision\":\"([^\"]+).*", "$1");
      String unconfirmed =
          "{'name':'%s','revision':'%s','keepCount':1,'tables':['%1$s']}"
              .formatted(table, revision);
      String reply = call(console, "schedules/change", unconfirmed);
      assertTrue(reply.contains("have not confirmed"), reply);

      console.button("Edit schedule " + table).click();
      console.field("Keep at most").fill("1");
      console.field("Table").selectOption(other);
      press(console, "Save");
      assertThat(console.dialog().getByRole(AriaRole.TABLE)).containsText(own);
      submit(console, "Save and delete backups");
      assertThat(console.row(table)).containsText(table + ", " + other);

      schedule(0, "change " + table + " --every 2h --accept-data-loss");
      Await.until("the confirmed backup is deleted", () -> !backups(table).contains(own));
      assertTrue(backups(table).contains(earlier));
    } finally {
      schedule(0, "remove " + table);
    }
  }

  /** Returns the IDs of the complete backups, the oldest first. */
  private List<String> backups(String table) {
    return Pattern.compile("\\{[^{}]*\"AVAILABLE\"[^{}]*}")
        .matcher(user.admin().dynamo("ListBackups", "{'TableName':'" + table + "'}").body())
        .results()
        .flatMap(summary -> BACKUP_ID.matcher(summary.group()).results())
        .map(id -> id.group(1))
        .sorted()
        .toList();
  }

  private String schedule(int exitCode, String arguments) {
    var command = TestProcess.stator(("backup schedule " + arguments).split(" "));
    var result = TestProcess.run(server.stator().asAdministrator(command));
    assertEquals(exitCode, result.exitCode(), result.output());
    return result.output();
  }
}
