package dev.stator.deploy.role.check;

import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a disk was mounted over the data directory of this running process, or unmounted.
 * The process opens files by name, so it would overwrite those of the other disk with its own.
 */
public final class MountWatch {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private final Path data;
  private final Consumer<String> stop;
  private @Nullable Object device;

  /**
   * @param stop ends the process at once, without writing to the directory
   */
  public MountWatch(Path data, Consumer<String> stop) {
    this.data = data;
    this.stop = stop;
  }

  public AutoCloseable start() {
    var loop = new BackgroundLoop("mount-watch", this::check);
    loop.start();
    return loop;
  }

  Duration check() {
    try {
      Object current = Files.getAttribute(data, "unix:dev");
      if (device != null && !device.equals(current)) {
        stop.accept(
            "%s is on another file system than when this process started. Mount the right disk, and start the process again."
                .formatted(data));
      }
      device = current;
    } catch (IOException | UnsupportedOperationException e) {
      // The directory does not exist yet, or the replicas report the I/O error.
    }
    return INTERVAL;
  }
}
