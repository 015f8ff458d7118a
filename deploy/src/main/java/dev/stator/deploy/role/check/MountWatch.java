package dev.stator.deploy.role.check;

import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Notices that a disk was mounted over a data directory of this running process, or unmounted. The
 * process opens files by name, so it would overwrite those of the other disk with its own.
 */
public final class MountWatch {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private final List<Path> directories = new CopyOnWriteArrayList<>();
  private final Map<Path, Object> devices = new HashMap<>();
  private final Consumer<String> stop;

  /**
   * @param stop ends the process at once, without writing to the directory
   */
  public MountWatch(Consumer<String> stop) {
    this.stop = stop;
  }

  public void add(Path data) {
    directories.add(data);
  }

  public AutoCloseable start() {
    var loop = new BackgroundLoop("mount-watch", this::check);
    loop.start();
    return loop;
  }

  Duration check() {
    directories.forEach(this::check);
    return INTERVAL;
  }

  private void check(Path data) {
    try {
      Object current = Files.getAttribute(data, "unix:dev");
      Object device = devices.put(data, current);
      if (device != null && !device.equals(current)) {
        stop.accept(
            "%s is on another file system than when this process started. Mount the right disk, and start the process again."
                .formatted(data));
      }
    } catch (IOException | UnsupportedOperationException e) {
      // The directory does not exist yet, or the replicas report the I/O error.
    }
  }
}
