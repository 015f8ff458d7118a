package dev.stator.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** A Node.js script with pinned packages in a module's test resources. */
public final class NodeProject {
  private NodeProject() {}

  /**
   * Installs the project below the module's target directory, and prepares a command that runs its
   * script there. Needs node and npm: see {@link Prerequisites}. Several test JVMs may use the same
   * project at the same time.
   */
  public static synchronized ProcessBuilder command(String module, String project, String script)
      throws IOException {
    var node = Prerequisites.program("node").toString();
    var source = Checkout.ROOT.resolve(module).resolve("src/test/resources").resolve(project);
    var home = Checkout.ROOT.resolve(module).resolve("target").resolve(project);
    Files.createDirectories(home);
    try (var lockFile = FileChannel.open(home.resolve("install.lock"), CREATE, WRITE);
        var _ = lockFile.lock()) {
      for (var file : List.of("package.json", "package-lock.json", script)) {
        var copy = home.resolve(file);
        if (!Files.exists(copy) || Files.mismatch(source.resolve(file), copy) >= 0) {
          Files.copy(source.resolve(file), copy, StandardCopyOption.REPLACE_EXISTING);
        }
      }
      install(home);
    }
    return TestProcess.command(List.of(node, script)).directory(home.toFile());
  }

  /** Installs the packages of the lock file, unless an earlier run installed the same ones. */
  public static void install(Path home) throws IOException {
    var wanted = home.resolve("package-lock.json");
    var installed = home.resolve("node_modules/.installed-lock.json");
    if (Files.exists(installed) && Files.mismatch(wanted, installed) < 0) {
      return;
    }
    var npm = Prerequisites.program("npm").toString();
    var command =
        List.of(npm, "ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund");
    var result = TestProcess.run(TestProcess.command(command).directory(home.toFile()));
    assertEquals(0, result.exitCode(), () -> "npm ci failed in " + home + ":\n" + result.output());
    Files.copy(wanted, installed, StandardCopyOption.REPLACE_EXISTING);
  }
}
