package dev.stator.api.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The short form of {@link TotalLossTest}: {@code stator local}, three tables and a directory as
 * the store.
 */
@Slow
class ClusterRestoreTest {
  @TempDir Path directory;

  @Test
  void theManualRestoresADrillAndThenADestroyedCluster() throws Exception {
    var store = directory.resolve("store");
    var keys = SecurityDirectory.create(directory.resolve("old-security"));
    var data = directory.resolve("old");
    var command =
        TestProcess.stator(
            "local",
            "--port=0",
            "--data=" + data,
            "--security-dir=" + keys.path(),
            "--object-store=" + store);
    try (var application = new Application(3, 30);
        var old = Site.local(command, data, keys)) {
      var operator = new Operator(directory, List.of("--object-store=" + store), application);
      application.install(old, operator.customerKey());
      operator.backUp(old);
      operator.restoreTables(old);
      operator.drill(old);
      var lost = operator.destroy(old);
      DurableFile.delete(data);
      DurableFile.delete(keys.path());
      assertNotReadable(
          store,
          List.of(
              Application.MARKER,
              Application.HEADER,
              application.credentials().secretAccessKey(),
              "AssumeRole"));

      try (var restored = operator.startLocal()) {
        Operator.run(operator.replacement(restored));
        operator.assertRestored(lost, restored);
      }
    }
  }

  private static void assertNotReadable(Path store, List<String> secrets) throws IOException {
    try (var files = Files.walk(store)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        secrets.forEach(secret -> assertFalse(content.contains(secret), file + " has " + secret));
      }
    }
  }
}
