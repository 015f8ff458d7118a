package dev.stator.replication.ratis.internals;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisCheckTest {
  @TempDir Path classPath;

  @Test
  void theRatisOfThisBuildHasTheExpectedVersionAndFields() {
    assertDoesNotThrow(RatisCheck::run);
  }

  @Test
  void anotherVersionIsRefused() throws IOException {
    var directory = classPath.resolve("META-INF/maven/org.apache.ratis/ratis-server");
    Files.writeString(Files.createDirectories(directory).resolve("pom.properties"), "version=9.1");

    assertRefused("9.1");
  }

  @Test
  void aJarWithoutAVersionIsRefused() throws IOException {
    assertRefused("an unknown version");
  }

  private void assertRefused(String found) throws IOException {
    try (var loader = new URLClassLoader(new URL[] {classPath.toUri().toURL()}, null)) {
      var refusal = assertThrows(IOException.class, () -> RatisCheck.requireVersion(loader));
      assertEquals(
          "Stator needs ratis-server 3.3.1, but found "
              + found
              + ". Reinstall Stator, or restore the Ratis jars in its lib directory.",
          refusal.getMessage());
    }
  }
}
