package dev.stator.control.data.replacement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStores;
import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.FakeLeader;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.rpc.control.RefusedException;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplacementFenceTest {
  private static final String BACKUP = ClusterBackup.PREFIX + "1";

  private final FakeLeader leader = new FakeLeader();
  private final AtomicLong nanos = new AtomicLong();
  @TempDir Path directory;
  private ObjectStore unfenced;
  private DataServices services;
  private ReplacementFence fence;

  @BeforeEach
  void aClusterWithABackup() throws Exception {
    var other = leader.services(directory.resolve("store"));
    other.stores().storeId();
    unfenced = other.stores().archive();
    leader.setMap(other.image().withClusterVersion(ReplacedProperty.SINCE_VERSION));
    other.change(
        List.of(
            PropertyChange.put(BACKUP, "cluster"),
            PropertyChange.put(
                ObjectStoreProperty.KEY,
                ObjectStoreProperty.initialized(other.stores().config().location()))));
    restart();
  }

  @Test
  void aReturningClusterChangesNothingUntilTheMarkerIsDeleted() throws Exception {
    replace();
    var archive = services.stores().archive();
    assertFalse(fence.allowsTriggers(), "before the first reading");
    assertThrows(IOException.class, () -> archive.deleteAll("cluster-backups/"));
    assertThrows(IOException.class, () -> archive.put("a", new byte[1]));
    assertThrows(IOException.class, () -> archive.putIfAbsent("a", new byte[1]));
    fence.runRound();
    assertFalse(fence.allowsTriggers());
    assertTrue(ReplacedProperty.isSet(services.image()));
    assertTrue(fence.findings().getFirst().advice().contains("stator cluster reinstate"));

    unfenced.delete(ReplacementMarker.name("cluster"));
    fence.runRound();
    assertTrue(fence.allowsTriggers());
    assertEquals(List.of(), fence.findings());
    assertTrue(archive.putIfAbsent("a", new byte[1]));
  }

  @Test
  void aClusterThatWasCutOffReadsTheMarkerBeforeItDeletes() throws Exception {
    fence.runRound();
    nanos.addAndGet(ReplacementFence.READING_LIFETIME.toNanos());
    replace();
    assertThrows(IOException.class, () -> services.stores().archive().delete("a"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStartWithoutTheStoreWaitsAndThenKeepsTheLastKnownState(boolean replaced) throws Exception {
    if (replaced) {
      replace();
    }
    fence.runRound();
    Files.move(directory.resolve("store"), directory.resolve("unmounted"));
    fence.runRound();
    assertEquals(!replaced, fence.allowsTriggers());

    restart();
    fence.runRound();
    assertFalse(fence.allowsTriggers());
    nanos.addAndGet(ReplacementFence.READING_LIFETIME.toNanos());
    assertEquals(!replaced, fence.findings().getFirst().message().startsWith("Triggers wait"));
    nanos.addAndGet(ReplacementFence.FIRST_READING_TIMEOUT.toNanos());
    assertEquals(!replaced, fence.allowsTriggers());
  }

  @Test
  void aCheckReadsTheMarkerAndPublishesIt() throws Exception {
    assertFalse(fence.check(Await.TIMEOUT));
    replace();
    assertTrue(fence.check(Await.TIMEOUT));
    assertTrue(ReplacedProperty.isSet(services.image()));
  }

  @Test
  void aCheckThatHangsReturnsTheLastKnownState() throws Exception {
    replace();
    fence =
        ReplacementFence.install(
            services.stores(),
            services::image,
            () -> {
              new CountDownLatch(1).await();
              return leader;
            },
            nanos::get);
    Await.until("a check has read the marker", () -> fence.check(Duration.ofMillis(100)));
  }

  @Test
  void theFirstBackupDoesNotInterruptTriggers() throws Exception {
    services.change(List.of(PropertyChange.remove(BACKUP)));
    assertTrue(fence.allowsTriggers());
    services.change(List.of(PropertyChange.put(BACKUP, "cluster")));
    assertTrue(fence.allowsTriggers());
  }

  @Test
  void anEarlierClusterVersionStopsWithoutTheProperty() throws Exception {
    leader.setMap(services.image().withClusterVersion(3));
    replace();
    fence.runRound();
    assertTrue(fence.isReplaced());
    assertFalse(ReplacedProperty.isSet(services.image()));
  }

  @Test
  void reinstatingNeedsTheStoreAndCanBeRepeated() throws Exception {
    replace();
    fence.runRound();
    Files.move(directory.resolve("store"), directory.resolve("unmounted"));
    restart();
    assertThrows(RefusedException.class, fence::reinstate);
    assertTrue(ReplacedProperty.isSet(services.image()));

    Files.move(directory.resolve("unmounted"), directory.resolve("store"));
    fence.reinstate();
    assertFalse(ReplacedProperty.isSet(services.image()));
    fence.reinstate();
    fence.runRound();
    assertTrue(fence.allowsTriggers());
  }

  @Test
  void aClusterWithoutAStoreCanBeReinstated() throws Exception {
    replace();
    fence.runRound();
    try (var none = new ObjectStores(ObjectStoreConfig.NONE)) {
      fence = ReplacementFence.install(none, services::image, () -> leader, nanos::get);
      fence.requireReplacementStopped(Await.TIMEOUT);
      fence.reinstate();
    }
    assertFalse(ReplacedProperty.isSet(services.image()));
  }

  @Test
  void aRunningReplacementIsDetected() throws Exception {
    replace();
    writeHeartbeat();
    fence.requireReplacementStopped(Duration.ofMillis(1));

    var check =
        new FutureTask<Void>(() -> {
          fence.requireReplacementStopped(Await.TIMEOUT);
          return null;
        });
    Thread.ofVirtual().start(check);
    Await.until(
        "the check has ended",
        () -> {
          writeHeartbeat();
          return check.isDone();
        });
    assertInstanceOf(RefusedException.class, check.exceptionNow());
  }

  private void writeHeartbeat() throws IOException {
    ManifestFiles.write(
        unfenced,
        "cluster-backups/clusters/new/heartbeat.json",
        new ClusterObjects.Heartbeat(nanos.incrementAndGet(), 0, List.of()));
  }

  private void restart() {
    services = leader.services(directory.resolve("store"));
    fence = ReplacementFence.install(services.stores(), services::image, () -> leader, nanos::get);
  }

  private void replace() throws IOException {
    new ReplacementMarker("new", 1).write(unfenced, "cluster");
  }
}
