package dev.stator.runtime.lab;

import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/**
 * Passes disk and link faults from the lab to a server that it started. The server confirms them in
 * a second file. Unlike a call, a file also reaches a server that is paused or starts later.
 */
public record FaultFile(Path path) {
  /** Has the path. A server without this variable simulates nothing. */
  public static final String VARIABLE = "STATOR_LAB_FAULTS";

  private static final String DISK = "disk";

  /**
   * The faults of one server. {@code Long.MAX_VALUE} stalls the disk or cuts the link.
   *
   * @param diskMillis added to each fsync
   * @param linkMillis added to each round trip, by the peer's port
   */
  public record Delays(long diskMillis, Map<Integer, Long> linkMillis) {
    public static final Delays NONE = new Delays(0, Map.of());
  }

  /** Returns the file with the faults that the server has applied. */
  public FaultFile confirmation() {
    return new FaultFile(Path.of(path + ".applied"));
  }

  /** A missing file means no faults. */
  public Delays read() throws IOException {
    if (!Files.exists(path)) {
      return Delays.NONE;
    }
    var values = new Properties();
    try (var in = Files.newInputStream(path)) {
      values.load(in);
      var links = new HashMap<Integer, Long>();
      for (String key : values.stringPropertyNames()) {
        if (!key.equals(DISK)) {
          links.put(Integer.valueOf(key), Long.valueOf(values.getProperty(key)));
        }
      }
      return new Delays(Long.parseLong(values.getProperty(DISK, "0")), links);
    } catch (IllegalArgumentException e) {
      throw new IOException(path + " is invalid. Delete it.", e);
    }
  }

  /** Replaces the file atomically. It is not fsynced, so a simulated stall does not block this. */
  public void write(Delays delays) throws IOException {
    var text = new StringBuilder(DISK + "=" + delays.diskMillis() + "\n");
    delays.linkMillis().forEach((port, millis) -> text.append(port + "=" + millis + "\n"));
    DurableFile.replace(path, text.toString().getBytes(StandardCharsets.UTF_8), /* fsync= */ false);
  }

  public void delete() throws IOException {
    Files.deleteIfExists(path);
    Files.deleteIfExists(confirmation().path());
  }
}
