package dev.stator.deploy.sizing;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Grows the serial collector's young generation, once, when the process becomes busy.
 *
 * <p>The whole young generation becomes resident over time, even in an idle process. So it starts
 * small, which is enough for followers and standby routers. A busy process needs the full size: it
 * would collect too often, and large requests would be promoted to the old generation.
 *
 * <p>The collector resizes the young generation only after a full collection, to the capacity of
 * the old generation divided by {@code NewRatio}. {@link JvmOptions} makes that quotient at least
 * the full size, so one requested collection grows it, and no later one shrinks it below that.
 */
public final class YoungGeneration implements AutoCloseable {
  private static final long MIB = 1 << 20;
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** In one interval. */
  private static final long BUSY_COLLECTIONS = 5;

  /** In one interval. */
  private static final long BUSY_PROMOTED_BYTES = 4 * MIB;

  /** A single busy interval can be the start of the process, or of a replica. */
  private static final int BUSY_INTERVALS = 2;

  /**
   * Writes allocate little, but many are in progress during each collection, which makes it slow.
   * So a process is also busy if collections take 1% of the time in two consecutive periods of this
   * many intervals. One such period can be the start of the process.
   */
  private static final int PERIOD_INTERVALS = 20;

  private static final int BUSY_PERIODS = 2;
  private static final long BUSY_PERIOD_MILLIS = INTERVAL.toMillis() * PERIOD_INTERVALS / 100;

  /** The pause grows with the live data, so the collection is not left until there is more. */
  private static final long OLD_BYTES_MAX = 128 * MIB;

  /**
   * @param collections young collections since the start
   * @param collectionMillis their total time
   * @param oldBytes used in the old generation
   * @param grown whether the young generation has its full size
   */
  record Sample(long collections, long collectionMillis, long oldBytes, boolean grown) {}

  private final Supplier<Sample> heap;
  private final Runnable fullCollection;
  private final BackgroundLoop loop = new BackgroundLoop("young-generation", this::run);
  private Sample previous;
  private int busyIntervals;
  private long intervals;
  private long periodMillis;
  private int busyPeriods;

  YoungGeneration(Supplier<Sample> heap, Runnable fullCollection) {
    this.heap = heap;
    this.fullCollection = fullCollection;
    this.previous = heap.get();
  }

  /** Watches this JVM's heap, if the launcher has chosen a young generation that can grow. */
  public static YoungGeneration watch() {
    var flags = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (!flags.getVMOption("UseSerialGC").getValue().equals("true")
        || !flags.getVMOption("NewRatio").getValue().equals("1")) {
      return new YoungGeneration(() -> new Sample(0, 0, 0, /* grown= */ true), () -> {});
    }
    var eden = pool("Eden Space");
    var old = pool("Tenured Gen");
    var collector = ManagementFactory.getGarbageCollectorMXBeans().getFirst();
    Supplier<Sample> heap =
        () -> {
          var usage = eden.getUsage();
          boolean grown =
              usage.getCommitted() + MIB > Math.min(usage.getMax(), 2 * usage.getInit());
          return new Sample(
              collector.getCollectionCount(),
              collector.getCollectionTime(),
              old.getUsage().getUsed(),
              grown);
        };
    var young = new YoungGeneration(heap, ManagementFactory.getMemoryMXBean()::gc);
    young.loop.startAfter(INTERVAL);
    return young;
  }

  private static MemoryPoolMXBean pool(String name) {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private Duration run() {
    if (check()) {
      loop.close();
    }
    return INTERVAL;
  }

  /** Called once per interval. Returns true when there is nothing more to do. */
  boolean check() {
    var now = heap.get();
    if (now.grown()) {
      return true;
    }
    boolean busy =
        now.collections() - previous.collections() >= BUSY_COLLECTIONS
            || now.oldBytes() - previous.oldBytes() >= BUSY_PROMOTED_BYTES;
    periodMillis += now.collectionMillis() - previous.collectionMillis();
    if (++intervals % PERIOD_INTERVALS == 0) {
      busyPeriods = periodMillis >= BUSY_PERIOD_MILLIS ? busyPeriods + 1 : 0;
      periodMillis = 0;
    }
    previous = now;
    busyIntervals = busy ? busyIntervals + 1 : 0;
    if (busyIntervals < BUSY_INTERVALS
        && busyPeriods < BUSY_PERIODS
        && now.oldBytes() < OLD_BYTES_MAX) {
      return false;
    }
    LoggerFactory.getLogger(YoungGeneration.class)
        .debug("Running a full collection to grow the young generation");
    fullCollection.run();
    return true;
  }

  @Override
  public void close() {
    loop.close();
  }
}
