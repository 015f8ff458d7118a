package dev.stator.api.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.differential.Dynalite;
import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** The scan and the comparison against an independent implementation, which has no streams. */
@Soak
@Conformance
class MigrateFromDynaliteTest {
  @Test
  void copiesATableByScanning(
      DynamoDbClient dynamo, RawClient raw, Tables tables, @TempDir Path directory)
      throws IOException {
    try (var dynalite = Dynalite.start();
        var client = TestTable.connect(dynalite.endpoint().toString())) {
      var target = new TestTable(dynamo, tables.newName());
      var source = new TestTable(client, target.name()).create(_ -> {});
      source.fill(200);
      source.put(1, "x".repeat(400_000));
      source.put(2, "v", AttributeValue.fromM(Map.of("n", AttributeValue.fromN("1.50e3"))));

      String output =
          new MigrateRun(
                  raw.commandLine(
                      source.name(),
                      "--scan-only",
                      "--source-endpoint=" + dynalite.endpoint(),
                      "--state=" + directory.resolve("state.json")))
              .expectExit(0);

      assertTrue(output.contains("The tables are equal: 200 items"), output);
      assertEquals(source.items(), target.items());
    }
  }
}
