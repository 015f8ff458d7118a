package dev.stator.api.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testcontainers.StatorContainer;
import dev.stator.testing.Checkout;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Starts the command of the testing guide's Compose file, and uses Stator's commands with it. */
@Slow
class NamespaceCommandsTest {
  private static final Path EXAMPLES = Checkout.ROOT.resolve("deploy/examples/testing");

  @Test
  void commandsUseTheNamespaceOfTheVariable() throws Exception {
    String line =
        Files.readString(EXAMPLES.resolve("compose.yaml"))
            .replaceAll("(?s).*command: | /tables\n.*", "");
    var command = TestProcess.stator(line.split(" "));
    command
        .command()
        .addAll(
            List.of(
                EXAMPLES.resolve("tables").toString(), "--port=0", "--strict-rules=item-counts"));
    try (var server = LocalStator.start(command)) {
      run(server, "one", "sql", "-e", "INSERT INTO Orders VALUE {'id': 'added'}");
      String rows = run(server, "", "sql", "-e", "SELECT id FROM Orders");
      assertTrue(rows.contains("first") && !rows.contains("added"), rows);
      String status = run(server, "one", "cache", "status", "Orders");
      assertTrue(status.contains("Orders"), status);
      String set = run(server, "one", "fault", "set", "throttle", "--count", "2");
      assertTrue(set.contains("(access key one, 2 requests)"), set);

      assertEquals(0, itemCount(server, "two"));
      assertEquals(0, itemCount(server, "three"));
      run(server, "two", "end-delays");
      assertEquals(1, itemCount(server, "two"));
      assertEquals(0, itemCount(server, "three"));
      containerOf(server).endDelays("three");
      assertEquals(1, itemCount(server, "three"));
    }
  }

  /** Returns a container that is never started, and calls the server instead. */
  private static StatorContainer containerOf(LocalStator server) {
    return new StatorContainer("stator:0.6.0") {
      @Override
      public URI getEndpoint() {
        return server.endpoint();
      }
    };
  }

  private static long itemCount(LocalStator server, String namespace) {
    try (var dynamo =
        DynamoDbClient.builder()
            .endpointOverride(server.endpoint())
            .region(Region.US_EAST_1)
            .credentialsProvider(() -> AwsBasicCredentials.create(namespace, "test"))
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .build()) {
      return dynamo.describeTable(request -> request.tableName("Orders")).table().itemCount();
    }
  }

  private static String run(LocalStator server, String namespace, String... arguments) {
    var command = TestProcess.stator(arguments);
    command.command().add("--endpoint=" + server.endpoint());
    command.environment().put("STATOR_NAMESPACE", namespace);
    var result = TestProcess.run(command);
    assertEquals(0, result.exitCode(), result.output());
    return result.output();
  }
}
