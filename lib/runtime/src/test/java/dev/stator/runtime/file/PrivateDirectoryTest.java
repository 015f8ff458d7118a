package dev.stator.runtime.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateDirectoryTest {
  @TempDir Path directory;

  private static int mode(Path path) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:mode") & 01777;
  }

  @Test
  void createsAPrivateDirectoryAndKeepsTheModeOfAnExistingOne() throws IOException {
    assertEquals(0700, mode(PrivateDirectory.create(directory.resolve("a/b"), true)));
    Files.setAttribute(directory, "unix:mode", 0755);
    assertEquals(0755, mode(PrivateDirectory.create(directory, true)));
  }

  @Test
  void restrictsAnExistingDirectoryUnlessItIsShared() throws IOException {
    Files.setAttribute(directory, "unix:mode", 0755);
    PrivateDirectory.createOrRestrict(directory, true);
    assertEquals(0700, mode(directory));
    Files.setAttribute(directory, "unix:mode", 01777);
    PrivateDirectory.createOrRestrict(directory, true);
    assertEquals(01777, mode(directory));
  }
}
