package dev.stator.api.compatibility;

import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the recorded data directories of {@code stator local}. */
@Slow
final class LocalDataCompatibilityTest {
  static List<String> localDirectories() throws IOException {
    return Fixtures.with("local.tar.xz");
  }

  static List<String> secureDirectories() throws IOException {
    return Fixtures.with("secure.tar.xz");
  }

  @ParameterizedTest
  @MethodSource("secureDirectories")
  void opensSecureDataDirectory(String release) {
    Fixtures.check("secure", release);
  }

  @Soak
  @ParameterizedTest
  @MethodSource("localDirectories")
  void opensLocalDataDirectory(String release) {
    Fixtures.check("local", release);
  }

  @Soak
  @ParameterizedTest
  @MethodSource("dev.stator.api.compatibility.Fixtures#releases")
  void securesLocalDataDirectory(String release) {
    Fixtures.check("local", release, "--secure");
  }
}
