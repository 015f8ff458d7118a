package dev.stator.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.client.experiment.bench.BenchCommand;
import dev.stator.client.operate.top.InsightsCommand;
import dev.stator.client.operate.top.TopCommand;
import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.local.LocalConfig;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import io.prometheus.client.CollectorRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** {@code bench}, {@code top} and {@code insights} against local mode. They print to System.out. */
@Soak
@Isolated
class LoadCommandsTest {
  @TempDir Path data;

  @Test
  void topAndInsightsShowTheHotKeyOfACheckedYcsbRun() throws Exception {
    try (var cluster =
        new LocalCluster(
            data.resolve("cluster"),
            LocalConfig.onFreePort(1, /* durable= */ false),
            new CollectorRegistry())) {
      Await.until("the cluster is ready", cluster::ready);
      String endpoint = "--endpoint=" + cluster.address();
      String options =
          " --check --json --keys=100 --conns=4 --seconds=0.5 --warmup=0 --table=Posts " + endpoint;
      var page = data.resolve("report.html");

      var bench = run(new BenchCommand(), "ycsb-e --distribution=hot --report=" + page + options);

      assertTrue(bench.path("passed").asBoolean(), bench::toString);
      assertTrue(Files.readString(page).contains("<svg"));
      Await.until(
          "insights names the key",
          () ->
              run(new InsightsCommand(), "Posts --json " + endpoint)
                  .at("/mostAccessedPartitionKeys/0/key/pk/S")
                  .asText()
                  .equals("k000000000000000"));
      Await.until(
          "top shows the table",
          () ->
              run(new TopCommand(), "--once --json --table=Posts " + endpoint)
                      .at("/tables/0/bytes")
                      .asLong()
                  >= 100_000);
    }
  }

  @Test
  void theServerAcceptsEveryWorkloadOfSeveralItems() throws Exception {
    try (var cluster =
        new LocalCluster(
            data, LocalConfig.onFreePort(1, /* durable= */ false), new CollectorRegistry())) {
      Await.until("the cluster is ready", cluster::ready);
      String options =
          " --items=5 --rows=5 --keys=20 --conns=1 --seconds=1 --warmup=0 --table=Posts --json --endpoint="
              + cluster.address();
      for (String workload : List.of("batch-put --expired", "batch-get", "transact-get", "query")) {
        assertEquals(0, run(new BenchCommand(), workload + options).path("errors").asInt(-1));
      }
      String newTable = options.replace(" --rows=5", "").replace(" --table=Posts", "");
      for (String workload : List.of("stream", "vector")) {
        assertEquals(0, run(new BenchCommand(), workload + newTable).path("errors").asInt(-1));
      }
    }
  }

  private static JsonNode run(Object command, String arguments) {
    var original = System.out;
    var rootLogger = java.util.logging.Logger.getLogger("");
    var level = rootLogger.getLevel();
    var output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    try {
      assertEquals(
          0,
          new CommandLine(command).execute(arguments.split(" ")),
          () -> output.toString(StandardCharsets.UTF_8));
      return new ObjectMapper().readTree(output.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      System.setOut(original);
      rootLogger.setLevel(level);
    }
  }
}
