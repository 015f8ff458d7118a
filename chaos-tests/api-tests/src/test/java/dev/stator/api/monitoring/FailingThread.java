package dev.stator.api.monitoring;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Adds a thread to a server with {@code -javaagent}. The thread throws when a file appears. */
public final class FailingThread {
  private FailingThread() {}

  /** Writes a jar next to the file, and returns the environment of the server. */
  static Map<String, String> environment(Path signal) throws IOException {
    var manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", FailingThread.class.getName());
    var jar = signal.resolveSibling("failing-thread.jar");
    String entry = FailingThread.class.getName().replace('.', '/') + ".class";
    try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        var in = FailingThread.class.getResourceAsStream("/" + entry)) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    String options = System.getenv().getOrDefault("STATOR_JAVA_OPTS", "");
    return Map.of("STATOR_JAVA_OPTS", options + " -javaagent:" + jar + "=" + signal);
  }

  public static void premain(String signal) {
    Thread.ofPlatform()
        .daemon()
        .name("failing")
        .start(() -> {
          while (!new File(signal).delete()) {
            LockSupport.parkNanos(20_000_000);
          }
          throw new IllegalStateException("injected defect");
        });
  }
}
