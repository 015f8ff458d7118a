package dev.stator.api.vector;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.rpc.control.HeatClient;
import dev.stator.runtime.file.DurableFile;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The load of searches is reported, and restarts and moves wait for a replica's vector index. */
@Soak
class VectorOperationsTest {
  private static final String INDEX = "COSINE";

  @Test
  void searchesShowAsLoadAndRolloutsWaitForTheIndex() throws IOException {
    try (var cluster = new TestCluster(new ClusterSpec(1, 4, 1, null))) {
      var client = cluster.client;
      var admin = cluster.admin();
      var table = new VectorTable("Restarted", client::call).create(INDEX);
      table.put(0, 200);
      table.awaitSearches(INDEX);
      client.await(
          "the control plane has the load of the searches",
          () -> {
            table.awaitSearches(INDEX);
            return admin.ask(each -> new HeatClient(each).overview(10)).tables().stream()
                .anyMatch(total -> total.rates().searchUnits() > 0);
          });

      var partition = client.partitionOf(client.segmentStart(table.name, 1, 2));
      var move = moveWithinZone(admin.image(), partition);
      var node =
          cluster.nodes().stream()
              .filter(
                  each -> !List.of(move.from(), move.to()).contains(each.nodeId().orElseThrow()))
              .findFirst()
              .orElseThrow();
      node.kill();
      // While a file has the name of the directory, the node cannot build the index.
      var indexes = node.dataFolder().resolve("partitions/" + partition.partitionId() + "/vectors");
      DurableFile.delete(indexes);
      Files.createFile(indexes);
      node.start();
      client.await(
          "the node waits for its index",
          () -> get(node, "/ready").contains("is comparing a vector index with its table"));
      long jobId = admin.submit(move).jobId();
      client.await(
          "the move waits for the index",
          () ->
              Objects.requireNonNull(admin.job(jobId))
                  .progress()
                  .startsWith("waits for the vector indexes"));

      Files.delete(indexes);
      client.await("the node is ready", () -> get(node, "/ready").startsWith("HTTP/1.1 200"));
      client.awaitDone(jobId);
      table.awaitSearches(INDEX);
    }
  }

  private static JobSpec.Move moveWithinZone(ClusterImage map, PartitionRecord partition) {
    var nodes = map.nodes().values();
    var target =
        nodes.stream()
            .filter(node -> !partition.replicas().contains(node.nodeId()))
            .findFirst()
            .orElseThrow();
    var source =
        nodes.stream()
            .filter(node -> !node.equals(target) && node.az().equals(target.az()))
            .findFirst()
            .orElseThrow();
    return new JobSpec.Move(partition.partitionId(), source.nodeId(), target.nodeId());
  }

  /** Returns the whole response, or an empty string if the node does not listen yet. */
  private static String get(ServerProcess node, String path) {
    try (var socket = new Socket(node.host(), node.metricsPort())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      return "";
    }
  }
}
