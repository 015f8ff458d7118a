package dev.stator.api.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.api.harness.RawClient;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.proto.json.JsonMappers;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ExportStatus;
import software.amazon.awssdk.services.dynamodb.model.InvalidRestoreTimeException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableNotFoundException;

/** Real servers with the archives of several clusters, damaged objects and an outage. */
@Soak
class SharedStoreTest {
  private static final String ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/Orders";

  @TempDir Path directory;

  @Test
  void aNewClusterListsTheArchivesAndMustChooseBetweenThem() throws IOException {
    String production = runAndLose("production");
    String staging = runAndLose("staging");

    try (var server = start();
        var pitr = PitrClient.connect(server.endpoint())) {
      String list = stator(server, 0, "backup", "list");
      assertTrue(list.contains(production) && list.contains(staging), list);
      var ambiguous =
          assertThrows(
              DynamoDbException.class,
              () -> pitr.restore("Any", r -> r.sourceTableArn(ARN).useLatestRestorableTime(true)));
      assertContains("ambiguous", ambiguous.getMessage());
      assertContains(ARN + "/cluster/" + production, ambiguous.getMessage());
      assertContains(
          ARN + "/cluster/" + staging,
          assertThrows(
                  TableNotFoundException.class,
                  () ->
                      pitr.restore(
                          "Any", r -> r.sourceTableName("Orders").useLatestRestorableTime(true)))
              .getMessage());
      assertContains(
          "--source-cluster",
          stator(server, 1, "backup", "restore", "Orders", "Any", "--time", "latest"));

      assertEquals(
          Set.of("production"),
          pitr.restore(
              "ByApi",
              r -> r.sourceTableArn(ARN + "/cluster/" + production).useLatestRestorableTime(true)));
      var archive = archives(server).get(0);
      assertEquals(production, archive.path("clusterId").asText());
      String time = archive.at("/windows/0/to").asText();
      assertContains(
          "Restored 1 item",
          stator(
              server,
              0,
              "backup",
              "restore",
              "Orders",
              "ByCommand",
              "--time",
              time,
              "--source-cluster",
              production.substring(0, 8)));
      assertEquals(
          "production",
          pitr.dynamo()
              .scan(r -> r.tableName("ByCommand").consistentRead(true))
              .items()
              .getFirst()
              .get("id")
              .s());
      assertContains("intact", stator(server, 0, "backup", "verify", archive.path("id").asText()));

      assertContains(
          "/cluster/" + staging,
          assertThrows(TableNotFoundException.class, () -> export(pitr, ARN)).getMessage());
      String export = export(pitr, ARN + "/cluster/" + staging);
      Await.until(
          "the export ends",
          () ->
              pitr.dynamo()
                      .describeExport(r -> r.exportArn(export))
                      .exportDescription()
                      .exportStatus()
                  != ExportStatus.IN_PROGRESS);
      assertEquals(
          1,
          pitr.dynamo().describeExport(r -> r.exportArn(export)).exportDescription().itemCount());
    }
  }

  @Test
  void damageIsFoundByARestoreAndInTheBackground() throws IOException {
    try (var server = start();
        var pitr = PitrClient.connect(server.endpoint())) {
      pitr.create("Orders");
      pitr.put("Orders", "first", "");
      String backup =
          pitr.dynamo()
              .createBackup(r -> r.tableName("Orders").backupName("one"))
              .backupDetails()
              .backupArn();
      pitr.update("Orders", true, null);
      var early = pitr.awaitLatest("Orders", Instant.EPOCH).latestRestorableDateTime();
      var base = largestRowFile("pitr");
      flip(base);

      assertThrows(
          ResourceNotFoundException.class,
          () -> pitr.restore("Failed", r -> r.sourceTableName("Orders").restoreDateTime(early)));
      var refused =
          assertThrows(
              InvalidRestoreTimeException.class,
              () ->
                  pitr.restore("Refused", r -> r.sourceTableName("Orders").restoreDateTime(early)));
      assertContains(base.toString(), refused.getMessage());
      awaitFinding(server, "archive is damaged", true);
      assertTrue(
          pitr.awaitLatest("Orders", pitr.put("Orders", "second", ""))
              .earliestRestorableDateTime()
              .isAfter(early));
      assertEquals(
          Set.of("first", "second"),
          pitr.restore("New", r -> r.sourceTableName("Orders").useLatestRestorableTime(true)));
      String id = archives(server).get(0).path("id").asText();
      assertContains("DAMAGED", stator(server, 0, "backup", "list"));
      flip(base);
      awaitFinding(server, "archive is damaged or incomplete", true);
      stator(server, 0, "backup", "verify", id);
      awaitFinding(server, "archive is damaged", false);
      assertEquals(
          Set.of("first"),
          pitr.restore("Repaired", r -> r.sourceTableName("Orders").restoreDateTime(early)));

      var file = largestRowFile("backups");
      var moved = Files.move(file, directory.resolve("moved"));
      stator(server, 0, "cluster", "settings", "set", "backup.verify-interval", "1s");
      awaitFinding(server, "The backup is damaged", true);
      awaitStatus(pitr, backup, "DAMAGED");
      assertContains(file + " is missing", stator(server, 0, "backup", "describe", "one"));
      Files.move(moved, file);
      awaitFinding(server, "The backup is damaged", false);
      awaitStatus(pitr, backup, "AVAILABLE");

      stator(server, 0, "cluster", "backup", "create");
      var copy = largestRowFile("cluster-backups");
      flip(copy);
      awaitFinding(server, "The cluster backup is damaged", true);
      assertContains(copy + " is corrupt", stator(server, 0, "cluster", "backup", "list"));
      flip(copy);
      awaitFinding(server, "The cluster backup is damaged", false);
      assertFalse(stator(server, 0, "cluster", "backup", "list").contains("DAMAGED"));
    }
  }

