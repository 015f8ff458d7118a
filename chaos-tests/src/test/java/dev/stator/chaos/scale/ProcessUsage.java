package dev.stator.chaos.scale;

import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures a server's CPU time from now on, without its JIT compiler threads. Needs Linux. */
final class ProcessUsage {
  private final TestProcess process;
  private final Map<Path, Long> startNanosByThread;
  private final long startNanos = System.nanoTime();

  ProcessUsage(TestProcess process) throws IOException {
    this.process = process;
    this.startNanosByThread = nanosByThread();
  }

  double elapsedSeconds() {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  double cores() throws IOException {
    return nanosByThread().entrySet().stream()
            .mapToDouble(thread ->
                (thread.getValue() - startNanosByThread.getOrDefault(thread.getKey(), 0L)) / 1e9)
            .sum()
        / elapsedSeconds();
  }

  private Map<Path, Long> nanosByThread() throws IOException {
    var nanos = new HashMap<Path, Long>();
    try (var threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
      for (var thread : threads) {
        try {
          if (!Files.readString(thread.resolve("comm")).contains("Compiler")) {
            nanos.put(
                thread,
                Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]));
          }
        } catch (IOException ended) {
          // The thread has ended since it was listed.
        }
      }
    }
    return nanos;
  }

  /** Causes a full collection. */
  static double liveHeapMegabytes(TestProcess process) {
    var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String histogram =
        TestProcess.run(
                TestProcess.command(List.of(jcmd, "" + process.pid(), "GC.class_histogram")))
            .output()
            .strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) / 1e6;
  }
}
