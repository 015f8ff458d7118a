package dev.stator.api.console.security;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.stator.api.console.security.SecureConsole.call;
import static dev.stator.api.console.security.SecureConsole.press;
import static dev.stator.api.console.security.SecureConsole.review;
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
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Backup schedules and point-in-time archives on a secure server. */
@InBrowser
@Soak
@ExtendWith(SecureServer.Resolver.class)
class BackupSchedulesConsoleTest {
  private static final String VIEW = User.allow("stator:ViewStatus", "*");
  private static final String MANAGE = User.allow("stator:ManageBackupSchedules", "*");

  @Test
  void createsChangesAndDeletesASchedule(ConsolePage console, SecureServer server) {
    var table = server.newTable();
    var user = server.newUser();
    user.setPolicy(VIEW, MANAGE);
    signIn(console, server, user, "#/backups/schedules");
    console.button("Create schedule").click();
    console.field("Schedule name").fill(table);
    assertThat(console.field("The whole cluster")).isDisabled();
    assertThat(console.field("Each table")).isChecked();
    assertThat(console.dialog()).containsText("stator backup schedule add NAME --cluster");
    console.field("Chosen tables").check();
    console.field("Table").fill(table);
    console.button("Add table").click();
    console.field("At an interval, starting now").check();
    review(console, "schedule-form");
    submit(console, "Save");
    assertThat(console.row(table)).containsText("Every 6 h");
    console.button("Runs of " + table).click();
    assertThat(console.dialog()).containsText("Succeeded");
    assertThat(console.dialog()).containsText("Available");
    review(console, "schedule-runs");
    submit(console, "Close dialog");

    console.button("Edit schedule " + table).click();
    var second = server.newTable();
    console.field("Table").fill(second);
    console.field("Keep at most").fill("3");
    press(console, "Save");
    assertThat(console.dialog()).containsText("permanently deletes 1 backup");
    assertThat(console.dialog().getByRole(AriaRole.TABLE)).containsText(table);
    review(console, "schedule-confirmation");
    submit(console, "Save and delete backups");
    assertThat(console.row(table)).containsText(second);
    assertThat(console.row(table)).containsText("3 backups, up to 30 d");
    review(console, "schedules");
    var stale = "{'name':'%s','revision':'old','keepCount':1}".formatted(table);
    assertTrue(call(console, "schedules/change", stale).contains("Someone else has changed"));

    var archives = call(console, "archives/list", "{}");
    assertTrue(archives.contains("\"error\":null"), archives);

    console.button("Delete schedule " + table).click();
    submit(console, "Delete schedule");
    assertThat(console.row(table)).hasCount(0);
  }

  @Test
  void aScheduleOfClusterBackupsIsReadOnly(ConsolePage console, SecureServer server) {
    var user = server.newUser();
    user.setPolicy(VIEW, MANAGE);
    schedule(server, "add", "whole", "--cluster", "--daily", "03:00", "--keep", "7");
    try {
      signIn(console, server, user, "#/backups/schedules");
      assertThat(console.row("whole").getByRole(AriaRole.BUTTON)).hasCount(1);
      assertThat(console.page().getByText("stator backup schedule remove NAME")).isVisible();
      review(console, "schedules-read-only");
      for (var name : List.of("change", "remove")) {
        var reply =
            call(console, "schedules/" + name, "{'name':'whole','cluster':true,'keepCount':1}");
        assertTrue(reply.contains("needs an administrator's certificate"), reply);
      }
    } finally {
      schedule(server, "remove", "whole");
    }
  }

  @Test
  void listsAManualClusterBackupAndTheItemsOfTableBackups(
      ConsolePage console, SecureServer server) {
    var table = server.newTable();
    var user = server.newUser();
    var name = "{'TableName':'" + table + "'";
    user.admin().dynamo("PutItem", name + ",'Item':{'p':{'S':'a'},'s':{'N':'1'}}}").ok();
    user.admin().dynamo("CreateBackup", name + ",'BackupName':'one-item'}").ok();
    var created =
        TestProcess.run(
            server.stator().asAdministrator(TestProcess.stator("cluster", "backup", "create")));
    assertEquals(0, created.exitCode(), created.output());
    String id = created.output().replaceAll("(?s).* as ([\\w-]+)\\..*", "$1");

    user.setPolicy(VIEW);
    signIn(console, server, user, "#/backups");
    assertThat(console.row(id)).containsText("Available");
    assertThat(console.row("Cluster backup")).containsText("Succeeded");
    review(console, "cluster-backups");
    assertEquals("{\"items\":{}}", call(console, "backups/counts", "{}"));

    user.setPolicy(User.allow("dynamodb:*", "*"));
    console.open("#/backups/tables?filter=" + table).reload();
    assertThat(console.row("one-item").locator("th, td").nth(4)).hasText("1");
    assertFalse(call(console, "tables/jobs", "{}").contains("CLUSTER_BACKUP"));
    review(console, "backup-counts");
  }

  private static void schedule(SecureServer server, String... arguments) {
    var command = Stream.concat(Stream.of("backup", "schedule"), Stream.of(arguments));
    var result =
        TestProcess.run(
            server.stator().asAdministrator(TestProcess.stator(command.toArray(String[]::new))));
    assertEquals(0, result.exitCode(), result.output());
  }

  @Test
  void restoresTheArchiveOfADeletedTableAndNotItsSuccessor(
      ConsolePage console, SecureServer server) {
    var table = server.newTable();
    var user = server.newUser();
    user.setPolicy(VIEW, User.allow("dynamodb:*", "*"));
    var admin = user.admin();
    var name = "{'TableName':'" + table + "'";
    var pitr = name + ",'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}";
    admin.dynamo("UpdateContinuousBackups", pitr).ok();
    admin.dynamo("PutItem", name + ",'Item':{'p':{'S':'old'},'s':{'N':'1'}}}").ok();
    admin.dynamo("DeleteTable", name + "}").ok();
    var create =
        name
            + ",'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],"
            + "'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}]}";
    Await.until("the name is free", () -> admin.dynamo("CreateTable", create).status() == 200);
    Await.until("PITR is on", () -> admin.dynamo("UpdateContinuousBackups", pitr).status() == 200);

    signIn(console, server, user, "#/backups/archives?filter=" + table);
    assertThat(console.row(table)).hasCount(2);
    review(console, "archives");
    console.row("Table deleted").getByRole(AriaRole.BUTTON).click();
    console.field("New table name").fill(table + "-old");
    console.field("An earlier time").check();
    console.field("Date and time").fill("2020-01-01T00:00");
    assertThat(console.dialog()).containsText("Choose one of the restorable times");
    review(console, "archive-restore");
    console.dialog().getByRole(AriaRole.RADIO).first().check();
    submit(console, "Restore");
    var scan = "{'TableName':'" + table + "-old'}";
    Await.until(
        "the item is restored", () -> admin.dynamo("Scan", scan).body().contains("\"old\""));
  }
}
