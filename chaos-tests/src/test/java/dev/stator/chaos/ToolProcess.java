package dev.stator.chaos;

import dev.stator.testing.Seeds;
import dev.stator.testing.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Runs a command-line tool of this module in its own JVM, with the seed of the test run. */
public final class ToolProcess {
  private ToolProcess() {}

  public static TestProcess.Result run(Class<?> main, Duration timeout, List<String> arguments) {
    return run(main, timeout, arguments, UnaryOperator.identity());
  }

  /** The same, with a command that {@code prepare} has changed. */
  public static TestProcess.Result run(
      Class<?> main,
      Duration timeout,
      List<String> arguments,
      UnaryOperator<ProcessBuilder> prepare) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(arguments);
    command.addAll(List.of("--seed", Long.toString(Seeds.get())));
    try (var process = TestProcess.start(prepare.apply(TestProcess.command(command)))) {
      var result = process.awaitExit(timeout);
      System.out.println(String.join(" ", arguments) + "\n" + result.output());
      return result;
    }
  }
}
