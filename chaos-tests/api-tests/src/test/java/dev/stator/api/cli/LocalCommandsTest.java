package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.RouterRegistry;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client commands against a {@code stator local} on a free port, all without a locale. */
@Slow
class LocalCommandsTest {
  @TempDir static Path home;
  private static UserShell shell;
  private static LocalStator local;

  @BeforeAll
  static void start() throws Exception {
    shell = new UserShell(home);
    local =
        LocalStator.start(
            shell.command(
                """
                mkdir -p Zürich/lost+found
                echo 'data = "~/Zürich" # note' >conf
                export STATOR_ACCOUNT=111122223333
                exec stator local --config conf -sharedDb -port 0 --region eu-west-1 --expiry-interval-ms 50
                """));
    createTableWithStream("Cities");
    call("PutItem", ", 'Item': {'id': {'S': 'Zürich'}}");
  }

  private static String createTableWithStream(String table) {
    callOn(
        table,
        "CreateTable",
        """
        , 'BillingMode': 'PAY_PER_REQUEST',
        'KeySchema': [{'AttributeName': 'id', 'KeyType': 'HASH'}],
        'AttributeDefinitions': [{'AttributeName': 'id', 'AttributeType': 'S'}],
        'StreamSpecification': {'StreamEnabled': true, 'StreamViewType': 'KEYS_ONLY'}
        """);
    Await.until(
        "the table is active", () -> callOn(table, "DescribeTable", "").contains("\"ACTIVE\""));
    return table;
  }

  @AfterAll
  static void stop() {
    local.close();
    assertEquals(0, home.resolve(".stator/run").toFile().list().length);
  }

  @Test
  void tablesBelongToTheConfiguredAccountAndRegion() {
    String table = call("DescribeTable", "");
    assertTrue(table.contains("arn:aws:dynamodb:eu-west-1:111122223333:table/Cities"), table);
  }

  @Test
  void loadReadsBackWhatItWrote() throws IOException {
    shell.expect(
        "stator load --items 20 --workers 2 --verify --endpoint " + local.endpoint(), "equal 20");
  }

  @Test
  void adminCommandsFindTheServerByItsDirectory() throws IOException {
    shell.expect("stator trigger list --json --dir=~/Zürich", "\"triggers\"");
  }

  @Test
  void triggerFiltersAndCommandsKeepNonAsciiText() throws IOException {
    Path delivered = home.resolve("delivered");
    shell.expect(
        """
        AWS_ENDPOINT_URL=%s stator trigger add Cities --start TRIM_HORIZON \\
          --filter '{"dynamodb": {"Keys": {"id": {"S": ["Zürich"]}}}}' \\
          --command 'echo Grüße >draft && mv draft delivered'
        """
            .formatted(local.endpoint()),
        "Grüße");
    Await.until("the trigger has run", () -> Files.exists(delivered));
    assertEquals("Grüße\n", Files.readString(delivered));
  }

  /** Another user, and an earlier release, leave a trigger in the metadata but no approval. */
  @Test
  void aTriggerWithoutTheOwnersApprovalWaitsForItAndLosesNothing() throws Exception {
    String table = createTableWithStream("Unapproved");
    Path output = home.resolve("unapproved");
    var running = new RouterRegistry(home.resolve(".stator/run")).list().getFirst();
    try (var admin = new AdminClient(List.of(running.controlPlane()))) {
      var targets =
          List.of(
              new TriggerTarget.Command("cat >>" + output + " #\u001b[2K"),
              new TriggerTarget.Folder(output + "-files"));
      var names = new ArrayList<String>();
      for (var target : targets) {
        var spec =
            new TriggerSpec("111122223333", "eu-west-1", table, "", target, TriggerOptions.DEFAULT);
        names.add(admin.ask(client -> client.triggers().addPositioned(spec, null, _ -> {})).name());
      }
      callOn(table, "PutItem", ", 'Item': {'id': {'S': 'waiting'}}");
      String name = names.getFirst();
      shell.expect(
          "stator trigger list %s; ! stator trigger approve %s".formatted(table, name),
          "STOPPED",
          names.getLast() + " is stopped. The router's owner has not approved",
          "#<U+001B>[2K",
          "needs confirmation");
      assertFalse(Files.exists(output));

      shell.expect("stator trigger approve --yes " + name, "is approved");
      Await.until(
          "the record arrives",
          () -> Files.exists(output) && Files.readString(output).contains("waiting"));
      assertFalse(Files.exists(Path.of(output + "-files")));
    }
  }

  @Test
  void theOwnerNeedsNoStepAndGetsTheNextWriteAlsoWithAnotherHome() throws Exception {
    String table = createTableWithStream("Latest");
    callOn(table, "PutItem", ", 'Item': {'id': {'S': 'earlier'}}");
    String add = "stator trigger add %s --endpoint %s ".formatted(table, local.endpoint());
    shell.expect("HOME=/dev/null " + add + "--file elsewhere", "It runs in router");
    shell.expect(add + "--no-wait --command 'cat >>latest'");
    callOn(table, "PutItem", ", 'Item': {'id': {'S': 'later'}}");
    Path output = home.resolve("latest");
    Await.until(
        "the record arrives",
        () -> Files.exists(output) && Files.readString(output).contains("later"));
    assertFalse(Files.readString(output).contains("earlier"));
    Await.until("the file is written", () -> Files.exists(home.resolve("elsewhere")));
    assertPrivate(home.resolve("elsewhere"));
  }

  @Test
  void otherUsersCannotReadTheData() throws IOException {
    for (String role : List.of("router", "control-plane", "node-a")) {
      assertPrivate(home.resolve("Zürich").resolve(role));
    }
  }

  private static void assertPrivate(Path directory) throws IOException {
    assertEquals(
        "rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
  }

  @Test
  void streamTailUsesTheEndpointVariableAndPrintsUtf8() throws IOException {
    var command = shell.command("exec stator stream tail Cities --from-start");
    command.environment().put("AWS_ENDPOINT_URL_DYNAMODB", local.endpoint().toString());
    try (var tail = TestProcess.start(command)) {
      assertEquals("Zürich", tail.awaitOutput("Z.{1,2}rich").group());
    }
  }

  private static String call(String operation, String moreMembers) {
    return callOn("Cities", operation, moreMembers);
  }

  private static String callOn(String table, String operation, String moreMembers) {
    var client =
        new DynamoClient(
            HostPort.parseAll(local.endpoint().toString()), Await.TIMEOUT, Await.TIMEOUT);
    var reply =
        client.call(
            operation, ("{'TableName': '" + table + "'" + moreMembers + "}").replace('\'', '"'));
    assertTrue(reply.ok(), reply.body());
    return reply.body();
  }
}
