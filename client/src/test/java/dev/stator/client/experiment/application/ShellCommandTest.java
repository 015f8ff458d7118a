package dev.stator.client.experiment.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.HostPort;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class ShellCommandTest {
  @TempDir Path directory;

  private ShellCommand start(String script) throws IOException {
    return ShellCommand.start(script, directory, _ -> {}, _ -> {});
  }

  /** A process that has ended has no command, even while nothing has reaped it. */
  private static boolean runs(String pid) {
    return ProcessHandle.of(Long.parseLong(pid))
        .flatMap(process -> process.info().command())
        .isPresent();
  }

  @Test
  void reportsTheExitCodeAndEndsChildrenThatRemain() throws IOException {
    Prerequisites.processList();
    var command = start("sleep 300 & echo $!; printf 'a\\033b' >&2; exit 7");
    try (command) {
      Await.until("the command exits", () -> !command.isRunning());
      assertEquals(7, command.exitCode());
    }

    assertEquals("a\\u001Bb", command.lastLines().getLast());
    assertFalse(runs(command.lastLines().getFirst()));
  }

  @Test
  void closingEndsOrphanedAndPausedChildren() throws IOException {
    Prerequisites.processList();
    var command =
        start("(sleep 300 & echo $!); sleep 300 & kill -STOP $!; echo $!; echo $$; sleep 300");
    try (command) {
      Await.until("the children start", () -> command.lastLines().size() == 3);
      assertTrue(runs(command.lastLines().getFirst()));
      assertNull(command.exitCode());
    }

    assertEquals(
        List.of(),
        command.lastLines().stream().filter(line -> line.matches("\\d+") && runs(line)).toList());
  }

  @Test
  void theEnvironmentHasOnlyTestCredentials() {
    var variables =
        new HashMap<>(
            Map.of(
                "AWS_PROFILE",
                "prod",
                "AWS_SESSION_TOKEN",
                "t",
                "AWS_SECRET_ACCESS_KEY",
                "s",
                "AWS_MAX_ATTEMPTS",
                "2",
                "AWS_ENDPOINT_URL_DYNAMODB",
                "http://127.0.0.1:1",
                "NO_PROXY",
                "db"));

    new CommandEnvironment(new TreeMap<>(Map.of("eu-west-1", new HostPort("127.0.0.1", 9))))
        .applyTo(variables);

    assertFalse(variables.containsKey("AWS_PROFILE") || variables.containsKey("AWS_SESSION_TOKEN"));
    assertEquals(
        List.of(
            "stator", "2", "eu-west-1", "http://127.0.0.1:9", "http://127.0.0.1:9", "db,127.0.0.1"),
        Stream.of(
                "AWS_SECRET_ACCESS_KEY",
                "AWS_MAX_ATTEMPTS",
                "AWS_REGION",
                "AWS_ENDPOINT_URL_DYNAMODB",
                "DYNAMODB_ENDPOINT_EU_WEST_1",
                "no_proxy")
            .map(variables::get)
            .toList());
  }
}
