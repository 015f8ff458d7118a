package dev.stator.client.experiment.lab;

import dev.stator.client.experiment.bench.BenchTable;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.table.TableClient;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * Gives each load a new table with a random name, so that it never writes to a user's table. The
 * table stays for inspection until the next load. A file records its name across restarts.
 */
final class LoadTables {
  private static final String PREFIX = "stator-lab-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{8}");

  private final Path file;

  LoadTables(Path folder) {
    this.file = folder.resolve("lab-table");
  }

  /** Deletes the previous load's table, creates an empty one and returns its name. */
  String replace(Routers routers) throws IOException, InterruptedException {
    String previous = Files.exists(file) ? Files.readString(file).strip() : "";
    if (NAME.matcher(previous).matches()) {
      // A user may have protected or deleted the table, so a refusal is ignored.
      new TableClient(routers, previous, Duration.ofSeconds(5), Duration.ofSeconds(10)).delete();
    }
    String name = PREFIX + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    DurableFile.replace(file, name.getBytes(StandardCharsets.UTF_8));
    BenchTable.create(routers, name);
    return name;
  }
}
