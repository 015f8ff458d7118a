package dev.stator.client.experiment.lab;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.settings.ClusterSetting;
import dev.stator.model.settings.ClusterSettings;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Enforces low partition limits during a load, so that a laptop can cause throttling and splits.
 * The limits are cluster settings, which outlast this process. A file therefore holds the earlier
 * values until they are restored, if necessary by the next start of the cluster. Thread-safe.
 */
public final class PartitionLimitOverride {
  static final int WRITE_UNITS = 50;
  static final int READ_UNITS = 150;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final List<Map.Entry<String, String>> VALUES =
      List.of(
          Map.entry(CapacitySettings.PARTITION_WRITE_UNITS.name(), Integer.toString(WRITE_UNITS)),
          Map.entry(CapacitySettings.PARTITION_READ_UNITS.name(), Integer.toString(READ_UNITS)),
          Map.entry(CapacitySettings.PHYSICAL_PARTITIONS.name(), "true"),
          Map.entry(CapacitySettings.ENFORCE.name(), "true"));

  private final AdminClient admin;
  private final Path file;
  private boolean wanted;

  /**
   * @param folder the cluster's directory
   */
  public PartitionLimitOverride(AdminClient admin, Path folder) {
    this.admin = admin;
    this.file = folder.resolve("lab-settings");
  }

  synchronized void apply() throws IOException {
    wanted = true;
    if (!Files.exists(file)) {
      var earlier = new Properties();
      var image = admin.image();
      for (var value : VALUES) {
        var setting = ClusterSettings.named(value.getKey());
        if (setting.source(image) == ClusterSetting.Source.OPERATOR) {
          earlier.setProperty(setting.name(), setting.text(image));
        }
      }
      DurableFile.replace(file, out -> earlier.store(out, "Restored after the lab's load"), true);
    }
    VALUES.forEach(value -> admin.settings().set(value.getKey(), value.getValue()));
  }

  /** Restores the earlier values, if any are recorded, as soon as the control plane responds. */
  public synchronized void restoreInBackground() {
    wanted = false;
    if (Files.exists(file)) {
      Thread.startVirtualThread(() -> {
        try {
          Poll.of(Poll.NO_TIMEOUT, RETRY_DELAY).until(this::tryRestore);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      });
    }
  }

  /** Makes one attempt to restore the values, and continues in the background if it fails. */
  synchronized void restore() {
    wanted = false;
    if (!tryRestore()) {
      restoreInBackground();
    }
  }

  private synchronized boolean tryRestore() {
    if (wanted || !Files.exists(file)) {
      return true;
    }
    var earlier = new Properties();
    try (var in = Files.newInputStream(file)) {
      earlier.load(in);
      for (var value : VALUES.reversed()) {
        restoreSetting(value.getKey(), value.getValue(), earlier);
      }
      Files.delete(file);
      return true;
    } catch (AdminException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restoreSetting(String name, String override, Properties earlier) {
    if (!ClusterSettings.named(name).text(admin.image()).equals(override)) {
      return; // An operator has changed it since.
    }
    if (earlier.containsKey(name)) {
      admin.settings().set(name, earlier.getProperty(name));
    } else {
      admin.settings().reset(name);
    }
  }
}
