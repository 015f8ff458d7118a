package dev.stator.control.data.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStores;
import dev.stator.control.core.clock.ClusterClock;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.MapChanges;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.OrderedPMap;

class MetadataArchiverTest {
  private final AtomicLong now = new AtomicLong(1_800_000_000_000L);

  @Test
  void metadataThatDoesNotChangeGetsANewHeadEachDay(@TempDir Path directory) throws Exception {
    var services = services(directory);
    var history = new MetadataHistory(services.stores().archive(), "cluster");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var running =
          threads.submit(() -> {
            new MetadataArchiver(Security.NONE).run(services);
            return true;
          });
      try {
        Await.until("a period is stored", () -> history.before(Long.MAX_VALUE) != null);
        String first = history.before(Long.MAX_VALUE).pages().prefix();

        long later = now.addAndGet(Duration.ofHours(25).toMillis());

        Await.until(
            "another period is stored",
            () -> !history.before(Long.MAX_VALUE).pages().prefix().equals(first));
        assertTrue(history.before(later + 1).covers(later + 1));
      } finally {
        running.cancel(true);
      }
    }
  }

  @Test
  void anOutageOfTheStoreAtTheEndOfADayLeavesNoGap(@TempDir Path directory) throws Exception {
    var root = Files.createDirectory(directory.resolve("store"));
    var services = services(root);
    var history = new MetadataHistory(services.stores().archive(), "cluster");
    var archiver = new MetadataArchiver(Security.NONE);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var running =
          threads.submit(() -> {
            archiver.run(services);
            return true;
          });
      try {
        Await.until("a period is stored", () -> history.before(Long.MAX_VALUE) != null);
        var away = Files.move(root, directory.resolve("away"));
        Files.createFile(root);
        now.addAndGet(Duration.ofHours(25).toMillis());
        Await.until("the outage is noticed", () -> !archiver.findings(services).isEmpty());
        long duringOutage = now.addAndGet(Duration.ofMinutes(10).toMillis());
        now.addAndGet(Duration.ofMinutes(10).toMillis());

        Files.delete(root);
        Files.move(away, root);

        Await.until(
            "the history covers the outage",
            () -> history.before(duringOutage).covers(duringOutage));
      } finally {
        running.cancel(true);
      }
    }
  }

  private DataServices services(Path directory) {
    var image =
        new ClusterImage("cluster", 1, Map.of(), new TreeMap<>(), Map.of())
            .withClusterVersion(ClusterVersion.LATEST)
            .withProperties(
                ClusterProperties.EMPTY.with(PitrProperties.ARCHIVE_PREFIX + "a", "cluster"));
    var metadata =
        new Metadata(
            image, 0, Map.of(), 1, 1, 1, new TreeMap<>(), 1, new TreeMap<>(), OrderedPMap.empty());
    return new DataServices(
        new MapChanges(() -> image),
        () -> metadata,
        null,
        null,
        null,
        new ObjectStores(ObjectStoreConfig.directory(directory)),
        new ArchiveKeys(Security.NONE, () -> image),
        new ClusterClock(
            now::get,
            () -> List.of(now.get()),
            RetentionClock.inMemory(() -> now.get() * 1_000_000)));
  }
}