  @Test
  void aTableThatIsDeletedWhileTheStoreIsDownKeepsItsLastChanges() throws IOException {
    var keys = SecurityDirectory.create(directory.resolve("keys")).path();
    try (var server =
        LocalStator.inMemory(
            "--object-store", store().toString(), "--security-dir", keys.toString())) {
      var client =
          new RawClient(server.endpoint(), "us-east-1", ClientSecurity.administrator(keys));
      String table = "{\"TableName\":\"Orders\"";
      client
          .call(
              "CreateTable",
              table
                  + """
                  ,"BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                  "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}\
                  """)
          .ok();
      Await.until(
          "PITR is enabled",
          () ->
              client
                  .call(
                      "UpdateContinuousBackups",
                      table
                          + ",\"PointInTimeRecoverySpecification\":{\"PointInTimeRecoveryEnabled\":true}}")
                  .text()
                  .contains("Latest"));

      var away = Files.move(store(), directory.resolve("away"));
      client.call("PutItem", table + ",\"Item\":{\"id\":{\"S\":\"during the outage\"}}}").ok();
      client.call("DeleteTable", table + "}").ok();
      Await.until(
          "the table is gone", () -> client.call("DescribeTable", table + "}").status() == 400);
      String list = "{\"BackupType\":\"SYSTEM\"}";
      assertFalse(client.call("ListBackups", list).text().contains("Orders"));
      Files.move(away, store());

      Await.until(
          "the backup is listed", () -> client.call("ListBackups", list).text().contains("Orders"));
      String arn =
          JsonMappers.standard()
              .readTree(client.call("ListBackups", list).text())
              .at("/BackupSummaries/0/BackupArn")
              .asText();
      client
          .call(
              "RestoreTableFromBackup",
              "{\"TargetTableName\":\"Copy\",\"BackupArn\":\"" + arn + "\"}")
          .ok();
      String scan = "{\"TableName\":\"Copy\",\"ConsistentRead\":true}";
      Await.until("the table is restored", () -> client.call("Scan", scan).status() == 200);
      assertContains("during the outage", client.call("Scan", scan).text());
    }
  }

  /** Archives a table with one item, and returns the ID of its cluster. */
  private String runAndLose(String item) throws IOException {
    var clusters = store().resolve("archive/pitr/clusters");
    var before = names(clusters);
    try (var server = start();
        var pitr = PitrClient.connect(server.endpoint())) {
      pitr.create("Orders");
      pitr.update("Orders", true, null);
      pitr.awaitLatest("Orders", Instant.EPOCH);
      pitr.awaitLatest("Orders", pitr.put("Orders", item, ""));
    }
    return names(clusters).stream().filter(name -> !before.contains(name)).findAny().orElseThrow();
  }

  private static List<String> names(Path directory) {
    return List.of(Objects.requireNonNullElse(directory.toFile().list(), new String[0]));
  }

  private Path store() {
    return directory.resolve("store");
  }

  private LocalStator start() {
    return LocalStator.inMemory("--object-store", store().toString());
  }

  private Path largestRowFile(String part) throws IOException {
    try (var paths = Files.walk(store().resolve("archive").resolve(part))) {
      return paths
          .filter(path -> path.toString().endsWith(".rows"))
          .max(Comparator.comparingLong(path -> path.toFile().length()))
          .orElseThrow();
    }
  }

  private static void flip(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  private static String export(PitrClient pitr, String arn) {
    return pitr.dynamo()
        .exportTableToPointInTime(r -> r.tableArn(arn).s3Bucket("exports"))
        .exportDescription()
        .exportArn();
  }

  private static void awaitStatus(PitrClient pitr, String arn, String status) {
    Await.until(
        "the backup is " + status,
        () ->
            status.equals(
                pitr.dynamo()
                    .describeBackup(r -> r.backupArn(arn))
                    .backupDescription()
                    .backupDetails()
                    .backupStatusAsString()));
  }

  /** Requires a finding to appear in the health report, or to clear, within a minute. */
  private static void awaitFinding(LocalStator server, String text, boolean shown) {
    Await.until(
        "the finding '" + text + "' is " + (shown ? "shown" : "cleared"),
        Duration.ofSeconds(60),
        Duration.ofMillis(200),
        () -> {
          JsonNode report;
          try (var in = server.endpoint().resolve("/console/status.json").toURL().openStream()) {
            report = JsonMappers.standard().readTree(in).path("health");
          }
          return report.has("findings")
              && report.path("findings").findValuesAsText("message").stream()
                      .anyMatch(each -> each.contains(text))
                  == shown;
        });
  }

  private static JsonNode archives(LocalStator server) throws IOException {
    return JsonMappers.standard()
        .readTree(stator(server, 0, "backup", "list", "--json"))
        .path("archives");
  }

  private static String stator(LocalStator server, int exitCode, String... arguments) {
    var result =
        TestProcess.run(
            TestProcess.stator(new RawClient(server.endpoint()).commandLine(arguments)));
    System.out.print(result.output());
    assertEquals(exitCode, result.exitCode(), result.output());
    return result.output();
  }

  private static void assertContains(String expected, @Nullable String text) {
    assertTrue(String.valueOf(text).contains(expected), text);
  }
}
