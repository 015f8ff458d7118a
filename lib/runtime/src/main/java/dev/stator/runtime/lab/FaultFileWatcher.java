package dev.stator.runtime.lab;

import dev.stator.runtime.file.SimulatedDisk;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.net.SimulatedNetwork;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the changes of a {@link FaultFile} in a server. */
public final class FaultFileWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FaultFileWatcher.class);
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration DELAY_AFTER_FAILURE = Duration.ofSeconds(5);

  private final FaultFile file;
  private final BackgroundLoop loop = new BackgroundLoop("lab-faults", this::poll);
  private FaultFile.@Nullable Delays applied;

  private FaultFileWatcher(FaultFile file) {
    this.file = file;
  }

  /** Call it before the server opens a connection. The current faults apply when it returns. */
  public static FaultFileWatcher start(FaultFile file) {
    var watcher = new FaultFileWatcher(file);
    watcher.loop.startAfter(watcher.poll());
    return watcher;
  }

  private synchronized Duration poll() {
    try {
      var delays = file.read();
      if (!delays.equals(applied) && !loop.isClosed()) {
        SimulatedDisk.PROCESS.setDelay(delays.diskMillis());
        SimulatedNetwork.PROCESS.setDelays(delays.linkMillis());
        file.confirmation().write(delays);
        applied = delays;
      }
      return INTERVAL;
    } catch (IOException e) {
      LOG.warn("Cannot apply the lab's disk and link faults", e);
      return DELAY_AFTER_FAILURE;
    }
  }

  @Override
  public synchronized void close() throws IOException {
    loop.close();
    SimulatedDisk.PROCESS.setDelay(0);
    SimulatedNetwork.PROCESS.close();
  }
}
