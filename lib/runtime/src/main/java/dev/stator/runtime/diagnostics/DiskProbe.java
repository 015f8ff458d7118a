package dev.stator.runtime.diagnostics;

import dev.stator.runtime.file.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures the file system of a data directory with a few small writes. It leaves no file behind,
 * and concurrent callers share one measurement, so a hung disk blocks only one thread. Thread-safe.
 */
public final class DiskProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final Duration WRITING_MAX = Duration.ofSeconds(1);
  private static final int WRITES_MAX = 15;
  private static final int WRITE_BYTES = 4096;

  private final Path directory;
  private final boolean durable;
  private final long freeBytesMin;
  private final double freeFractionMin;
  private @Nullable CompletableFuture<DiskFacts> latest;

  /**
   * The process needs the larger of the two amounts of free space.
   *
   * @param directory if it does not exist yet, its nearest existing parent is measured
   */
  public DiskProbe(Path directory, boolean durable, long freeBytesMin, double freeFractionMin) {
    this.directory = directory.toAbsolutePath().normalize();
    this.durable = durable;
    this.freeBytesMin = freeBytesMin;
    this.freeFractionMin = freeFractionMin;
  }

  /** Returns a probe of the same directory that makes one write and no fsync. */
  public DiskProbe withoutFsync() {
    return new DiskProbe(directory, /* durable= */ false, freeBytesMin, freeFractionMin);
  }

  /** Blocks for at most four seconds. */
  public DiskFacts measure() {
    var timedOut = unmeasured(DiskFacts.TIMED_OUT + TIMEOUT.toSeconds() + " seconds");
    return start()
        .copy()
        .completeOnTimeout(timedOut, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private synchronized CompletableFuture<DiskFacts> start() {
    if (latest == null || latest.isDone()) {
      latest =
          CompletableFuture.supplyAsync(
              this::measureNow, Thread.ofPlatform().name("disk-probe").daemon()::start);
    }
    return latest;
  }

  private DiskFacts measureNow() {
    Path existing = directory;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (!Files.isDirectory(existing)) {
      return unmeasured(existing + " is not a directory");
    }
    try {
      var space = DiskSpace.measure(existing);
      long totalBytes = space.totalBytes();
      var times = List.of(Duration.ZERO);
      String error = "";
      try {
        times = timeWrites(existing);
      } catch (IOException e) {
        error = explain(e);
      }
      return new DiskFacts(
          directory.toString(),
          fileSystemType(existing),
          totalBytes,
          space.usableBytes(),
          Math.max(freeBytesMin, (long) (totalBytes * freeFractionMin)),
          durable,
          times.get(times.size() / 2),
          times.getLast(),
          error);
    } catch (IOException e) {
      return unmeasured(explain(e));
    }
  }

  private static String fileSystemType(Path path) {
    try {
      return Files.getFileStore(path).type();
    } catch (IOException notInMountTable) {
      return "unknown";
    }
  }

  /** Appends and syncs as the Raft log does. Returns the times in ascending order. */
  private List<Duration> timeWrites(Path in) throws IOException {
    var times = new ArrayList<Duration>();
    long deadlineNanos = System.nanoTime() + WRITING_MAX.toNanos();
    // On Unix the file is unlinked as soon as it is open.
    try (var file =
        FileChannel.open(
            in.resolve(".doctor-" + UUID.randomUUID()),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      do {
        long startNanos = System.nanoTime();
        file.write(ByteBuffer.allocate(WRITE_BYTES));
        if (durable) {
          file.force(false);
        }
        times.add(Duration.ofNanos(System.nanoTime() - startNanos));
      } while (durable && times.size() < WRITES_MAX && System.nanoTime() - deadlineNanos < 0);
    }
    Collections.sort(times);
    return times;
  }

  private static String explain(IOException failure) {
    return switch (failure) {
      case AccessDeniedException _ -> DiskFacts.PERMISSION_DENIED + System.getProperty("user.name");
      case FileSystemException e when e.getReason() != null -> e.getReason();
      case FileSystemException _ -> "a file cannot be created there";
      default -> failure.toString();
    };
  }

  private DiskFacts unmeasured(String error) {
    return new DiskFacts(
        directory.toString(), "", 0, 0, 0, durable, Duration.ZERO, Duration.ZERO, error);
  }
}
