package dev.stator.client.data.migrate;

import dev.stator.client.HostPort;
import dev.stator.client.data.migrate.state.StateFile;
import dev.stator.client.data.migrate.table.RemoteTable;
import dev.stator.client.support.progress.Progress;
import dev.stator.client.support.table.Endpoints;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** A migration between two fake tables. By default it cuts over without a comparison. */
abstract class FakeMigration {
  @TempDir Path directory;

  final FakeClock clock = new FakeClock();
  final FakeTable target = new FakeTable(false, clock);
  final MigrationOptions options = new MigrationOptions();
  final StringWriter log = new StringWriter();
  FakeTable source = new FakeTable(true, clock);

  static final class Crash extends RuntimeException {}

  @BeforeEach
  void configure() {
    options.cutOver = true;
    options.noCompare = true;
    options.quietSeconds = 0;
    options.workers = 2;
    options.readRate = 1_000_000L;
  }

  Summary migrate() throws IOException, InterruptedException {
    return migrate(source, source.stream);
  }

  Summary migrate(DynamoDbClient table, DynamoDbStreamsClient stream)
      throws IOException, InterruptedException {
    try (var progress = Progress.withTimestamps(new PrintWriter(log), false);
        var file = StateFile.open(directory.resolve("state"))) {
      return migration(table, stream, progress).run(file);
    }
  }

  Summary compareOnly() throws InterruptedException {
    try (var progress = Progress.withTimestamps(new PrintWriter(log), false)) {
      return migration(source, source.stream, progress).compareOnly();
    }
  }

  private Migration migration(DynamoDbClient table, DynamoDbStreamsClient stream, Progress progress)
      throws InterruptedException {
    return new Migration(
        new MigrationSetup(
            new RemoteTable(endpoints("source", table), "table"),
            endpoints("stream", stream),
            new RemoteTable(endpoints("target", target), "table"),
            endpoints("stream", target.stream),
            options,
            progress,
            clock));
  }

  static <C extends SdkClient> Endpoints<C> endpoints(String role, C client) {
    return new Endpoints<>(role, List.of(new HostPort("127.0.0.1", 1)), _ -> client, _ -> {});
  }
}
