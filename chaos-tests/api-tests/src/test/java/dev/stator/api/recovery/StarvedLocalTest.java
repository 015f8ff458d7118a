package dev.stator.api.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import dev.stator.api.harness.RawClient;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A restarted {@code stator local} with a fifth of a core is slow, but fails no request. */
@Soak
@Isolated("other load would leave it less than its quota")
class StarvedLocalTest {
  private static final int TABLES = 15;
  private static final Duration LOAD = Duration.ofSeconds(30);

  @TempDir Path dir;

  @Test
  void everyPartitionKeepsItsFirstLeader() throws IOException {
    var _ = CpuQuota.parent();
    String port = Integer.toString(TestPorts.reserve());
    var command = TestProcess.stator("local", "--port", port, "--data=" + dir);
    try (var first = LocalStator.start(command)) {
      createTables(new RawClient(first.endpoint()));
    }

    try (var process = TestProcess.start(command);
        var _ = new CpuQuota(process.pid(), 0.2);
        var dynamo =
            TestClient.sdk(URI.create("http://127.0.0.1:" + port))
                .overrideConfiguration(c -> c.retryStrategy(retries -> retries.maxAttempts(1)))
                .build()) {
      long startNanos = System.nanoTime();
      Await.until(
          "the server is ready",
          Duration.ofMinutes(5),
          Duration.ofSeconds(1),
          () -> process.output().contains("Stator serves DynamoDB"));
      long readyNanos = System.nanoTime();
      int writes = 0;
      for (; writes < TABLES || System.nanoTime() - readyNanos < LOAD.toNanos(); writes++) {
        String table = "table" + writes % TABLES;
        var key = Map.of("pk", fromS("key" + writes));
        dynamo.putItem(put -> put.tableName(table).item(key));
        assertEquals(
            key, dynamo.getItem(get -> get.tableName(table).key(key).consistentRead(true)).item());
      }

      String log = process.output();
      System.out.printf(
          "%s%nready after %d s, %d writes%n",
          log, Duration.ofNanos(readyNanos - startNanos).toSeconds(), writes);
      var elected =
          Pattern.compile("was elected leader of (partition \\d+)")
              .matcher(log)
              .results()
              .map(match -> match.group(1))
              .toList();
      assertEquals(elected.stream().distinct().toList(), elected);
      assertEquals(
          List.of(),
          log.lines()
              .filter(line -> line.matches(".*(Lost leadership|resigned|node's clock).*"))
              .toList());
    }
  }

  private static void createTables(RawClient client) {
    for (int i = 0; i < TABLES; i++) {
      String name = "{\"TableName\":\"table" + i + "\"";
      assertEquals(200, client.call("CreateTable", TableRequests.create("table" + i, 2)).status());
      Await.until(
          "the table is active",
          () -> client.call("DescribeTable", name + "}").text().contains("\"ACTIVE\""));
    }
  }
}
