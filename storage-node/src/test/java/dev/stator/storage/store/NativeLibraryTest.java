package dev.stator.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.text.Compression;
import dev.stator.storage.store.resources.NativeLibrary;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Loads the libraries in a new JVM, in which zstd cannot use the temporary directory. */
class NativeLibraryTest {
  @TempDir Path directory;

  @BeforeEach
  void extract() throws IOException {
    NativeLibrary.extractTo(directory);
  }

  @Test
  void extractedLibrariesAreNotUnpackedAgain() {
    var result = probe(/* packaged= */ false);
    assertEquals(0, result.exitCode(), result.output());
    assertTrue(result.output().contains("Compressed"), result.output());
  }

  @ParameterizedTest
  @CsvSource({"false, -Djava.io.tmpdir=DIR", "true, install the package again"})
  void withoutZstdTheStartFails(boolean packaged, String remedy) throws IOException {
    try (var files = Files.newDirectoryStream(directory, "*zstd*")) {
      for (var file : files) {
        Files.delete(file);
      }
    }

    String output = probe(packaged).output();

    assertFalse(output.contains("Started"), output);
    assertTrue(output.contains("The native library of zstd cannot be loaded"), output);
    assertTrue(output.contains(remedy), output);
  }

  private TestProcess.Result probe(boolean packaged) {
    return TestProcess.run(
        TestProcess.command(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Dstator.packaged=" + packaged,
                "-Djava.library.path=" + directory,
                "-DZstdTempFolder=" + directory.resolve("missing"),
                "-cp",
                System.getProperty("java.class.path"),
                Probe.class.getName())));
  }

  static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) throws IOException {
      NativeLibrary.load();
      System.out.println("Started");
      Compression.ZSTD.compress(OutputStream.nullOutputStream()).close();
      System.out.println("Compressed");
    }
  }
}
