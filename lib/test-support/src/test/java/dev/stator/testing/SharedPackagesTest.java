package dev.stator.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedPackagesTest {
  @TempDir Path directory;

  @Test
  void onlyACompleteBuildIsKept() throws IOException {
    var packages = directory.resolve("target/dist");
    assertThrows(
        AssertionError.class, () -> SharedPackages.buildIfMissing(packages, script("failed", 1)));
    assertFalse(Files.exists(packages));

    SharedPackages.buildIfMissing(packages, script("first", 0));
    SharedPackages.buildIfMissing(packages, script("second", 0));
    assertEquals("first\n", Files.readString(packages.resolve("package")));
  }

  private Path script(String name, int exitCode) throws IOException {
    String text =
        "#!/bin/sh\nmkdir -p \"$1\"\necho %s >\"$1/package\"\nexit %d\n".formatted(name, exitCode);
    var file = Files.writeString(directory.resolve(name), text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
