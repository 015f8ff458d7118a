package dev.stator.api.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.version.ClusterVersion;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares the manual's table of releases with the build and the fixtures. */
final class VersionTableTest {
  private static final String PAGE = "docs/reference/compatibility.md";

  /** Cluster versions 2 and 3 were both released as 0.2.0. */
  private static final int VERSION_WITH_REUSED_NUMBER = 3;

  private static final int FIRST_VERSION_WITH_KILLS = 5;

  private static List<Row> rows;

  private record Row(Version release, int clusterVersion, @Nullable String fixtures) {}

  @BeforeAll
  static void readTable() throws IOException {
    rows =
        find(PAGE, "(?m)^\\| (\\d+\\.\\d+\\.\\d+) \\| (\\d+) \\| (?:\\[(\\w+)])?")
            .map(row ->
                new Row(Version.parse(row.group(1)), Integer.parseInt(row.group(2)), row.group(3)))
            .toList();
  }

  @Test
  void everyClusterVersionHasARow() {
    assertEquals(
        IntStream.rangeClosed(ClusterVersion.OLDEST, ClusterVersion.LATEST).boxed().toList(),
        rows.stream().map(Row::clusterVersion).toList(),
        "Give each cluster version one row in " + PAGE);
  }

  @Test
  void everyNewClusterVersionHasAHigherReleaseNumber() {
    for (int i = 1; i < rows.size(); i++) {
      var row = rows.get(i);
      var previous = rows.get(i - 1).release();
      assertTrue(
          row.clusterVersion() == VERSION_WITH_REUSED_NUMBER
              || row.release().compareTo(previous) > 0,
          "Give cluster version " + row.clusterVersion() + " a release number above " + previous);
    }
  }

  @Test
  void theLastRowIsThisBuild() throws IOException {
    assertEquals(
        rows.getLast().release().toString(),
        find("pom.xml", "<version>([\\d.]+)").findFirst().orElseThrow().group(1),
        "The version in pom.xml must be the last one in " + PAGE);
    assertNull(rows.getLast().fixtures(), "This version is released. Raise ClusterVersion.LATEST");
  }

  @Test
  void everyReleasedClusterVersionHasFixtures() throws IOException {
    for (var row : rows.subList(0, rows.size() - 1)) {
      assertNotNull(
          row.fixtures(),
          "Record the fixtures of cluster version "
              + row.clusterVersion()
              + ", and link them in "
              + PAGE);
      var files =
          new ArrayList<>(
              List.of("local.tar.xz", "cluster.tar.xz", "interface.txt", "client-options.txt"));
      if (row.clusterVersion() > 1) { // 0.1.0 had no security and no chart.
        files.addAll(List.of("secure.tar.xz", "chart.tgz"));
      }
      if (row.clusterVersion() >= FIRST_VERSION_WITH_KILLS) {
        KilledReleaseCompatibilityTest.PARTS.forEach(part -> files.add(part + ".tar.xz"));
      }
      for (String file : files) {
        assertTrue(Fixtures.with(file).contains(row.fixtures()), row.fixtures() + " lacks " + file);
      }
    }
  }

  private static Stream<MatchResult> find(String file, String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(Checkout.ROOT.resolve(file)))
        .results();
  }
}
