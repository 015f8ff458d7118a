package dev.stator.api.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawClient;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cleanup in a data directory that is used for a long time. */
@Slow
class OldDirectoryTest {
  private static final String TABLE = "{\"TableName\":\"Music\"}";

  @TempDir Path data;

  @Test
  void theBackupsOfADeletedTableExpireAndTtlWorksAfterAMonthAway() {
    try (var server = start()) {
      var client = new RawClient(server.endpoint());
      createTable(client);
      var added =
          TestProcess.run(
              TestProcess.stator(
                  client.commandLine("backup", "schedule", "add", "s", "--every=2s", "--keep=1")));
      assertEquals(0, added.exitCode(), added.output());
      Await.until("a backup exists", () -> backups(client).contains("AVAILABLE"));
      Await.until("the table is deleted", () -> client.call("DeleteTable", TABLE).status() == 200);
      Await.until("its backups have expired", () -> !backups(client).contains("Music"));
    }

    var node = data.resolve("node-a");
    assertTrue(Files.exists(node.resolve(RetentionClock.FILE)));
    long monthAgo = System.currentTimeMillis() - Duration.ofDays(30).toMillis();
    var clock = RetentionClock.open(node, /* fsync= */ false, System::nanoTime);
    clock.reset(monthAgo);
    clock.update(monthAgo);

    try (var server = start()) {
      var client = new RawClient(server.endpoint());
      createTable(client);
      client
          .call(
              "UpdateTimeToLive",
              """
              {"TableName":"Music","TimeToLiveSpecification":{"Enabled":true,"AttributeName":"t"}}
              """)
          .ok();
      client
          .call(
              "PutItem",
              """
              {"TableName":"Music","Item":{"k":{"S":"expired"},"t":{"N":"%d"}}}
              """
                  .formatted(System.currentTimeMillis() / 1_000))
          .ok();
      Await.until(
          "the item has expired", () -> client.call("Scan", TABLE).text().contains("\"Count\":0"));
      server.process().awaitOutput("because the hold is turned off");
    }
  }

  private LocalStator start() {
    return LocalStator.start(
        TestProcess.stator("local", "--port=0", "--single-node", "--data=" + data));
  }

  private static String backups(RawClient client) {
    var reply = client.call("ListBackups", "{}");
    reply.ok();
    return reply.text();
  }

  private static void createTable(RawClient client) {
    String request =
        """
        {"TableName":"Music","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
         "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}]}
        """;
    // The name is in use until an earlier table is gone.
    Await.until("the table is created", () -> client.call("CreateTable", request).status() == 200);
    Await.until(
        "the table is active",
        () -> client.call("DescribeTable", TABLE).text().contains("\"TableStatus\":\"ACTIVE\""));
  }
}
