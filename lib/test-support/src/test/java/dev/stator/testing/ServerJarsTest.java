package dev.stator.testing;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerJarsTest {
  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(strings = {"pom.xml", "b/pom.xml", "b/src/main/B.java", "a/src/main"})
  void missingAndStaleJarsFailTheTest(String changed) throws IOException {
    Files.writeString(root.resolve("build"), "server_modules=(a b)\n");
    for (String name :
        List.of("pom.xml", "a/pom.xml", "a/src/main/A.java", "b/pom.xml", "b/src/main/B.java")) {
      touch(name, 0);
    }
    assertFails("are not built. Run ./build compile");
    touch("deploy/target/stator/built", 1);
    touch("a/src/test/ATest.java", 2);
    ServerJars.requireCurrent(root);
    touch(changed, 2);
    assertFails("are older than " + changed + ".");
  }

  private void touch(String name, int daysFromNow) throws IOException {
    var path = root.resolve(name);
    if (!Files.exists(path)) {
      Files.createDirectories(path.getParent());
      Files.createFile(path);
    }
    Files.setLastModifiedTime(
        path, FileTime.from(Instant.now().plus(Duration.ofDays(daysFromNow))));
  }

  private void assertFails(String message) {
    var error = assertThrows(AssertionError.class, () -> ServerJars.requireCurrent(root));
    assertTrue(error.getMessage().contains(message), error.getMessage());
  }
}
