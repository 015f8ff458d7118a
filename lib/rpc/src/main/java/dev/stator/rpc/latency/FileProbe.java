package dev.stator.rpc.latency;

import dev.stator.runtime.file.SimulatedDisk;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and fsyncs one block every second, and reads it twice as often. The file is unlinked while
 * it is open.
 */
final class FileProbe implements BackgroundLoop.Task {
  private static final Logger LOG = LoggerFactory.getLogger(FileProbe.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final int BLOCK_BYTES = 4096;

  final Timer writes = new Timer();
  final Timer reads = new Timer();
  private final Path path;

  /** With a heap buffer, direct I/O leaks the JDK's temporary buffers. */
  private final ByteBuffer block =
      ByteBuffer.allocateDirect(2 * BLOCK_BYTES - 1).alignedSlice(BLOCK_BYTES);

  private @Nullable FileChannel file;
  private boolean direct = true;
  private boolean directWorks;
  private long runs;

  /** Times the operations of one thread. Any thread may read it. */
  static final class Timer {
    private volatile boolean running;
    private volatile long startNanos;
    private volatile long lastNanos;

    private void start() {
      startNanos = System.nanoTime();
      running = true;
    }

    private void stop() {
      if (running) {
        lastNanos = pendingNanos();
      }
      running = false;
    }

    long pendingNanos() {
      return running ? System.nanoTime() - startNanos : 0;
    }

    long latestNanos() {
      return Math.max(lastNanos, pendingNanos());
    }
  }

  FileProbe(Path directory) {
    this.path = directory.resolve("probe.new");
    var bytes = new byte[BLOCK_BYTES];
    ThreadLocalRandom.current().nextBytes(bytes); // zeros may never reach the device
    block.put(bytes);
  }

  @Override
  public Duration run() {
    try {
      var open = file;
      if (runs++ % 2 == 0 || open == null) {
        writes.start();
        open = open == null ? open() : open;
        file = open;
        open.write(block.clear(), 0);
        SimulatedDisk.PROCESS.beforeFsync();
        open.force(false);
        writes.stop();
      }
      reads.start();
      open.read(block.clear(), 0);
      directWorks |= direct;
    } catch (IOException | UnsupportedOperationException | ClassNotFoundException e) {
      // Other checks report a full or failing disk. Some file systems only reject direct I/O.
      LOG.debug("The disk probe failed", e);
      reads.lastNanos = 0; // no read replaces it while writes fail
      direct = directWorks || !direct;
      stopped();
    } finally {
      writes.stop();
      reads.stop();
    }
    return INTERVAL;
  }

  /** Direct I/O bypasses the page cache. Naming its option in code is a compiler warning. */
  private FileChannel open() throws IOException, ClassNotFoundException {
    var options =
        new HashSet<OpenOption>(
            Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE));
    if (direct) {
      for (var option : Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants()) {
        if (option.toString().equals("DIRECT")) {
          options.add((OpenOption) option);
        }
      }
    }
    return FileChannel.open(path, options);
  }

  @Override
  public void stopped() {
    try (var _ = file) {
      file = null;
    } catch (IOException e) {
      LOG.debug("Cannot close the disk probe's file", e);
    }
  }
}
