package dev.stator.testing.cluster;

import dev.stator.admin.AdminClient;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import java.util.List;

/**
 * A running cluster of separate processes, and a client of it. A subclass adds the tables and steps
 * of one feature's tests.
 */
public class TestCluster implements AutoCloseable {
  private static final int LOG_LINES = 60;

  /** Kills, pauses and starts the servers. */
  public final ThrowawayCluster processes;

  public final TestClient client;

  /** Starts a cluster, and waits until it serves. */
  public TestCluster(ClusterSpec spec) {
    this(ThrowawayCluster.start(spec), Timeouts.DEFAULT);
  }

  /** Takes ownership of a running cluster. */
  public TestCluster(ThrowawayCluster processes, Timeouts timeouts) {
    this.processes = processes;
    this.client = TestClient.of(processes, timeouts);
  }

  public AdminClient admin() {
    return processes.admin();
  }

  public List<ServerProcess> nodes() {
    return processes.processes(ServerRole.STORAGE_NODE);
  }

  /** Copies the end of each server's log to the test's output, and stops the servers. */
  @Override
  public void close() {
    try (processes) {
      for (var process : processes.processes()) {
        System.out.println("== " + process + "\n" + process.logTail(LOG_LINES));
      }
    }
  }
}
