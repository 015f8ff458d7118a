package dev.stator.api.compatibility;

import dev.stator.testing.Soak;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the data directories of releases that were killed during an operation. */
@Soak
final class KilledReleaseCompatibilityTest {
  /** The last part has a global table with customer keys, and was killed during replication. */
  static final List<String> PARTS =
      List.of(
          "killed-split",
          "killed-merge",
          "killed-move",
          "killed-transaction",
          "killed-bulk-put",
          "regions");

  static List<Arguments> directories() throws IOException {
    var directories = new ArrayList<Arguments>();
    for (String part : PARTS) {
      Fixtures.with(part + ".tar.xz")
          .forEach(release -> directories.add(Arguments.of(part, release)));
    }
    return directories;
  }

  @ParameterizedTest
  @MethodSource("directories")
  void opensTheDataAndEndsTheOperation(String part, String release) {
    Fixtures.check(part, release);
  }
}
