package dev.stator.control.data.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.data.datajob.FakeLeader;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ClusterBackup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeartbeatWriterTest {
  private final FakeLeader leader = new FakeLeader();
  private final AtomicLong nanos = new AtomicLong();
  private final HeartbeatWriter writer = new HeartbeatWriter(nanos::get);
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void successiveLeadersLeaveOneHeartbeat(int clusterVersion) throws Exception {
    var services = leader.services(directory);
    leader.setMap(services.image().withClusterVersion(clusterVersion));
    for (int term = 0; term < 3; term++) {
      var run = writer.begin(services);
      run.beat();
      run.beat();
    }
    var store = services.stores().archive();
    assertEquals(1, store.list("cluster-backups/").size());
    assertEquals(1, new ClusterObjects(store).heartbeats("cluster").size());
    assertEquals(clusterVersion == 3, store.exists(ClusterObjects.fixedHeartbeat("cluster")));
  }

  @Test
  void aLastingFailureIsReportedUntilAWriteSucceeds() throws Exception {
    var store = directory.resolve("store");
    var services = leader.services(store);
    services.change(List.of(PropertyChange.put(ClusterBackup.PREFIX + "1", "cluster")));
    services.stores().storeId();
    var run = writer.begin(services);
    var away = Files.move(store, directory.resolve("away"));
    run.beat();
    assertEquals(List.of(), writer.findings(services));
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    run.beat();
    assertTrue(writer.findings(services).getFirst().message().contains("is unavailable"));
    Files.move(away, store);
    run.beat();
    assertEquals(List.of(), writer.findings(services));
  }
}
