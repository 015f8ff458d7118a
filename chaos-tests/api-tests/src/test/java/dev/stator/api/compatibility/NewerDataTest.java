package dev.stator.api.compatibility;

import static dev.stator.api.compatibility.Release.NEW;
import static dev.stator.api.compatibility.Release.SIMULATED_OLD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.key.XxHash64;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts the old release on directories that the new one has written. */
@Slow
class NewerDataTest {
  @TempDir static Path data;

  @BeforeAll
  static void writeWithTheNewRelease() {
    try (var _ = LocalStator.start(NEW.command(List.of("local", "--port=0", "--data=" + data)))) {
      for (String role : List.of("control-plane", "node-a", "router")) {
        Await.until(
            role + " records its version",
            () -> Files.exists(data.resolve(role, "stator-version")));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "local --port=0 --data, ''",
    "cluster start --port=0 --dir, ''",
    "control-plane --raft-port=0 --service-port=0 --data, control-plane",
    "storage-node --az=A --control-plane=CLOSED --data, node-a",
    "router --port=0 --control-plane=CLOSED --data, router"
  })
  void isRejectedAndLeftUntouched(String command, String subdirectory) throws IOException {
    var before = contents();
    var arguments =
        new ArrayList<>(
            List.of(command.replace("CLOSED", "127.0.0.1:" + TestPorts.reserve()).split(" ")));
    arguments.add(data.resolve(subdirectory).toString());
    var result = TestProcess.run(SIMULATED_OLD.command(arguments));
    assertEquals(1, result.exitCode(), result.output());
    assertTrue(
        result.output().contains("The data directory " + data.resolve(subdirectory)),
        result.output());
    assertTrue(result.output().contains(Release.TOO_OLD), result.output());
    assertEquals(before, contents());
  }

  /** Returns the modification time of every file and directory, and a hash of every file. */
  private static Map<Path, String> contents() throws IOException {
    var contents = new TreeMap<Path, String>();
    try (var paths = Files.walk(data)) {
      for (Path path : paths.toList()) {
        byte[] bytes = Files.isRegularFile(path) ? Files.readAllBytes(path) : new byte[0];
        contents.put(
            path, Files.getLastModifiedTime(path) + " " + XxHash64.hash(bytes, 0, bytes.length, 0));
      }
    }
    return contents;
  }
}
