package dev.stator.deploy.damage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A file that was found in a data directory.
 *
 * @param kind its role and relative path, without IDs and numbers
 * @param unit the files that repair each other: a replica, or a file and its copy
 */
record StoredFile(Path path, String kind, String unit) {
  private static final String UUID_PATTERN = "[0-9a-f]{8}-[0-9a-f-]{27}";
  private static final Pattern GROUP = Pattern.compile(UUID_PATTERN);
  private static final Pattern PARTITION = Pattern.compile("^partitions/(\\d+)");

  /** Lists a directory's files. Fails for one that the manual's table does not describe. */
  static List<StoredFile> walk(String role, Path directory, DamageCluster cluster)
      throws IOException {
    var documented = documentedPaths();
    var files = new ArrayList<StoredFile>();
    try (var paths = Files.walk(directory)) {
      for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
        String name = directory.relativize(path).toString().replace("raft/parked/", "raft/log/");
        assertTrue(
            documented.matcher(name).matches(),
            name
                + " is a new kind of file. Give it a checksum, and add it to docs/reference/stored-files.md.");
        String kind = name.replaceAll(UUID_PATTERN, "ID").replaceAll("\\d+", "N");
        files.add(new StoredFile(path, role + " " + kind, role + " " + unit(name, cluster)));
      }
    }
    return files;
  }

  private static String unit(String name, DamageCluster cluster) {
    var partition = PARTITION.matcher(name);
    if (partition.find()) {
      return cluster.groupOf(Long.parseLong(partition.group(1)));
    }
    var group = GROUP.matcher(name);
    return group.find() ? group.group() : name.replace(".copy", "");
  }

  /** Matches the paths in the first column of the table. */
  private static Pattern documentedPaths() throws IOException {
    var code = Pattern.compile("`([^`]+)`");
    return Pattern.compile(
        Files.readAllLines(Checkout.ROOT.resolve("docs/reference/stored-files.md")).stream()
            .filter(line -> line.startsWith("| `"))
            .flatMap(line -> code.matcher(line.substring(0, line.indexOf('|', 1))).results())
            .map(path ->
                path.group(1)
                    .replace(".", "\\.")
                    .replace("*", ".*")
                    .replace("STORE", "partitions/ID/store\\.\\d+")
                    .replace("GROUP", "raft/log/ID")
                    .replaceAll("\\bID\\b", "[^/]+"))
            .collect(Collectors.joining("|")));
  }
}
