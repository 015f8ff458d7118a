package dev.stator.api.compatibility;

import dev.stator.testing.ExtendedInSoak;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the recorded data directories of {@code stator cluster start}. */
@Slow
@ExtendedInSoak
final class ClusterDataCompatibilityTest {
  /** Outside the soak tier, only the releases that have no secure directory to open instead. */
  static List<String> clusterDirectories() throws IOException {
    var withoutSecure = new ArrayList<>(Fixtures.releases());
    withoutSecure.removeAll(LocalDataCompatibilityTest.secureDirectories());
    return Tier.choose(withoutSecure, Fixtures.with("cluster.tar.xz"));
  }

  @ParameterizedTest
  @MethodSource("clusterDirectories")
  void opensClusterDataDirectory(String release) {
    Fixtures.check("cluster", release);
  }

  @Soak
  @ParameterizedTest
  @MethodSource("dev.stator.api.compatibility.Fixtures#releases")
  void securesClusterDataDirectory(String release) {
    Fixtures.check("cluster", release, "--secure");
  }
}
