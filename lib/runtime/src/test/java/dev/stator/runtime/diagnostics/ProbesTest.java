package dev.stator.runtime.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProbesTest {
  @TempDir Path temp;

  @Test
  void aMissingDirectoryIsMeasuredAtItsParentAndNothingIsCreated() throws IOException {
    var facts = new DiskProbe(temp.resolve("a/b"), true, 1, 0.5).measure();
    assertEquals("", facts.error());
    assertEquals(temp.resolve("a/b").toString(), facts.path());
    assertEquals(facts.totalBytes() / 2, facts.freeBytesMin());
    assertTrue(facts.fsyncMedian().isPositive());
    try (var files = Files.list(temp)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void theTypeOfTheFileSystemIsReported() throws IOException {
    Prerequisites.require(
        temp.getFileSystem().getFileStores().iterator().hasNext(), "the JDK cannot list mounts");
    assertEquals(
        Files.getFileStore(temp).type(), new DiskProbe(temp, false, 0, 0).measure().fileSystem());
  }

  @Test
  void aFileIsNoDataDirectory() throws IOException {
    var file = Files.createFile(temp.resolve("file"));
    assertEquals(
        file + " is not a directory",
        new DiskProbe(file.resolve("data"), true, 0, 0).measure().error());
  }

  @Test
  void portsAreReachableOnlyIfTheyListen() throws Exception {
    String closed = "127.0.0.1:" + TestPorts.reserve();
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String open = "127.0.0.1:" + server.getLocalPort();
      var facts = PortFacts.measure(List.of(open, closed, open));
      assertEquals(List.of(open), facts.reachable());
      assertEquals(Set.of(closed), facts.unreachable().keySet());
    }
  }
}
