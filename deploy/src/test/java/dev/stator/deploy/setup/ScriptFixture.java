package dev.stator.deploy.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** Runs copies of the build scripts, with a temporary home directory and fake programs. */
abstract class ScriptFixture {
  @TempDir Path directory;
  final Map<String, String> variables = new HashMap<>();

  Path write(String name, String text) throws IOException {
    var file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  void program(String name, String script) throws IOException {
    assertTrue(write(name, "#!/bin/sh\n" + script + "\n").toFile().setExecutable(true));
  }

  void copy(String name) throws IOException {
    write(name, Files.readString(Checkout.ROOT.resolve(name)));
  }

  void copy(String name, String text, String replacement) throws IOException {
    String original = Files.readString(Checkout.ROOT.resolve(name));
    assertTrue(original.contains(text), text);
    write(name, original.replace(text, replacement));
  }

  void jdk(String name, String version) throws IOException {
    program(name + "/bin/java", ":");
    program(name + "/bin/javac", ":");
    write(name + "/release", "JAVA_VERSION=\"" + version + "\"\n");
  }

  TestProcess start(String script) {
    var command = TestProcess.command(List.of("bash", "-euc", script));
    var environment = command.directory(directory.toFile()).environment();
    environment.keySet().removeIf(name -> name.matches("XDG_.*|(?i:.*_proxy)"));
    environment.put("HOME", directory.resolve("my home").toString());
    environment.merge("PATH", directory.resolve("bin").toString(), (path, bin) -> bin + ":" + path);
    environment.putAll(variables);
    return TestProcess.start(command);
  }

  /** Returns the output. */
  String run(String script, int exitCode) {
    try (var process = start(script)) {
      var result = process.awaitExit(Await.TIMEOUT);
      assertEquals(exitCode, result.exitCode(), result.output());
      return result.output();
    }
  }

  static void assertContains(String output, String expected) {
    assertTrue(output.contains(expected), output);
  }
}
