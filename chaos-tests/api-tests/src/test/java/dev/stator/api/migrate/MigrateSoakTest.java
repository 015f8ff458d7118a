package dev.stator.api.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.client.TableArgument;
import dev.stator.client.data.migrate.state.MigrationState;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.key.Keyspace;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A migration to another cluster and back that is killed in each phase, while the tables split. */
@Soak
class MigrateSoakTest {
  private static final int SMALL_ITEMS = 2_000;
  private static final int LARGE_ITEMS = 20;

  @TempDir private Path directory;

  @Test
  void survivesKillsAndSplitsUnderWrites() throws IOException {
    try (var from = ThrowawayCluster.start(ClusterSpec.standard(1, 3, 1, null));
        var to = ThrowawayCluster.start(ClusterSpec.standard(1, 3, 1, null));
        var sourceClient = TestTable.connect(from.routers().first().url());
        var targetClient = TestTable.connect(to.routers().first().url())) {
      var source = new TestTable(sourceClient, "Music").create(_ -> {});
      var target = new TestTable(targetClient, "Music");
      source.fill(SMALL_ITEMS);
      putLargeItems(source, "a");

      try (var _ = new RandomWriter(source, SMALL_ITEMS)) {
        try (var scanning =
            TestProcess.start(migrate(from, to, "--enable-stream", "--read-rate=20"))) {
          scanning.awaitOutput("Scanning in");
          Await.until("the scan saves progress", () -> state().copiedItems() > 0);
          scanning.kill();
        }
        assertTrue(state().finishedSegments() < state().segments().size());
        split(from);
        putLargeItems(source, "b");

        try (var following = TestProcess.start(migrate(from, to))) {
          following.awaitOutput("Applying the stream");
          Await.until("the stream saves progress", () -> state().appliedChanges() > 0);
          split(from);
          following.awaitOutput("stream: [\\d,]+ changes applied, lag [\\d.]+ s");
          following.kill();
          System.out.print(following.output());
        }
        split(from);
        source.delete(SMALL_ITEMS);
      }

      var result =
          TestProcess.run(migrate(from, to, "--cut-over", "--keep-way-back", "--quiet-period=1"));
      System.out.print(result.output());
      assertEquals(0, result.exitCode(), result.output());
      assertTrue(source.items().equals(target.items()), "The tables differ");
      assertEquals(7, state().shards().size(), "One shard, and two more for each split");

      try (var _ = new RandomWriter(target, SMALL_ITEMS)) {
        split(to);
        try (var reversing = TestProcess.start(migrate(from, to, "--reverse"))) {
          Await.until(
              "the reverse direction saves progress", () -> state().reverse().appliedChanges() > 0);
          putLargeItems(target, "c");
          split(to);
          reversing.kill();
        }
      }
      var back = TestProcess.run(migrate(from, to, "--reverse", "--cut-over", "--quiet-period=1"));
      assertEquals(0, back.exitCode(), back.output());
      assertTrue(source.items().equals(target.items()), "The tables differ after the return");
    }
  }

  private static void putLargeItems(TestTable table, String letter) {
    IntStream.range(0, LARGE_ITEMS)
        .forEach(i -> table.put(SMALL_ITEMS + i, letter.repeat(409_000)));
  }

  private ProcessBuilder migrate(ThrowawayCluster from, ThrowawayCluster to, String... options) {
    var command =
        TestProcess.stator(
            "migrate",
            "Music",
            "--source-endpoint=" + from.routers().first().url(),
            "--endpoint=" + to.routers().first().url());
    command.command().addAll(List.of(options));
    if (Stream.of(options).noneMatch(option -> option.startsWith("--read-rate"))) {
      command.command().add("--read-rate=10000");
    }
    return command.directory(directory.toFile());
  }

  private MigrationState state() throws IOException {
    return new ObjectMapper()
        .readValue(directory.resolve("migrate-Music.json").toFile(), MigrationState.class);
  }

  /**
   * Splits the table's first partition in the middle. The table's random ID decides which it is.
   */
  private static void split(ThrowawayCluster cluster) {
    var admin = cluster.admin();
    var image = admin.image();
    var table = TableArgument.find(image, "Music").schema();
    long partitionId = image.partitionOf(Keyspace.tableStart(table.tableId())).partitionId();
    TestClient.of(cluster).run(new JobSpec.Split(partitionId, null, 0));
    Await.until(
        "the map has the child",
        () -> admin.image().partitions().size() > image.partitions().size());
  }
}
