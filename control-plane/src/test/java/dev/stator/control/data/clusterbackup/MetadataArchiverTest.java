package dev.stator.control.data.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.ObjectStore;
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
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.OrderedPMap;

class MetadataArchiverTest {
  private final AtomicLong now = new AtomicLong(1_800_000_000_000L);
  private final MetadataArchiver archiver = new MetadataArchiver(Security.NONE);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private volatile Executable beforeWrite = () -> {};
  private DataServices services;
  private MetadataHistory history;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    services = services(directory);
    history = new MetadataHistory(services.stores().archive(), "cluster");
    services.stores().wrapArchive(this::observed);
    var _ =
        threads.submit(() -> {
          archiver.run(services);
          return true;
        });
    Await.until("a period is stored", () -> history.before(Long.MAX_VALUE) != null);
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    threads.close();
  }

  @Test
  void metadataThatDoesNotChangeGetsANewHeadEachDay() throws Exception {
    String first = history.before(Long.MAX_VALUE).pages().prefix();

    long later = advance(Duration.ofHours(25));

    Await.until(
        "another period is stored",
        () -> !history.before(Long.MAX_VALUE).pages().prefix().equals(first));
    assertTrue(history.before(later + 1).covers(later + 1));
  }

  @Test
  void anOutageOfTheStoreAtTheEndOfADayLeavesNoGap() {
    beforeWrite =
        () -> {
          throw new IOException("the store is down");
        };
    advance(Duration.ofHours(25));
    Await.until("the outage is noticed", () -> !archiver.findings(services).isEmpty());
    long duringOutage = advance(Duration.ofMinutes(10));
    advance(Duration.ofMinutes(10));

    beforeWrite = () -> {};

    Await.until(
        "the history covers the outage", () -> history.before(duringOutage).covers(duringOutage));
  }

  @Test
  void aSlowWriteAtTheEndOfADayLeavesNoGap() {
    beforeWrite =
        () -> {
          beforeWrite = () -> {};
          advance(Duration.ofMinutes(20));
        };

    long duringWrite = advance(Duration.ofHours(25)) + Duration.ofMinutes(10).toMillis();

    Await.until(
        "the history covers the write", () -> history.before(duringWrite).covers(duringWrite));
  }

  private long advance(Duration duration) {
    return now.addAndGet(duration.toMillis());
  }

  private ObjectStore observed(ObjectStore store) {
    return (ObjectStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ObjectStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("put")) {
                beforeWrite.execute();
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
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
