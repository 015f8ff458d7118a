package dev.stator.deploy.role.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountWatchTest {
  @TempDir Path directory;

  @Test
  void onlyAnotherFileSystemStopsTheProcess() throws IOException {
    var data = directory.resolve("data");
    var stops = new ArrayList<String>();
    var watch = new MountWatch(stops::add);
    watch.add(directory);
    watch.add(data);
    watch.check();
    Files.createDirectory(data);
    watch.check();
    Files.delete(data);
    watch.check();
    assertEquals(0, stops.size());

    Files.createSymbolicLink(data, Path.of("/dev")); // a file system of its own; it is only read
    watch.check();
    assertEquals(1, stops.size());
  }
}
