package dev.stator.deploy.local;

import dev.stator.model.cluster.NodeRecord;
import dev.stator.runtime.lab.FaultFile;
import dev.stator.runtime.lab.FaultFileWatcher;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.net.SimulatedNetwork;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The lab's disk and link faults reach the Raft logs and both transports of a real cluster. */
@Soak
@Isolated
class SimulatedFaultsTest {
  @TempDir Path folder;

  @Test
  void noWriteIsAcknowledgedUntilAFaultOfAllNodesEnds() throws Exception {
    var file = new FaultFile(folder.resolve("faults"));
    try (var _ = FaultFileWatcher.start(file);
        var cluster =
            new TcpCluster(
                Files.createDirectories(folder.resolve("data")),
                LocalConfig.onFreePort(1, /* durable= */ false))) {
      cluster.createTable();
      for (var fault :
          List.of(
              new FaultFile.Delays(Long.MAX_VALUE, Map.of()),
              links(cluster, NodeRecord::raftAddress, SimulatedNetwork.CUT),
              links(cluster, NodeRecord::serviceAddress, SimulatedNetwork.CUT),
              links(cluster, NodeRecord::raftAddress, 10_000))) {
        write(cluster);
        file.write(fault);
        Await.until("the confirmation", () -> file.confirmation().read().equals(fault));
        var write = CompletableFuture.runAsync(() -> write(cluster), Thread::startVirtualThread);
        try {
          Await.throughout(fault.toString(), Duration.ofSeconds(2), () -> !write.isDone());
        } finally {
          file.write(FaultFile.Delays.NONE);
        }
        write.join();
      }
    }
  }

  private static void write(TcpCluster cluster) {
    cluster.await("UpdateItem", TcpCluster.increment("a"), "{}");
  }

  private static FaultFile.Delays links(
      TcpCluster cluster, Function<NodeRecord, String> address, long millis) {
    return new FaultFile.Delays(
        0,
        cluster.member.image().nodes().values().stream()
            .map(address)
            .collect(Collectors.toMap(Hosts::portOf, _ -> millis)));
  }
}
