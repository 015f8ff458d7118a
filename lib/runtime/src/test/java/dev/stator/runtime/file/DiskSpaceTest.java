package dev.stator.runtime.file;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceTest {
  @Test
  void aMissingDirectoryIsNotReportedAsAFullDisk(@TempDir Path directory) throws IOException {
    var space = DiskSpace.measure(directory);
    assertTrue(space.usableBytes() > 0 && space.usableBytes() <= space.totalBytes());
    assertThrows(IOException.class, () -> DiskSpace.measure(directory.resolve("missing")));
  }
}
